import CarillonClockLiterals
import CarillonPrimitives
import Testing
import Wire

@testable import CarillonCoordination
@testable import CarillonCoreTypes

/// The next step of the voter set. Member 1 coordinates, and members 1 to 3 were the bootstrap voters.
@Suite struct VoterChoiceTests {
    private struct Scene {
        var voters: [UInt64] = [1, 2, 3]
        var named: [UInt64] = []
        var enrolled: [UInt64] = [1, 2, 3, 4, 5]
        var learners: [UInt64] = [1, 2, 3, 4, 5]
        var removed: [UInt64] = []
        var leaving: [UInt64] = []
        var draining: [UInt64] = []
        var dead: [UInt64] = []
        var names: [UInt64: String] = [:]
        var shard = ShardEntry(epoch: 1)

        private let now = Moment(wallMilliseconds: 0, bootMilliseconds: 100_000)
        private let bootstrap = BootstrapConfiguration(
            cluster: NodeID(high: 99, low: 99), name: "test", shardSeed: [3, 4],
            voters: (1...3).map { .init(id: id($0), name: "n\($0)") })

        private var state: ClusterState {
            let members = enrolled.map { number in
                var member = Member(
                    id: id(number), incarnation: Incarnation(generation: 1), name: names[number] ?? "n\(number)",
                    control: "c", data: "d")
                if leaving.contains(number) { member.weight = 0 }
                member.isDraining = (draining + leaving).contains(number)
                return ClusterCommand.enroll(member)
            }
            var state = ClusterState()
            _ = state.apply(ClusterCommand.encode(members + [.place([PlacedShard(shard: 0, entry: shard)])]))
            for number in removed { _ = state.apply(ClusterCommand.encode([.remove(id(number))])) }
            return state
        }

        private var voterSet: VoterSet {
            VoterSet(voters: voters.map(id), learners: learners.filter { !voters.contains($0) }.map(id))
        }

        private func elected() -> Coordinator {
            var settings = CoordinatorSettings()
            settings.voters = named.map { "n\($0)" }
            let coordinator = Coordinator(settings: settings, me: id(1), shardSeed: (3, 4))
            coordinator.begin(term: 1, now: now)
            for number in enrolled where !dead.contains(number) {
                coordinator.leases[id(number)] = .init(generation: 1, until: 200_000)
            }
            return coordinator
        }

        var next: [UInt64] {
            let coordinator = elected()
            let situation = coordinator.situation(state, view: [], now: now.boot)
            return coordinator.nextVoters(situation, voterSet, bootstrap).map(\.high).sorted()
        }

        /// The voter sets that two reconciliations in a row propose.
        var proposed: [VoterSet] {
            let coordinator = elected()
            let situation = coordinator.situation(state, view: [], now: now.boot)
            for _ in 0..<2 { coordinator.reconcileVoters(situation, voterSet, bootstrap) }
            return coordinator.takeEffects().compactMap { if case .changeVoters(let set) = $0 { set } else { nil } }
        }

        func unsettled(isLeader: Bool = true) -> [UInt64] {
            let coordinator = elected()
            if !isLeader { coordinator.end() }
            return coordinator.unsettledVoters(
                state: state, view: [], voters: voterSet, bootstrapConfig: bootstrap, now: now
            ).map(\.high)
        }
    }

    private static func id(_ number: UInt64) -> NodeID { NodeID(high: number, low: 0) }

    @Test func formerMembersGoFirstAndOneAtATime() {
        #expect(Scene(removed: [2, 3]).next == [1, 3])
        #expect(Scene(leaving: [3]).next == [1, 2])
        #expect(Scene(voters: [1, 2, 9]).next == [1, 2])
    }

    @Test func theCoordinatorKeepsItsOwnVote() {
        #expect(Scene(leaving: [1]).next == [1, 2, 3])
        #expect(Scene(voters: [1, 2, 3, 4], named: [2, 3, 4]).next == [1, 2, 3, 4])
        #expect(Scene(named: [2, 3, 4]).next == [1, 2, 3])
    }

