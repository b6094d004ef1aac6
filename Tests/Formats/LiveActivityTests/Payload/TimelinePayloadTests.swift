import LiveActivity
import Testing

/// How an entry that is due becomes a push.
@Suite struct TimelinePayloadTests {
    private func payload(_ aps: String) -> [UInt8] { Array(#"{"aps":{\#(aps)}}"#.utf8) }

    private func state(bytes: Int) -> [UInt8] {
        payload(#""event":"update","content-state":{"s":"\#(String(repeating: "x", count: bytes))"}"#)
    }

    @Test(arguments: [
        (#""event":"update""#, #""event":"update","content-state":{"n":1.0},"relevance-score":7,"stale-date":9"#),
        (
            #""event":"update","content-state":{},"stale-date":5"#,
            #""event":"update","content-state":{},"stale-date":5"#
        ),
        (
            #""event":"end","relevance-score":1"#,
            #""event":"end","relevance-score":1,"content-state":{"n":1.0},"dismissal-date":9"#
        ),
    ])
    func anEntryTakesOnlyWhatItLacks(entry: String, expected: String) {
        let newest = payload(
            #""event":"start","content-state":{"n":1.0},"relevance-score":7,"stale-date":3,"alert":{},"attributes":{}"#)
        let push = TimelinePayload(entry: payload(entry), newest: newest, kind: .device, defaultDateSeconds: 9)
        #expect(push?.bytes == payload(expected))
    }

    @Test func withoutAnyStateOnlyAnEndIsSent() {
        #expect(TimelinePayload(entry: payload(#""event":"update""#), newest: nil, kind: .device) == nil)
        #expect(TimelinePayload(entry: payload(#""event":"end""#), newest: nil, kind: .device)?.event == .end)
    }

    @Test func aLateAlertIsLeftOutWithoutBeingReportedAsTooLarge() throws {
        let entry = payload(#""alert":{"title":"a"},"event":"update""#)
        let push = try #require(
            TimelinePayload(entry: entry, newest: state(bytes: 1), kind: .device, keepsAlert: false))
        #expect(push.bytes == state(bytes: 1) && !push.droppedAlert && !push.layout.hasAlert)
    }

    @Test(arguments: ["update", "end"])
    func everyAcceptedStateGivesAValidPush(event: String) throws {
        let entry = Array(#"{"aps":{"event":"\#(event)","alert":{"title":"Soon"}},"own":"0123456789"}"#.utf8)
        func inspect(_ bytes: [UInt8]) -> PayloadReport {
            PayloadInspector().inspect(bytes.span, as: .device, nowMilliseconds: 1_800_000_000_000)
        }
        var dropped: [Bool] = []
        for newest in (3_920...4_040).map(state) where inspect(newest).isAcceptable {
            let push = try #require(
                TimelinePayload(entry: entry, newest: newest, kind: .device, defaultDateSeconds: 1_800_000_060))
            var (quiet, whole): ([UInt8], [UInt8]) = ([], [])
            _ = push.layout.render(push.bytes.span, stampSeconds: 1_800_000_000, quiet: true, into: &quiet)
            _ = push.layout.render(push.bytes.span, stampSeconds: 1_800_000_000, quiet: false, into: &whole)
            #expect(inspect(quiet).layout?.hasAlert == false && inspect(whole).layout?.hasAlert == !push.droppedAlert)
            #expect(inspect(whole).event?.name == event)
            dropped.append(push.droppedAlert)
        }
        #expect(dropped.first == false && dropped.last == true)
    }
}
