import CarillonActivityTypes
import CarillonCoreFixtures
import CarillonDelivery
import CarillonOwner
import CarillonPrimitives
import LiveActivity
import Testing
import Wire

/// A start that expires at APNs, as while its phone is offline.
@Suite struct OverdueStartTests {
    private var stadium = Stadium(
        renewAfter: Stadium.renewalAge, staleAfter: 0,
        fans: ["ann", "ben", "cat"].map { Stadium.fan($0, os: "17.2") } + [Stadium.fan("dan")])

    private mutating func start(_ change: (inout PublishInput) -> Void = { _ in }) {
        for user in ["ann", "ben", "dan"] { stadium.listCards(of: user, []) }
        stadium.wait(Stadium.hour)
        var start = Stadium.start()
        change(&start)
        stadium.deliver(start)
        stadium.report("ben", 1)
        stadium.run(after: 1_700_000)
        #expect(stadium.cards == ["ann1", "ben1", "cat1", "dan1"])
    }

    private var repeats: [Stadium.Push] { stadium.starts.filter { $0.generation > 1 } }

    @Test(arguments: [false, true]) mutating func aPhoneThatListsItsCardsGetsOneQuietRepeat(failsOver: Bool) throws {
        start()
        if failsOver { stadium.crash() }
        stadium.run(after: 120_000)
        let push = try #require(repeats.first)
        #expect(push.isSilentStart && push.item.expirationSeconds > stadium.driver.now.wallSeconds + 28_700)
        for _ in 0..<10 { stadium.run(after: Stadium.hour) }
        #expect(repeats.map(\.address).filter { $0 == "ann" || $0 == "cat" } == ["ann"])
    }

    @Test mutating func theRepeatExpiresWithItsStart() throws {
        let expiry = stadium.driver.now.wall + 3 * Stadium.hour
        start {
            $0.expiresAtMilliseconds = expiry
            $0.lifecycle.startExpirationSeconds = 1_800
        }
        stadium.run(after: 120_000)
        #expect(repeats.map(\.item.expirationSeconds) == [expiry.seconds])
    }

    @Test mutating func aStartThatIsNotToBeStoredGetsNone() {
        start { $0.isUnstored = true }
        stadium.run(after: 120_000)
        #expect(repeats.isEmpty)
    }

    @Test mutating func anEndedRunGetsNone() {
        start()
        stadium.deliver(Stadium.event("end", .end))
        stadium.run(after: 120_000)
        #expect(repeats.isEmpty)
    }
}
