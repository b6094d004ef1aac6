import CarillonClockLiterals
import CarillonPrimitives
import Testing

@testable import CarillonAPNs

@Suite struct ManagementTrustTests {
    @Test func whoWasSilentIsAskedForASignOfLife() {
        var trust = ManagementTrust()
        trust.noteReceived(1_000)
        #expect(trust.isAwake(2_999) && !trust.wantsPing(2_999))
        #expect(!trust.isAwake(3_000) && trust.wantsPing(3_000) && !trust.isDead(3_000))
        trust.asked(3_000)
        #expect(!trust.wantsPing(4_000) && !trust.isDead(4_999) && trust.isDead(5_000))
        #expect(trust.nextDeadline == 5_000)
        trust.noteReceived(4_999)
        #expect(trust.isAwake(5_000) && !trust.isDead(9_000))
    }

    @Test func connectionsAreReplacedTheMoreSeldomTheMoreWereGivenUp() {
        var trust = ManagementTrust()
        var times: [BootTime] = []
        var now: BootTime = 0
        for _ in 0..<9 {
            now = trust.mayReplaceAt(now)
            trust.gaveUp(now)
            times.append(now)
        }
        #expect(times == [0, 1_000, 3_000, 7_000, 15_000, 31_000, 63_000, 95_000, 127_000])
        // After a minute without trouble the next is replaced at once.
        #expect(trust.mayReplaceAt(now + 60_000) == now + 60_000)
        trust.gaveUp(now + 60_000)
        #expect(trust.mayReplaceAt(now + 60_000) == now + 61_000)
    }
}
