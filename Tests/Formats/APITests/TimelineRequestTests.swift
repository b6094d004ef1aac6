import LiveActivity
import Testing
import Wire

@testable import CarillonAPI

/// Timelines in the body of one event and in a batch.
@Suite struct TimelineRequestTests {
    private static let update: String = #"{"aps": {"event":"update","content-state":{"n":1.0}}}"#

    private func publish(_ path: String, _ body: String) throws -> Result<Publish?, APIRequest.Refused> {
        let request = HTTPRequest(
            method: "POST", target: "/v1/apps/a" + path, header: ["idempotency-key": "1"], body: Array(body.utf8))
        let call = try APIRequest.find(method: "POST", target: request.target).get()
        try #require(request.body.count <= call.bodyBytesMax)
        return call.order(request, first: 1, nowMilliseconds: 0).flatMap { order in
            guard case .ask(let items) = order else { return .success(nil) }
            return items[0].map { if case .publish(let publish) = $0 { publish } else { nil } }
        }
    }

    /// The same event through both routes.
    private func both(timeline: String) throws -> [Result<Publish?, APIRequest.Refused>] {
        let fields = #""timeline":\#(timeline),"payload":\#(Self.update)"#
        return [
            try publish("/activities/m/events?replace=true", "{\(fields)}"),
            try publish("/events", #"{"activity":"m","id":"1","replace":true,\#(fields)}"#),
        ]
    }

    @Test func sixteenFullStatesKeepTheirBytes() throws {
        let full = Self.update.replacing("1.0", with: "\"" + String(repeating: "x", count: 5_040) + "\"")
        let entries = (1...16).map { #"{"payload": \#(full), "at_ms": \#($0), "priority": 5, "stale_after_s": 9}"# }
        let expected = (1...16).map {
            TimelineEntry(
                atMilliseconds: $0, payload: Array(full.utf8), priority: 5,
                lifecycle: LifecycleOptions(staleAfterSeconds: 9))
        }
        for result in try both(timeline: "[\(entries.joined(separator: ","))]") {
            let event = try #require(try result.get())
            #expect(event.timeline == expected && event.replace && event.payload == Array(Self.update.utf8))
        }
    }

    @Test func anEmptyTimelineDiffersFromNone() throws {
        #expect(try both(timeline: "[ ]").map { try $0.get()?.timeline } == [[], []])
        #expect(try both(timeline: "null").allSatisfy { try #require(try $0.get()).timeline == nil })
    }

    @Test func aPayloadWithSuchKeysOfItsOwnStaysAPayload() throws {
        let body = #"{"timeline":[],"payload":1,"aps":{}}"#
        let event = try #require(try publish("/activities/m/events", body).get())
        #expect(event.payload == Array(body.utf8) && event.timeline == nil)
    }

    @Test(arguments: [
        ("{}", "timeline"), (#""[]""#, "timeline"), ("[7]", "timeline[0]"), (#"[{"at_ms":1}]"#, "timeline[0].payload"),
        (#"[{"at_ms":1,"payload":{}},{"at":2,"payload":{}}]"#, "timeline[1].at"),
        (#"[{"at_ms":1.5,"payload":{}}]"#, "timeline[0].at_ms"),
        ("[" + Array(repeating: #"{"at_ms":1,"payload":{}}"#, count: 65).joined(separator: ",") + "]", "timeline"),
    ])
    func aRefusalNamesItsEntry(timeline: String, field: String) throws {
        for result in try both(timeline: timeline) {
            guard case .failure(let refused) = result else { return #expect(Bool(false)) }
            let body: [UInt8] = refused.response.body
            #expect(try refused.response.status == 400 && JSONValue(parsing: body.span)["field"]?.string == field)
        }
    }
}
