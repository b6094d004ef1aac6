import LiveActivity
import Testing
import Wire

@testable import CarillonAPI

/// The routes of `put` and `end`, and their items in a batch.
@Suite struct PutRequestTests {
    private func items(_ method: String, _ path: String, _ body: String) throws -> [String] {
        let request = HTTPRequest(method: method, target: "/v1/apps/a/" + path, header: [:], body: Array(body.utf8))
        let call = try APIRequest.find(method: method, target: request.target).get()
        guard case .ask(let items) = try call.order(request, first: 1, nowMilliseconds: 0).get() else { return [] }
        return items.map { item in
            guard case .publish(let event)? = try? item.get() else { return "refused" }
            return "\(event.put == nil ? "publish" : "put") \(event.event?.name ?? "") \(event.target.name.name)"
        }
    }

    @Test(arguments: ["bus%2F14", "bus/14"]) func bothRoutesTakeAPlainBody(name: String) throws {
        #expect(try items("PUT", "activities/\(name)", #"{"state":{}}"#) == ["put update bus/14"])
        #expect(try items("POST", "activities/\(name)/end", "") == ["put end bus/14"])
    }

    @Test(arguments: [
        ("PUT", "bus", #"{"state":{}}"#, #"a"b"#), ("POST", "bus/end", "", #"a"b"#),
        ("PUT", "bus", #"{"state":{},"id":"own"}"#, "own"),
    ])
    func theIdempotencyKeyStandsInForTheID(method: String, path: String, body: String, id: String) throws {
        let request = HTTPRequest(
            method: method, target: "/v1/apps/a/activities/" + path, header: ["idempotency-key": #"a"b"#],
            body: Array(body.utf8))
        let call = try APIRequest.find(method: method, target: request.target).get()
        guard case .ask(let items) = try call.order(request, first: 1, nowMilliseconds: 0).get(),
            case .publish(let event)? = try items.first?.get()
        else {
            Issue.record("the request did not become an event")
            return
        }
        #expect(event.id.bytes == Array(id.utf8) && event.put?.digest.hasID == true)
    }

    @Test func aBatchMixesCallsAndEvents() throws {
        let lines = [
            #"{"activity":"a","put":{"state":{}}}"#, #"{"end":{},"activity":"b"}"#,
            #"{"activity":"c","id":"1","event":"end","payload":{"aps":{"event":"end"}}}"#,
            #"{"activity":"d","run":"1","end":{}}"#, #"{"end":{},"run":"1","activity":"d"}"#, #"{"put":{"state":{}}}"#,
        ]
        #expect(
            try items("POST", "events", lines.joined(separator: "\n"))
                == ["put update a", "put end b", "publish end c", "refused", "refused", "refused"])
    }

    @Test(arguments: [
        ("GET", "bus/end", "{activity}"), ("GET", "bus/14/end", "{activity}"),
        ("GET", "bus/events/end", "{activity}/events/{id}"), ("GET", "bus/14/events/end", "{activity}/events/{id}"),
        ("POST", "bus/cards/end", "{activity}/cards/end"), ("POST", "bus/14/cards/end", "{activity}/cards/end"),
    ])
    func aFinalEndKeepsItsEarlierRoute(method: String, path: String, route: String) throws {
        let call = try APIRequest.find(method: method, target: "/v1/apps/a/activities/" + path).get()
        #expect(call.route.path == "/v1/apps/{app}/activities/" + route)
    }

    @Test(arguments: ["bus/end", "bus/14/end", "bus/14/events", "bus/14/state"])
    func aPutToAnotherRouteOpensNothing(path: String) {
        let refusal = #expect(throws: APIRequest.Refused.self) {
            try APIRequest.find(method: "PUT", target: "/v1/apps/a/activities/" + path).get()
        }
        #expect(refusal?.response.status == 405)
    }

    @Test func theSchemasHaveEveryFieldOfTheBodies() throws {
        let bytes = Description.document
        let document = try JSONValue(parsing: bytes.span, limits: JSONLimits(bytesMax: 1 << 24))
        let bodies = [
            ("PutRequest", PutBody.putFields), ("EndRequest", PutBody.endFields), ("PutEntry", PutBody.entryFields),
        ]
        for (name, fields) in bodies {
            let properties = document["components"]?["schemas"]?[name]?["properties"]?.object ?? []
            #expect(properties.map(\.name).sorted() == fields.sorted())
        }
    }
}
