import CarillonActivityTypes
import CarillonCoreFixtures
import CarillonCoreTypes
import CarillonDelivery
import CarillonOwner
import CarillonPrimitives
import LiveActivity
import Testing
import Wire

/// In a cluster, the key's next record stores the outcome of a plain update.
@Suite struct DeferredOutcomeTests {
    /// An owner of one activity, and the kinds of the rows that it has written since the tokens were registered.
    private struct Owner {
        var driver = OwnerDriver()
        let key = CoreDriver.activity()
        private(set) var written: [StoredKind] = []
        var shard: UInt16 { driver.shard(key) }
        var outcomeRows: Int { written.count { $0 == .settlement } }

        init(replicas: Int = 2, tokens: Int = 1) {
            driver.adopt([shard], replicaCount: replicas)
            for number in 0..<tokens { driver.register("t\(number)", key) }
            driver.commitAll()
        }

        @discardableResult mutating func commit() -> [OwnerEffect] {
            written += driver.uncommitted.flatMap(\.writes).compactMap { StoredKind(rawValue: $0.kind) }
            return driver.commitAll()
        }

        /// Returns the effects of APNs' response.
        @discardableResult mutating func deliver(
            _ event: PublishInput, _ outcome: LaneReport.Outcome = .accepted
        ) throws -> [OwnerEffect] {
            driver.publish(event)
            let offers = commit().offers
            return driver.report(try #require(offers.first), outcome) + commit()
        }

        mutating func wait(seconds: Int) {
            for _ in 0..<seconds {
                driver.wait(milliseconds: 1_000)
                commit()
            }
        }

        /// The pushes after a crash and a restart.
        mutating func resent() -> [PushItem] {
            driver.relinquish([shard])
            let effects = driver.adopt([shard], epoch: 2, replicaCount: 2) + driver.commitAll()
            return (effects + driver.wait(milliseconds: 2_000) + driver.commitAll()).offers.map(\.item)
        }
    }

    @Test func frequentUpdatesCostOneRowEach() throws {
        var owner = Owner()
        for number in 1...12 {
            let response = try owner.deliver(CoreDriver.event("e\(number)"))
            #expect(response.outcomes == ["e\(number) apns_accepted"])
            owner.wait(seconds: 10)
        }
        #expect(owner.written == Array(repeating: .record, count: 12))
    }

    @Test func theLastOutcomeIsStoredWithinTheWindowOfAFailover() throws {
        var owner = Owner()
        try owner.deliver(CoreDriver.event("a"))
        owner.wait(seconds: 2)
        try owner.deliver(CoreDriver.event("b"))
        #expect(owner.driver.core.nextDeadline != nil)
        owner.wait(seconds: 42)
        let resent = owner.resent()
        #expect(owner.outcomeRows == 1 && resent.isEmpty)
    }

    @Test func aCrashRepeatsOnlyTheNewestUpdate() throws {
        var owner = Owner()
        try owner.deliver(CoreDriver.event("a", alerts: true))
        owner.wait(seconds: 2)
        try owner.deliver(CoreDriver.event("b"))
        let resent = owner.resent()
        #expect(resent.map(\.eventName) == ["b"])
    }

    @Test(arguments: ["alert", "important", "end", "expiry", "refusal", "one node", "audience"])
    func otherOutcomesAreStoredAtOnce(_ kind: String) throws {
        var owner = Owner(replicas: kind == "one node" ? 1 : 2, tokens: kind == "audience" ? 11 : 1)
        let event = CoreDriver.event(
            "a", owner.key, kind == "end" ? .end : .update, alerts: kind == "alert", important: kind == "important",
            expiresAt: kind == "expiry" ? CoreDriver.start + 60_000 : nil)
        try owner.deliver(event, kind == "refusal" ? .failed(status: 400, reason: "BadPriority") : .accepted)
        #expect(owner.outcomeRows == 1)
    }

    @Test func aKeyWithATimelineStoresItsOutcomesAtOnce() throws {
        var owner = Owner()
        try owner.deliver(CoreDriver.event("a").carrying(.at(600, "later")))
        #expect(owner.outcomeRows == 1)
    }

    @Test func aQueryWaitsUntilTheOutcomeIsStored() throws {
        var owner = Owner()
        try owner.deliver(CoreDriver.event("a"))
        let early = owner.driver.send(.status(origin: 99, eventID: Array("a".utf8), key: owner.key))
        let late = owner.commit()
        #expect(early.replies.isEmpty && late.replies.count == 1 && owner.outcomeRows == 1)
    }

    @Test(arguments: ["handoff", "stop", "no token"]) func deferringEnds(with reason: String) throws {
        var owner = Owner()
        try owner.deliver(CoreDriver.event("a"))
        #expect(owner.outcomeRows == 0)
        switch reason {
        case "handoff":
            owner.driver.core.handoff.pause(owner.shard)
            #expect(!owner.driver.core.handoff.isQuiet(owner.shard))
        case "stop": owner.driver.core.prepareToStop()
        default:
            let token = RegisterInput(origin: 99, key: owner.key, destination: CoreDriver.token("t0"))
            owner.driver.send(.unregister(token, end: nil))
        }
        owner.wait(seconds: 1)
        #expect(owner.outcomeRows == 1 && owner.driver.core.handoff.isQuiet(owner.shard))
    }
}
