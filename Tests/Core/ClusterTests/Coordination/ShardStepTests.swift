import CarillonClockLiterals
import Testing
import Wire

@testable import CarillonCoordination
@testable import CarillonCoreTypes

/// Single steps of a shard.
@Suite struct ShardStepTests {
    private let ids = (0...5).map { NodeID(high: UInt64($0), low: 0) }

    private func judge(replicas: Int = 3, full: NodeID? = nil, leaving: NodeID? = nil) -> ShardJudge {
        let present = ids.map { id in
            var member = Member(id: id, incarnation: Incarnation(generation: 1), name: "n", control: "c", data: "d")
            if id == leaving { member.drain(forGood: true) }
            return EnrolledMember(number: UInt16(id.high), generation: 1, member: member)
        }
        let able: Situation.Ability = [.alive, .mayAct, .takesShards, .present]
        let situation = Situation(
            now: 100_000, state: ClusterState(), present: present,
            abilities: Dictionary(
                uniqueKeysWithValues: ids.dropFirst().map { ($0, $0 == full ? able.union(.takesNoReplicas) : able) }),
            isPastWait: true)
        return ShardJudge(
            situation: situation, settings: CoordinatorSettings(), replicas: replicas, owned: [:])
    }

    private func nodes(_ numbers: Int...) -> [NodeID] { numbers.map { ids[$0] } }

    private func facts(_ epoch: UInt64, _ synced: [NodeID], isReleased: Bool = false) -> ShardFacts.Row {
        ShardFacts.Row(epoch: epoch, isActive: true, isReleased: isReleased, synced: synced)
    }

    /// Every reader meets every writer, and no copy more than half may be missing for either.
    @Test(arguments: 1...7) func moreReplicasBearMoreLosses(replicas: Int) {
        let entry = ShardEntry(epoch: 1, replicas: (0..<replicas).map { NodeID(high: UInt64($0), low: 1) })
        let (writes, reads) = (entry.replicasNeeded, ShardEntry.readsNeeded(of: replicas))
        #expect(writes + reads == replicas + 1)
        #expect(max(writes, reads) == replicas / 2 + 1)
    }

