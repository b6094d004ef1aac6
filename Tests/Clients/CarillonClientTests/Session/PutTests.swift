import Codes
import LiveActivity
import Testing
import Wire

@testable import CarillonClient

/// The bodies of `put` and `end`, and their place among a session's other events.
@Suite struct PutTests {
    private let activity: Target
    private let state = Array(#"{"n":1.50}"#.utf8)

    init() throws { activity = try #require(Target(app: "a", kind: .activity, name: "m")) }

    private func put() throws -> Publish { try PutRequest(activity: activity, state: state).event() }
    private func end() throws -> Publish { try EndRequest(activity: activity, missingOK: true).event() }

    private func body(of event: Publish) -> String {
        String(decoding: ProducerMessage.publish(event).frames()[2], as: UTF8.self)
    }

    private func reopen(_ driver: inout SessionDriver) {
        driver.session.connected(now: driver.now)
        guard case .greeting(let sequence, _) = driver.session.phase else {
            Issue.record("the session did not greet: \(driver.session.phase)")
            return
        }
        var ready = Ready(sequence: sequence, node: "n", software: "s", credit: 100)
        ready.capabilities = ["put", "timelines", "audiences"]
        driver.receive(.ready(ready))
    }

    @Test func everyOptionIsInTheBody() throws {
        var request = PutRequest(
            activity: activity, state: state, alert: ["title": "T"], alertID: "a", run: "r",
            audience: Audience(
                topics: ["t"], users: ["u"], devices: [.init(device: "d"), .init(user: "v", device: "e")],
                channelStorage: .mostRecent), attributesType: "A", attributes: Array("{}".utf8))
        (request.id, request.revision, request.ignoreChanges) = (EventID("i"), 3, ["at"])
        request.options = DeliveryOptions(
            priority: 5, relevanceScore: 0.5, fallback: true,
            lifecycle: LifecycleOptions(
                staleAfterSeconds: 1, dismissAfterSeconds: 2, endAfterIdleSeconds: 3, startExpirationSeconds: 4))
        request.options.lifecycle.isStaleFromEvent = true
        request.timeline = [.init(atMilliseconds: 9, state: state, alert: ["title": "E"], alertID: "b", isEnd: true)]
        let expected = """
            {"state":{"n":1.50},"alert":{"title":"T"},"alert_id":"a","priority":5,"relevance_score":0.5,\
            "fallback":true,"stale_after_s":1,"stale_from_event":true,"dismiss_after_s":2,"end_after_idle_s":3,\
            "start_expiration_s":4,"run":"r","id":"i","revision":3,"ignore_changes":["at"],"topics":["t"],\
            "users":["u"],"devices":[{"device":"d"},{"user":"v","device":"e"}],"channel_storage":"newest",\
            "attributes_type":"A","attributes":{},"timeline":[{"at_ms":9,"end":true,"state":{"n":1.50},\
            "alert":{"title":"E"},"alert_id":"b"}]}
            """
        #expect(body(of: try request.event()) == expected)
    }

    @Test func onlyAPutHasTheClockAsItsRevision() throws {
        let (first, second) = (try put(), try put())
        #expect(try #require(first.revision) < #require(second.revision))
        #expect(first.put?.digest.hasClockRevision == true && first.put?.digest.hasID == false)
        #expect(try end().revision == nil && end().id != end().id)
    }

    @Test func anEndWithoutTheNewOptionsIsAnOrdinaryEvent() throws {
        var request = EndRequest(activity: activity, state: state)
        #expect(body(of: try request.event()) == #"{"aps":{"event":"end","content-state":{"n":1.50}}}"#)
        request.alertID = "a"
        #expect(throws: Fault.self) { try request.event() }
        request.run = "r"
        #expect(try request.event().put != nil)
    }

    @Test func badInputIsNamed() throws {
        func place(_ change: (inout PutRequest) throws -> Void) throws -> String? {
            var request = PutRequest(activity: activity, state: state)
            try change(&request)
            return #expect(throws: Fault.self) { try request.event() }?.place
        }
        #expect(try place { $0.state = Array(#"{},"run":"other""#.utf8) } == "state")
        #expect(try place { $0.timeline = [.init(atMilliseconds: 1, state: [])] } == "timeline[0].state")
        #expect(try place { $0.activity = try #require(Target(app: "a", kind: .channel, name: "m")) } == "activity")
        #expect(try place { $0.audience = Audience(topics: ["t"]) } == "attributes_type")
    }

    @Test func aNodeWithoutTheCapabilityIsSentNothing() throws {
        var planned = try event(1)
        planned.timeline = [TimelineEntry(atMilliseconds: 1, payload: [])]
        planned.timeline?[0].alertID = "soon"
        var driver = SessionDriver()
        driver.open()
        driver.session.nodeCapabilities = ["timelines"]
        for (tag, event) in [try put(), try end(), planned].enumerated() { driver.submit(event, tag: UInt64(tag)) }
        #expect(driver.results() == (0...2).map { "\($0) unsupported-version" } && driver.sent().isEmpty)
    }

    @Test func aBodyThatWouldCloseTheConnectionIsRefusedAtOnce() throws {
        let users = (0..<700).map { String(repeating: "u", count: 100) + "\($0)" }
        var driver = SessionDriver()
        driver.submit(
            try PutRequest(activity: activity, state: state, audience: Audience(users: users)).event(), tag: 1)
        #expect(driver.results() == ["1 too-large"])
    }

    @Test func aPutIsRetriedButNeverAfterTheEndThatFollowedIt() throws {
        var driver = SessionDriver()
        reopen(&driver)
        driver.submit(try put(), tag: 1)
        driver.nack(.overloaded, 1, retry: 10)
        driver.pass(10)
        #expect(driver.sent() == [1, 1])
        driver.submit(try end(), tag: 2)
        driver.ack(2)
        driver.nack(.overloaded, 1, retry: 10)
        driver.pass(10)
        #expect(driver.sent() == [2] && driver.results() == ["2", "1 overloaded"])
    }

    @Test func anUpdateIsNotRetriedInTheRunThatAPutHasOpened() throws {
        var driver = SessionDriver()
        reopen(&driver)
        driver.submit(Publish(target: activity, id: try #require(EventID("1")), payload: [], revision: 5), tag: 1)
        driver.submit(try put(), tag: 2)
        driver.ack(2)
        driver.nack(.overloaded, 1, retry: 10)
        #expect(driver.results() == ["2", "1 overloaded"])
    }

    @Test(arguments: [true, false]) func aResentPutDisplacesARepeatOnlyIfItIsStored(isStored: Bool) throws {
        var driver = SessionDriver()
        reopen(&driver)
        driver.submit(try put(), tag: 1)
        driver.submit(try end(), tag: 2)
        reopen(&driver)
        #expect(driver.sent() == [1, 2, 1, 2])
        if isStored {
            driver.receive(.ack(Ack(sequence: 1, instance: 2, epoch: 1, version: 3, copies: 1)))
        } else {
            driver.nack(.ended, 1)
        }
        driver.receive(.ack(Ack(sequence: 2, instance: 1, epoch: 1, version: 2, copies: 1, repeated: true)))
        #expect(driver.results() == (isStored ? ["1", "2 reused-id"] : ["1 ended", "2"]))
    }
}
