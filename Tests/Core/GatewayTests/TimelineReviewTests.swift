import CarillonClockLiterals
import CarillonCoreTypes
import CarillonPrimitives
import LiveActivity
import Testing
import Wire

@testable import CarillonGateway

/// Which timelines and replacing starts are accepted, and with which warnings.
@Suite struct TimelineReviewTests {
    private static let now: Int64 = 1_789_000_000_000
    private static let update: String = #""event":"update","content-state":{"n":1}"#
    private static let start: String =
        #""event":"start","content-state":{"n":1},"attributes-type":"T","attributes":{},"alert":{"title":"a"}"#
    private static let schema: String = """
        {"format":1,"types":{"T":{"attributes":{},"contentState":{"n":"Int","s":"String?"}},
        "U":{"attributes":{},"contentState":{"u":"Int"}}}}
        """

    private func entry(_ seconds: Int64, _ aps: String = update) -> TimelineEntry {
        TimelineEntry(atMilliseconds: Self.now + seconds * 1000, payload: Array(#"{"aps":{\#(aps)}}"#.utf8))
    }

    private func state(bytes: Int) -> String {
        #""event":"update","content-state":{"n":1,"s":"\#(String(repeating: "x", count: bytes))"}"#
    }

    private func event(_ timeline: [TimelineEntry]?, _ aps: String = update, kind: Key.Kind = .activity) throws
        -> Publish
    {
        var publish = Publish(
            sequence: 2, target: try #require(Target(app: "shop", kind: kind, name: "match/1")),
            id: try #require(EventID("e")), payload: entry(0, aps).payload, user: aps == Self.start ? "fan-1" : "")
        publish.timeline = timeline
        return publish
    }

    private func review(_ publish: Publish) throws -> EventReview {
        let schemas = try SchemaSet(reading: Array(Self.schema.utf8), place: "")
        let linter = PayloadLinter(inspector: PayloadInspector(), schemas: schemas)
        return EventReview(
            publish, app: 0, linters: AppLinters([[.init(linter: linter)]]),
            nowMilliseconds: WallTime(milliseconds: Self.now))
    }

    /// The refusal with its field and first finding, or the warnings with their paths.
    private func verdict(_ publish: Publish) throws -> [String] {
        let review = try review(publish)
        guard case .refused(let nack) = review.verdict else {
            return review.warnings(reachesAndroid: true) { _ in true }.map { "\($0.rule) \($0.path)" }
        }
        return [nack.slug, nack.field] + nack.findings.prefix(1).map(\.path)
    }

    @Test func timesMustBeMillisecondsInAscendingOrder() throws {
        for time in [Self.now / 1000, 600_000, Self.now - 978_307_200_000, Self.now * 1000, Self.now + 1000] {
            var second = entry(2)
            second.atMilliseconds = time
            #expect(try verdict(event([entry(1), second])) == ["bad-field", "timeline[1].at_ms"])
        }
        #expect(try verdict(event([entry(-1), entry(1)])) == ["timeline-in-past timeline[0].at_ms"])
        var scheduled = try event([entry(5)], Self.start)
        scheduled.notBeforeMilliseconds = Self.now + 4000
        #expect(try verdict(scheduled) == [])
        scheduled.notBeforeMilliseconds = Self.now + 5000
        #expect(try verdict(scheduled) == ["bad-field", "timeline[0].at_ms"])
    }

    @Test func nothingFollowsAnEndOrAScheduledUpdate() throws {
        let end = #""event":"end""#
        #expect(try verdict(event([entry(1), entry(2, end)])) == [])
        #expect(try verdict(event([entry(1, end), entry(2)])) == ["bad-field", "timeline[0]"])
        #expect(try verdict(event([entry(1)], end)) == ["bad-field", "timeline"])
        #expect(try verdict(event([], end)) == [] && review(event([], end)).routed.timeline == nil)
        var scheduled = try event([entry(5)])
        scheduled.notBeforeMilliseconds = Self.now + 1000
        #expect(try verdict(scheduled) == ["bad-field", "timeline"])
    }

    @Test func eachEntryIsLintedForItsOwnTimeAndTheTypeOfTheStart() throws {
        let wrong = entry(2, #""event":"update","content-state":{"n":"one"}"#)
        #expect(
            try verdict(event([entry(1), wrong], Self.start))
                == ["lint-failed", "timeline[1]", "timeline[1].aps.content-state.n"])
        #expect(try verdict(event([entry(1, Self.start)])) == ["lint-failed", "timeline[0]", "timeline[0].aps.event"])
        let stale = entry(60, #""event":"update","stale-date":\#(Self.now / 1000 + 30)"#)
        let end = entry(20_000, #""event":"end","dismissal-date":\#(Self.now / 1000 + 20_060)"#)
        #expect(try verdict(event([stale, end])) == ["stale-in-past timeline[0].aps.stale-date"])
    }

    @Test func anEntryMustFitEveryNameOfItsEvent() throws {
        var wide = try event([entry(1, state(bytes: 4_500))], kind: .channel)
        #expect(try verdict(wide) == ["content-state-too-large timeline[0].aps.content-state"])
        wide.activity = Target(app: "shop", kind: .activity, name: "match/1")
        #expect(try verdict(wide).prefix(2) == ["too-large", "timeline[0]"])
    }

    @Test func sizesAreForetoldFromTheStateBefore() throws {
        let alert = entry(2, #""event":"update","alert":{"title":"\#(String(repeating: "a", count: 200))"}"#)
        let warnings = try verdict(event([entry(1, state(bytes: 4_000)), alert]))
        #expect(warnings.contains("body-too-large timeline[1].aps.alert"))
        #expect(warnings.contains("too-large-for-fcm timeline[0].aps.content-state"))
    }

    @Test func theOwnerGetsCleanEntriesWithTheEventsOptions() throws {
        var first = entry(1, #""event":"update","alert":null"#)
        (first.fallback, first.lifecycle.staleAfterSeconds) = (true, 0)
        var publish = try event([first])
        publish.lifecycle = LifecycleOptions(staleAfterSeconds: 9, dismissAfterSeconds: 7)
        #expect(try verdict(publish) == ["audience-ignored timeline[0].fallback", "aps-null timeline[0].aps.alert"])
        let routed = try #require(try review(publish).routed.timeline?.first)
        #expect(routed.lifecycle == LifecycleOptions(staleAfterSeconds: 0, dismissAfterSeconds: 7))
        #expect(!routed.fallback && !routed.summary.hasAlert)
    }

    @Test func aTimelineInsideThePayloadGetsAWarning() throws {
        var publish = try event(nil)
        publish.payload = Array(#"{"aps":{\#(Self.update)},"timeline":[]}"#.utf8)
        #expect(try verdict(publish) == ["timeline-in-payload timeline"])
    }

    @Test func onlyAStartWithoutAnInstanceCanReplace() throws {
        var (start, update) = (try event(nil, Self.start), try event(nil))
        (start.replace, update.replace) = (true, true)
        #expect(try verdict(start) == [] && verdict(update) == ["bad-field", "replace"])
        #expect(ProducerMessage.publish(start).mayUndoLaterOne)
        start.target = try #require(Target(app: "shop", kind: .activity, name: "match/1", instance: 2))
        #expect(try verdict(start) == ["bad-field", "replace"])
    }

    @Test func aTimelineHasATotalSize() throws {
        #expect(try verdict(event((1...64).map { entry($0, state(bytes: 1_900)) })) == [])
        #expect(try verdict(event((1...64).map { entry($0, state(bytes: 2_100)) })) == ["too-large", "timeline"])
    }

    @Test func aScheduledEventsDatesAreLintedAgainstItsTime() throws {
        let due = Self.now / 1000 + 6 * 3_600
        var update = try event(nil, Self.update + #","stale-date":\#(Self.now / 1000 + 900)"#)
        var end = try event(nil, #""event":"end","content-state":{"n":1},"dismissal-date":\#(due + 600)"#)
        (update.notBeforeMilliseconds, end.notBeforeMilliseconds) = (due * 1000, due * 1000)
        #expect(try verdict(update) == ["stale-in-past aps.stale-date"] && verdict(end) == [])
    }

    @Test func aStartOnTheBackendsOwnChannelSaysWhatWillNotReachIt() throws {
        var start = try event(nil, Self.start + #","input-push-channel":"dHN0LXNyY2gtY2hubA==""#)
        start.user = "fan-1"
        let own = { (found: [String]) in found.filter { $0.hasPrefix("own-channel") } }
        #expect(try own(verdict(start)) == [])
        start.timeline = [entry(5)]
        #expect(try own(verdict(start)) == ["own-channel-not-reached timeline"])
        (start.timeline, start.replace) = (nil, true)
        #expect(try own(verdict(start)) == ["own-channel-not-reached replace"])
    }

    @Test func entriesTakeRoomWhileTheirChannelIsCreated() throws {
        let publish = try event((1...16).map { entry($0) }, kind: .channel)
        let layout = PayloadLayout(stampOffset: 0, stampLength: 0, stampInsertion: .replace)
        let waiting = NewChannels.Waiting(
            publish: publish, inspection: Inspection(event: .update, layout: layout),
            call: Call(caller: .session(1), user: []), app: 0, since: 0)
        var channels = NewChannels()
        for _ in 0...NewChannels.userEventsMax / 17 { channels.add(waiting, for: publish.target.name, now: 0) }
        #expect(!channels.hasRoom(for: []))
        _ = channels.takeDone(now: BootTime(milliseconds: NewChannels.timeoutMilliseconds)) { _ in true }
        #expect(channels.hasRoom(for: []))
    }
}
