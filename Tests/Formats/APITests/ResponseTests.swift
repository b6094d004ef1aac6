import Codes
import LiveActivity
import Testing
import Wire

@testable import CarillonAPI

@Suite struct ResponseTests {
    private func call(_ method: String, _ target: String) throws -> APIRequest {
        try APIRequest.find(method: method, target: target).get()
    }

    private func json(_ response: HTTPResponse) throws -> JSONValue { try JSONValue(parsing: response.body.span) }

    @Test func anAckSaysWhatItSaysOverZeroMQ() throws {
        let response = try call("POST", "/v1/apps/a/channels/b/events")
            .response(.ack(Ack(sequence: 12, instance: 1, epoch: 2, version: 3, copies: 2)))
        #expect(response.status == 202)
        #expect(String(decoding: response.body, as: UTF8.self) == #"{"instance":1,"epoch":2,"version":3,"copies":2}"#)
    }

    @Test func aRefusalIsAProblemWithOurCode() throws {
        let nack = Nack(.overloaded, sequence: 1, detail: "beyond the credit", retryMilliseconds: 1100)
        let response = try call("POST", "/v1/apps/a/channels/b/events").response(.nack(nack))
        #expect(response.status == 503 && response.contentType == "application/problem+json")
        #expect(response.header == [HTTPResponse.Field("Retry-After", "2")])
        let problem = try json(response)
        #expect(problem["type"] == "/v1/errors/overloaded" && problem["code"] == "CRL-P107")
        #expect(problem["retry_ms"] == 1100 && problem["status"] == 503)
        guard
            case .success(.response(let explained)) = try call("GET", "/v1/errors/overloaded").order(
                HTTPRequest(method: "GET", target: ""), first: 1, nowMilliseconds: 0)
        else {
            Issue.record("the type leads nowhere")
            return
        }
        #expect(try json(explained)["slug"] == "overloaded")
    }

    @Test func aStateHasItsPayloadAsItWasPublished() throws {
        let payload = #"{ "aps":{"content-state":{"home":1.0}}}"#
        let state = RecordState(
            sequence: 1, key: try #require(Key(app: "a", kind: .channel, name: "b")), id: try #require(EventID("e")),
            epoch: 1, version: 1, stampSeconds: 5, event: .update, important: false, revision: nil,
            storedAtMilliseconds: 5000, outcome: .accepted, payload: Array(payload.utf8))
        let response = try call("GET", "/v1/apps/a/channels/b/state").response(.state(state))
        #expect(String(decoding: response.body, as: UTF8.self).hasSuffix(#","payload":\#(payload)}"#))
        #expect(try json(response)["id"] == "e")
    }

    @Test func everyStatusIsOneThatHTTPKnows() {
        for code in Code.all { #expect((400...599).contains(code.httpStatus)) }
        #expect(Code.notAllowed.httpStatus == 403 && Code.shardMoves.httpStatus == 503)
    }

    @Test func receiptsGoOnWhereTheStreamEnded() throws {
        var memory = ReceiptMemory(run: "r")
        let key = try #require(Key(app: "a", kind: .channel, name: "b"))
        for number in 1...3 {
            let id = try #require(EventID("e\(number)"))
            let event = memory.add(.receipt(EventReport(key: key, id: id, outcome: .apnsAccepted)))
            #expect(String(decoding: event, as: UTF8.self).hasPrefix("event: receipt\nid: r-\(number)\ndata: {"))
        }
        func beginning(_ id: String) -> String { String(decoding: memory.beginning(after: id), as: UTF8.self) }
        #expect(!beginning("r-1").contains("\"e1\"") && beginning("r-1").contains("\"e2\""))
        #expect(beginning("r-3").isEmpty && !beginning("").contains("receipt\n"))
        #expect(beginning("").hasSuffix("id: r-3\n\n"), "a stream that is cut at once can resume too")
        for other in ["x-1", "r-9", "?"] { #expect(beginning(other).hasPrefix("event: gap\n")) }
        for number in 4...400 {
            _ = memory.add(
                .receipt(EventReport(key: key, id: try #require(EventID("e\(number)")), outcome: .failed)))
        }
        #expect(beginning("r-1").hasPrefix("event: gap\n") && !beginning("r-399").contains("gap"))
    }

    @Test func onlyAWrappedBatchGetsOneObjectBack() throws {
        let event: String = #"{"activity":"m","id":"e","payload":{"aps":{}}}"#
        let wrapped: [UInt8] = Array(#"{ "events": [\#(event), \#(event)] }"#.utf8)
        #expect(try BatchBody.events(in: wrapped).map(Array.init) == [Array(event.utf8), Array(event.utf8)])
        #expect(!BatchBody.isWrapped(Array(event.utf8)) && !BatchBody.isWrapped(Array("[\(event)]".utf8)))
        for broken in [#"{"events":[\#(event)],"priority":10}"#, #"{"events":[\#(event)"#] {
            #expect(throws: APIRequest.Refused.self) { try BatchBody.events(in: Array(broken.utf8)) }
        }
    }

    @Test func theDescriptionNamesEveryRoute() throws {
        let bytes = Description.document
        let document = try JSONValue(parsing: bytes.span, limits: JSONLimits(bytesMax: 1 << 20))
        #expect(document["openapi"] == "3.1.0")
        var identifiers: Set<String> = []
        for route in Route.all {
            let operation = document["paths"]?[route.path]?[route.method.rawValue.lowercased()]
            identifiers.insert(try #require(operation?["operationId"]?.string, "\(route.path)"))
        }
        #expect(identifiers.count == Route.all.count)
    }
}
