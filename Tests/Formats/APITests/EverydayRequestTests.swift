import Codes
import Testing
import Wire

@testable import CarillonAPI

/// Requests as proxies, log shippers and code written for APNs send them.
@Suite struct EverydayRequestTests {
    private static let line: String = #"{"channel":"a","id":"1","payload":{"x": 1.0}}"#

    private func items(_ path: String, _ body: String, _ header: [String: String] = [:]) throws -> [APIRequest.Item] {
        var request = HTTPRequest(method: "POST", target: "/v1/apps/a" + path, header: header, body: Array(body.utf8))
        request.header["idempotency-key"] = "1"
        let call = try APIRequest.find(method: "POST", target: request.target).get()
        guard case .ask(let items) = try call.order(request, first: 1, nowMilliseconds: 0).get() else { return [] }
        return items
    }

    private func events(_ path: String, _ body: String, _ header: [String: String] = [:]) throws -> [Publish] {
        try items(path, body, header).compactMap { if case .publish(let event) = try $0.get() { event } else { nil } }
    }

    @Test(arguments: ["/channels/a/events", "/events"])
    func apnsHeadersApply(path: String) throws {
        let timed = try events(path, Self.line, ["apns-priority": "10", "apns-expiration": "1800000000"]).first
        #expect(timed?.priority == 10 && timed?.expiresAtMilliseconds == 1_800_000_000_000 && timed?.noStore == false)
        #expect(try events(path, Self.line, ["apns-priority": "1"]).first?.priority == 5)
        let once = try events(path, Self.line, ["apns-expiration": "0"]).first
        #expect(once?.noStore == true && once?.expiresAtMilliseconds == nil)
        for header in [["apns-priority": "high"], ["apns-expiration": "3600"], ["apns-expiration": "1800000000000"]] {
            #expect(throws: APIRequest.Refused.self) { try items(path, Self.line, header) }
        }
    }

    @Test func fieldsWinOverHeaders() throws {
        let path = "/channels/a/events?priority=5&expires_at_ms=7&conflate=true"
        let event = try #require(try events(path, "{}", ["apns-priority": "10", "apns-expiration": "0"]).first)
        #expect(event.priority == 5 && event.expiresAtMilliseconds == 7 && !event.noStore && event.conflate)
    }

    @Test(arguments: [
        "[\(line),\(line)]", " [\r\n\(line),\r\n\(line)\r\n]\r\n", "\(line)\r\(line)", "\(line)\n\t\n\(line)",
    ])
    func everyFormOfABatchKeepsItsPayloads(body: String) throws {
        let payloads = try events("/events", body).map { String(decoding: $0.payload, as: UTF8.self) }
        #expect(payloads == [#"{"x": 1.0}"#, #"{"x": 1.0}"#])
    }

    @Test(arguments: ["[]", "[\n\(line)\n", "[" + String(repeating: "1,", count: 1000) + "1]"])
    func anEmptyTruncatedOrOverlongArrayIsRefused(body: String) {
        #expect(throws: APIRequest.Refused.self) { try items("/events", body) }
    }

    @Test func aBatchIsRefusedAsAWholeOnlyIfNoEventCouldSucceed() throws {
        let call = try APIRequest.find(method: "POST", target: "/v1/apps/a/events").get()
        func status(_ body: String, _ code: Code, field: String = "") throws -> Int {
            let responses: [(item: APIRequest.Item, response: HTTPResponse)] = try items("/events", body).map { item in
                if case .failure(let refused) = item { return (item, refused.response) }
                return (item, HTTPResponse(refusing: code, field: field))
            }
            return call.response(responses).status
        }
        #expect(try status("channel,id\na,1", .ended) == 400)
        #expect(try status("x\n" + Self.line, .ended) == 202)
        #expect(try status("x\n" + Self.line, .unknownApp, field: "app") == 404)
        #expect(try status(Self.line, .notAllowed, field: "role") == 403)
        #expect(try status(Self.line, .notAllowed, field: "channel") == 202)
    }

    @Test(arguments: [Code.channelFailed, .producerLimit, .overloaded])
    func aLastingRefusalDoesNotInviteRetries(code: Code) {
        let lasting = HTTPResponse(refusing: Nack(code, sequence: 1))
        #expect(lasting.status == 422 && lasting.header.isEmpty)
        let passing = HTTPResponse(refusing: Nack(code, sequence: 1, retryMilliseconds: 5))
        #expect(passing.status == code.httpStatus && passing.header == [HTTPResponse.Field("Retry-After", "1")])
    }

    @Test(arguments: ["match/7", "league/tokens/match/7"])
    func everyRouteWorksWithDecodedSlashes(name: String) throws {
        let values: [String: String] = ["app": "a", "node": "n", "slug": "s", "id": "goal/1"]
        for route in Route.all {
            var target = "http://node:80"
            for part in route.parts {
                switch part {
                case .word(let word): target += "/" + word
                case .member(let member): target += "/" + (values[member] ?? name)
                }
            }
            let call = try APIRequest.find(method: route.method.rawValue, target: target).get()
            #expect(call.route.path == route.path)
            #expect(call.members.allSatisfy { $0.value == values[$0.name] ?? name }, "\(target)")
        }
    }

    @Test(
        arguments: ["match/7/events", "match/events", "match/7/", "m/event", "m/stat", "match%2F7/stat"],
        ["PUT", "DELETE"])
    func aMistypedRouteDoesNotBecomeAChannelName(path: String, method: String) {
        #expect(throws: APIRequest.Refused.self) {
            try APIRequest.find(method: method, target: "/v1/apps/a/channels/" + path).get()
        }
    }

    @Test(arguments: ["match/events/1", "m/7/events/a/b"], ["PUT", "DELETE"])
    func anEventURLDoesNotBecomeAChannelName(path: String, method: String) {
        #expect(throws: APIRequest.Refused.self) {
            try APIRequest.find(method: method, target: "/v1/apps/a/channels/" + path).get()
        }
    }
}
