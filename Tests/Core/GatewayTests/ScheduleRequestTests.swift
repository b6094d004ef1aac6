import CarillonCoreTypes
import LiveActivity
import Testing
import Wire

/// The fields of a `schedule` request reach the activity's owner. The start is due after 20 seconds, and its timeline
/// ends after 40.
@Suite struct ScheduleRequestTests {
    private let cluster: SplitCluster
    private let began: Int64

    init() throws {
        cluster = try SplitCluster()
        try cluster.addFollowers(0..<1)
        began = cluster.node.wallMilliseconds
        let start: String =
            #"{"aps":{"event":"start","content-state":{},"attributes-type":"T","attributes":{},"#
            + #""alert":{"title":"a","body":"b"}}}"#
        let end: String = #"{"aps":{"event":"end","content-state":{}}}"#
        var publish = Publish(
            sequence: 1, target: try #require(Target(app: "shop", kind: .activity, name: "match")),
            id: try #require(EventID("e")), payload: Array(start.utf8), user: "u0")
        publish.notBeforeMilliseconds = began + 20_000
        publish.timeline = [TimelineEntry(atMilliseconds: began + 40_000, payload: Array(end.utf8))]
        try #require(cluster.node.submit(.publish(publish)).joined().hasPrefix("1/1 ack"))
    }

    private func move(to seconds: Int64, withTimeline: Bool) -> String {
        #""schedule","action":"move","activity":"match","not_before_ms":\#(began + seconds * 1_000),"#
            + #""with_timeline":\#(withTimeline)"#
    }

    @Test func aStartMovesPastItsEndOnlyWithItsTimeline() throws {
        #expect(try cluster.ask(move(to: 50, withTimeline: false)) == "bad-field")
        #expect(try cluster.ask(move(to: 50, withTimeline: true)).contains(#""starts":1"#))
        #expect(try cluster.ask(move(to: 70, withTimeline: false)) == "bad-field")
        #expect(try cluster.ask(move(to: 69, withTimeline: false)).contains(#""starts":1"#))
    }

    @Test func anIDSelectsTheStart() throws {
        let cancel: String = #""schedule","action":"cancel","activity":"match""#
        for request in [move(to: 30, withTimeline: false), cancel] {
            #expect(try cluster.ask(request + #","id":"other""#) == "unknown-key")
            #expect(try cluster.ask(request + #","id":"e""#).contains(#""starts":1"#))
        }
        #expect(try cluster.ask(move(to: 35, withTimeline: false)) == "superseded")
    }
}
