import CarillonCoreFixtures
import CarillonDelivery
import CarillonPrimitives
import LiveActivity
import Testing
import Wire

@testable import CarillonActivityTypes

/// A start outlasts its time at APNs, and the true stale date follows in an update.
@Suite struct StaleDateTests {
    private let zero: Int64 = CoreDriver.start / 1_000

    /// Ann's card gets a token, and Bob's the channel.
    private let fans = [Stadium.fan("ann", os: "17.2"), Stadium.fan("bob")]

    private func expectTrueDate(_ date: Int64, state: String, in stadium: inout Stadium) throws {
        let starts: [Stadium.Push] = stadium.starts
        #expect(starts.count == 2 && starts.allSatisfy { $0.staleDate ?? 0 > $0.item.expirationSeconds })
        stadium.arrived = []
        stadium.report("ann", 1)
        for _ in 0..<8 { stadium.run() }
        let updates: [Stadium.Push] = stadium.arrived
        #expect(updates.map(\.destination.kind) == [.token, .channel])
        let last: Int64 = try #require(starts.map(\.item.timestampSeconds).max())
        for update in updates {
            #expect(update.has(#""event":"update""#) && update.has(state) && !update.has("alert"))
            #expect(update.staleDate == date && update.item.timestampSeconds > last)
        }
        stadium.arrived = []
        stadium.deliver(Stadium.event("next"))
        let latest: Int64 = try #require(updates.map(\.item.timestampSeconds).max())
        #expect(stadium.arrived.map { $0.item.timestampSeconds > latest } == [true, true])
    }

    @Test func aShortStaleTimeFollowsTheStart() throws {
        var stadium = Stadium(renewAfter: 0, staleAfter: 300, fans: fans)
        stadium.deliver(Stadium.start())
        try expectTrueDate(zero + 300, state: "state-s", in: &stadium)
    }

    @Test(arguments: [false, true]) func aLateFollowerLearnsThatItsStateIsOld(hasUpdate: Bool) throws {
        var stadium = Stadium(renewAfter: 0, staleAfter: 3_600, fans: [])
        stadium.publish(Stadium.start())
        if hasUpdate { stadium.publish(Stadium.event("u")) }
        stadium.run()
        stadium.run(after: 3 * Stadium.hour)
        stadium.add(fans)
        stadium.run()
        try expectTrueDate(zero + 3_600, state: hasUpdate ? "state-u" : "state-s", in: &stadium)
    }

    @Test func aFreshStartKeepsItsDateAndNeedsNoUpdate() {
        var stadium = Stadium(renewAfter: 0, staleAfter: 3_600, fans: fans)
        stadium.deliver(Stadium.start())
        stadium.crash()
        stadium.report("ann", 1)
        for _ in 0..<8 { stadium.run() }
        #expect(stadium.arrived.map(\.staleDate) == [zero + 3_600, zero + 3_600])
    }

    @Test func eachUserGetsTheStateOfTheirOwnStart() {
        var stadium = Stadium(renewAfter: 0, staleAfter: 300, fans: fans)
        for user in ["ann", "bob"] { stadium.deliver(Stadium.start(user, user: user)) }
        stadium.crash()
        for user in ["ann", "bob"] { stadium.report(user, 1) }
        for _ in 0..<3 { stadium.run() }
        #expect(stadium.receivers(of: "state-ann") == ["ann1"] && stadium.receivers(of: "state-bob") == ["bob1"])
    }
}

extension Stadium.Push {
    var staleDate: Int64? {
        let payload: [UInt8] = item.payload
        return (try? JSONValue(parsing: payload.span))?["aps"]?["stale-date"]?.integer
    }
}