    /// Where the plan names none of the replicas, an owner that let go was followed by the other one, which was to let
    /// go in its turn, for ever.
    @Test func aShardGetsToReplicasOfWhichNoneHasACopy() {
        var judge = judge()
        let goal = nodes(1, 3, 5)
        var entry = ShardEntry(epoch: 9, replicas: nodes(4, 2), learners: nodes(1, 3, 5))
        #expect(
            judge.step(7, entry, facts(9, nodes(1, 2, 3, 5)), goal: goal)
                == .place(
                    ShardEntry(epoch: 10, replicas: nodes(4, 1, 3), learners: nodes(5), former: nodes(4, 2)),
                    isMove: false))
        entry = ShardEntry(epoch: 10, replicas: nodes(4, 1, 3), learners: nodes(5))
        let synced = nodes(1, 3, 5)
        #expect(judge.step(7, entry, facts(10, synced), goal: goal) == .handoff)
        #expect(
            judge.step(7, entry, facts(10, synced, isReleased: true), goal: goal)
                == .place(ShardEntry(epoch: 11, replicas: goal, former: nodes(4, 1, 3)), isMove: false))
    }

    /// Node 0 is dead, and a coordinator that has just begun still plans with it.
    @Test func fewerReplicasAreNotLeftToTheDead() {
        var judge = judge(replicas: 2)
        let entry = ShardEntry(epoch: 9, replicas: nodes(1, 2, 0))
        #expect(judge.step(7, entry, facts(9, nodes(2)), goal: nodes(1, 0)) == .wait)
    }

    @Test func theLastOfTwoReplicasIsRescuedEvenIfThePlanMovesItAway() {
        var judge = judge(replicas: 2)
        let step = judge.step(7, ShardEntry(epoch: 9, replicas: nodes(1, 0)), facts(9, []), goal: nodes(2, 3))
        #expect(step == .place(ShardEntry(epoch: 10, replicas: nodes(1, 2), former: nodes(1, 0)), isMove: true))
    }

    @Test func aFormerReplicaOfTheRegistryGoesOnHearingIt() {
        var judge = judge()
        var entry = ShardEntry(epoch: 9, replicas: nodes(1, 2, 3), learners: nodes(0, 4, 5))
        var next = ShardEntry(epoch: 10, replicas: nodes(2, 3, 4), learners: nodes(0, 1, 5), former: entry.replicas)
        let released = facts(9, nodes(2, 3, 4), isReleased: true)
        #expect(judge.step(Shard.registry, entry, released, goal: next.replicas) == .place(next, isMove: false))
        judge = self.judge(replicas: 2)
        entry = ShardEntry(epoch: 9, replicas: nodes(1, 0), learners: nodes(2, 3, 4, 5))
        next = ShardEntry(epoch: 10, replicas: nodes(1, 2), learners: nodes(0, 3, 4, 5), former: entry.replicas)
        #expect(judge.step(Shard.registry, entry, facts(9, []), goal: nodes(2, 3)) == .place(next, isMove: true))
    }

    @Test func aLeavingMemberHearsTheRegistryUntilItIsRemoved() {
        var judge = judge(leaving: ids[5])
        let entry = ShardEntry(epoch: 9, replicas: nodes(1, 2, 3), learners: nodes(0, 4, 5))
        #expect(judge.step(Shard.registry, entry, facts(9, nodes(2, 3)), goal: entry.replicas) == ShardStep.none)
    }

    @Test func noMoveBeginsToAMemberThatCannotWrite() {
        var judge = judge(full: ids[3])
        let entry = ShardEntry(epoch: 9, replicas: nodes(1, 2, 0))
        #expect(judge.step(7, entry, facts(9, nodes(2)), goal: nodes(1, 2, 3)) == .wait)
        #expect(judge.step(7, entry, facts(9, nodes(2)), goal: nodes(1, 3, 4)) == .wait, "nor one that it holds up")
    }

    /// Two disks were replaced while copies moved: the owner had begun with what was left, and was given up again and
    /// again because of former replicas that it had no use for any more.
    @Test func whoServesIsConfirmedWhateverBecameOfTheFormerReplicas() {
        var judge = judge()
        let lost = [NodeID(high: 8, low: 0), NodeID(high: 9, low: 0)]
        let entry = ShardEntry(epoch: 12, replicas: [ids[1], lost[0], ids[3]], former: [ids[1]] + lost)
        var facts = facts(12, [])
        #expect(judge.step(7, entry, facts, goal: nodes(1, 2, 3)) == .confirm)
        facts.isActive = false
        #expect(judge.step(7, entry, facts, goal: nodes(1, 2, 3)) == .closed)
        var next = ShardEntry(epoch: 13, replicas: entry.replicas, former: [ShardEntry.givenUp, ids[1], ids[3]])
        #expect(judge.withoutMissing(7, entry, facts) == .place(next, isMove: false))
        facts.isReleased = true
        next.replicas = [ids[3], ids[1], lost[0]]
        #expect(judge.withoutMissing(7, entry, facts) == .place(next, isMove: false), "the owner may not serve it")
    }

    @Test func noQuorumStandsInForLostNodesOrForASurvivor() {
        var judge = judge()
        for former in [[ShardEntry.lost] + nodes(1, 2, 3), [ShardEntry.givenUp] + nodes(0, 1, 2, 3)] {
            let entry = ShardEntry(epoch: 3, replicas: nodes(1), former: former)
            #expect(judge.step(7, entry, ShardFacts.Row(), goal: nodes(1, 2, 3)) == .closed)
        }
    }

    @Test func livingLearnersAreReadAfterALoss() {
        let entry = ShardEntry(epoch: 3, replicas: nodes(0), learners: nodes(2, 4))
        let next = ShardEntry(
            epoch: 4, replicas: nodes(2), learners: nodes(4), former: [ShardEntry.givenUp] + nodes(2, 4))
        #expect(judge().withoutMissing(0, entry, ShardFacts.Row()) == .place(next, isMove: false))
    }

    /// A slow network kept two of three from their leases for a moment, and everything went to the third, whose disk
    /// was full: nobody served for as long as it took to get it back.
    @Test func whoCannotServeGetsNothingWhileOthersWaitForTheirLeases() {
        let (living, able): (Situation.Ability, Situation.Ability) = ([.living, .takesShards], [.living, .mayAct])
        let entry = ShardEntry(epoch: 9, replicas: nodes(1, 2, 3))
        func step(_ abilities: Situation.Ability...) -> ShardStep {
            let situation = Situation(
                now: 100_000, state: ClusterState(), present: [],
                abilities: Dictionary(uniqueKeysWithValues: zip(ids.dropFirst(), abilities)), isPastWait: true)
            var judge = ShardJudge(situation: situation, settings: CoordinatorSettings(), replicas: 3, owned: [:])
            return judge.step(7, entry, facts(9, []), goal: nodes(1, 2, 3))
        }
        let lapsed = living.union(.lapsed)
        let degraded = able.union(.degraded)
        let third = ShardStep.place(ShardEntry(epoch: 10, replicas: nodes(3, 1, 2)), isMove: false)
        #expect(step(lapsed, lapsed, degraded) == .wait)
        #expect(step(lapsed, lapsed, able) == third)
        #expect(step(lapsed.union(.degraded), lapsed.union(.barred), degraded) == third, "nobody else will serve")
    }

    @Test func anOwnerThatStaysIsSwappedInWithTheOthers() {
        var judge = judge()
        let entry = ShardEntry(epoch: 4, replicas: nodes(1, 2, 3), learners: nodes(4))
        #expect(
            judge.step(7, entry, facts(4, nodes(2, 3, 4)), goal: nodes(1, 2, 4))
                == .place(ShardEntry(epoch: 5, replicas: nodes(1, 2, 4), former: nodes(1, 2, 3)), isMove: false))
        #expect(judge.step(7, entry, facts(4, nodes(2, 3)), goal: nodes(1, 2, 4)) == .wait)
    }

    @Test func replicasAndFormerOnesStayUntilTheLastChangeIsConfirmed() {
        var judge = judge()
        let entry = ShardEntry(epoch: 4, replicas: nodes(1, 2, 3), learners: nodes(4), former: nodes(1, 2, 5))
        var facts = facts(4, nodes(2, 3, 4))
        facts.isActive = false
        #expect(judge.step(7, entry, facts, goal: nodes(1, 2, 4)) == .wait)
        facts.isReleased = true
        let next = ShardEntry(epoch: 5, replicas: nodes(2, 1, 3), learners: nodes(4), former: entry.former)
        #expect(judge.step(7, entry, facts, goal: nodes(2, 3, 4)) == .place(next, isMove: false))
    }
}