    @Test func aLeavingMemberVotesWhileAShardNeedsIt() {
        let (one, three) = (Self.id(1), Self.id(3))
        let held = ShardEntry(epoch: 1, replicas: [one, three])
        #expect(Scene(leaving: [3], shard: held).next == [1, 2, 3])
        #expect(Scene(leaving: [3], shard: ShardEntry(epoch: 1, replicas: [one], former: [three])).next == [1, 2, 3])
    }

    @Test func aLateBootstrapVoterKeepsItsSeatUnlessItsNameIsTaken() {
        #expect(Scene(enrolled: [1, 2, 4]).next == [1, 2, 3])
        #expect(Scene(enrolled: [1, 2, 4], names: [4: "n3"]).next == [1, 2])
    }

    @Test func aNewVoterMustBeALearnerWithALease() {
        #expect(Scene(voters: [1, 2]).next == [1, 2, 3])
        #expect(Scene(voters: [1, 2], learners: [4, 5]).next == [1, 2])
        #expect(Scene(voters: [1, 2], dead: [3]).next == [1, 2])
    }

    @Test func votersGrowToAnOddNumberOrToTheBootstrapSize() {
        let all: [UInt64] = [1, 2, 3, 4, 5]
        #expect(Scene(named: all).next == [1, 2, 3, 4])
        #expect(Scene(named: all, dead: [5]).next == [1, 2, 3])
        #expect(Scene(voters: [1, 2, 3, 4], named: all).next == all)
        #expect(Scene(voters: [1], dead: [3]).next == [1, 2])
    }

    @Test func aHealthyMemberStandsInForAMissingVoter() {
        #expect(Scene(voters: [1, 2], removed: [3]).next == [1, 2, 4])
        #expect(Scene(voters: [1, 2], removed: [3], dead: [4]).next == [1, 2, 5])
        #expect(Scene(voters: [1, 2], removed: [3], draining: [4]).next == [1, 2, 5])
        #expect(Scene(voters: [1, 2], leaving: [3]).next == [1, 2, 4])
        #expect(Scene(voters: [1, 2, 5], removed: [3]).next == [1, 2, 5])
        #expect(Scene(named: [1, 2, 3, 8, 9]).next == [1, 2, 3])
        #expect(Scene(voters: [1], named: [1]).next == [1])
    }

    @Test func aStandInGoesAfterTheNamedVoterHasCome() {
        #expect(Scene(voters: [1, 2, 4]).next == [1, 2, 3, 4])
        #expect(Scene(voters: [1, 2, 3, 4]).next == [1, 2, 3])
        #expect(Scene(voters: [1, 4], dead: [2, 3]).next == [1, 4])
    }

    @Test func aDeadSpareVoterGoesBeforeALivingOne() {
        #expect(Scene(voters: [1, 2, 3, 4], named: [1], dead: [3]).next == [1, 2, 4])
        #expect(Scene(named: [1], dead: [3]).next == [1, 2, 3])
    }

    @Test func onlyAChangeIsProposedAndOnlyOnce() {
        #expect(Scene().proposed.isEmpty)
        let wanted = VoterSet(voters: [1, 2, 3].map(Self.id), learners: [Self.id(4)])
        #expect(Scene(learners: [5], removed: [5]).proposed == [wanted])
    }

    @Test func comingGoingAndDeadVotersAreUnsettled() {
        #expect(Scene().unsettled().isEmpty)
        #expect(Scene(voters: [1, 2]).unsettled() == [3])
        #expect(Scene(voters: [1, 2, 3, 4]).unsettled() == [4])
        #expect(Scene(dead: [2, 5]).unsettled() == [2])
        #expect(Scene(dead: [2]).unsettled(isLeader: false).isEmpty)
    }
}
