import CarillonClockLiterals
import CarillonPrimitives
import Testing
import Wire

@testable import CarillonCoordination

/// What the coordinator says to messages that come at the wrong time, from the wrong node or about the wrong run.
@Suite struct CoordinatorMessageTests {
    private let me = CoordinatorDriver.id(1)
    private let other = CoordinatorDriver.id(2)
    private let now = Moment(wallMilliseconds: 0, bootMilliseconds: 50_000)

    private func member(_ id: NodeID, generation: UInt64 = 5) -> Member {
        Member(
            id: id, incarnation: Incarnation(generation: generation), name: "n\(id.high)", control: "c", data: "d")
    }

    private func state() -> ClusterState {
        var state = ClusterState()
        _ = state.apply(ClusterCommand.encode([.enroll(member(me)), .enroll(member(other))]))
        return state
    }

    private func leading() -> Coordinator {
        let coordinator = Coordinator(settings: CoordinatorSettings(), me: me, shardSeed: (1, 2))
        coordinator.begin(term: 3, now: now)
        return coordinator
    }

    private func receive(
        _ coordinator: inout Coordinator, _ message: CoordinationMessage, sender: NodeID, generation: UInt64 = 5,
        hasQuorum: Bool = true
    ) -> [CoordinatorEffect] {
        var effects: [CoordinatorEffect] = []
        coordinator.handle(
            message, MeshHeader(cluster: .none, sender: sender, generation: generation), state: state(),
            lastIndex: 40, voters: [sender], hasQuorum: hasQuorum, now: now)
        effects += coordinator.takeEffects()
        return effects
    }

    private func request(_ member: Member) -> CoordinationMessage {
        .leaseRequest(request: 8, member, wallMilliseconds: 0, isProven: true)
    }

    @Test func onlyTheLeaderWithAMajorityGivesLeases() {
        var idle = Coordinator(settings: CoordinatorSettings(), me: me, shardSeed: (1, 2))
        #expect(
            receive(&idle, request(member(other)), sender: other)
                == [.send(.notCoordinator(request: 8, coordinator: .none), to: other)])
        idle.know(coordinator: other)
        #expect(
            receive(&idle, request(member(other)), sender: other)
                == [.send(.notCoordinator(request: 8, coordinator: other), to: other)])
        var coordinator = leading()
        #expect(receive(&coordinator, request(member(other)), sender: other, hasQuorum: false).isEmpty)
        #expect(coordinator.leaseEnd(of: other) == nil)
        #expect(
            receive(&coordinator, request(member(other)), sender: other)
                == [.send(.lease(request: 8, term: 3, milliseconds: 2000, index: 40), to: other)])
        #expect(coordinator.leaseEnd(of: other) == 52_100)
        coordinator.end()
        #expect(coordinator.leaseEnd(of: other) == nil)
        #expect(coordinator.nextDeadline == nil)
    }

    @Test func aLeaseIsForOneRunOfANode() {
        var coordinator = leading()
        _ = receive(&coordinator, request(member(other)), sender: other)
        #expect(receive(&coordinator, request(member(other, generation: 4)), sender: other, generation: 4).isEmpty)
        #expect(
            receive(&coordinator, request(member(other, generation: 6)), sender: other, generation: 6)
                == [.send(.leaseRefused(request: 8, term: 3, .notEnrolled), to: other)])
        #expect(coordinator.leaseEnd(of: other) == nil, "the new run proves the old one over")
        #expect(receive(&coordinator, request(member(other)), sender: other).isEmpty)
    }

    @Test func whoSpeaksForOthersIsIgnored() {
        var coordinator = leading()
        #expect(receive(&coordinator, request(member(other)), sender: me).isEmpty)
        #expect(receive(&coordinator, request(member(other)), sender: other, generation: 9).isEmpty)
        #expect(receive(&coordinator, .handoff(term: 9, []), sender: other).isEmpty)
        #expect(receive(&coordinator, .lease(request: 1, term: 9, milliseconds: 1, index: 0), sender: other).isEmpty)
        let odd = Progress(
            active: [Progress.ShardEpoch(shard: 65_535, epoch: 1)],
            synced: [Progress.ShardMember(shard: 4097, epoch: 1, member: me)],
            released: [Progress.ShardEpoch(shard: 3, epoch: 0)])
        #expect(receive(&coordinator, .progress(odd), sender: other).isEmpty)
    }

    @Test func strangersAreBounded() {
        var coordinator = leading()
        for number in 0..<UInt64(3000) {
            let stranger = NodeID(high: 1000 + number, low: 1)
            _ = receive(&coordinator, request(member(stranger)), sender: stranger)
        }
        #expect(coordinator.asks.count == ClusterState.membersMax + Coordinator.strangersMax)
    }
}
