import Testing
import Wire

@testable import CarillonGateway

@Suite struct ReportThrottleTests {
    /// However many ask how the node is, it costs a part of its time.
    @Test func aDocumentIsGoodForAsLongAsItWasDear() {
        var throttle = ReportThrottle()
        throttle.wrote(.status, [1], from: 0, to: 1_000)
        #expect(throttle.recent(.status, now: 4_999) == [1] && throttle.recent(.status, now: 5_000) == nil)
        throttle.wrote(.keys(of: "scores"), [2], from: 0, to: 1_000)
        #expect(throttle.recent(.keys(of: "scores"), now: 1_000) == nil, "it depends on who asks")
    }

    @Test func questionsShareAFifthOfTheTime() {
        var throttle = ReportThrottle()
        var (now, spent) = (Int64(0), Int64(0))
        for place in 0..<10_000 {
            let subject = DocumentQuery.Subject.names(holding: "a", after: Int64(place))
            if throttle.claimTurn(subject, now: now) {
                throttle.wrote(subject, [], from: now, to: now + 10_000_000)
                spent += 10_000_000
                now += 10_000_000
            }
            now += 1_000_000
        }
        #expect(spent < now / 4 && spent > now / 6)
        let mayTellItsStatus = throttle.claimTurn(.status, now: now)
        #expect(mayTellItsStatus)
    }
}
