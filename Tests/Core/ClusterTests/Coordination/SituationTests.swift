import CarillonPrimitives
import Testing
import Wire

@testable import CarillonCoordination

/// What the coordinator concludes about a member from gossip, its lease and its description.
@Suite struct SituationTests {
    /// Two enrolled members without leases. Those of earlier coordinators have expired.
    private struct Pair {
        let coordinator = Coordinator(settings: CoordinatorSettings(), me: CoordinatorDriver.id(1), shardSeed: (1, 2))
        var state = ClusterState()
        let now: Int64 = 100_000

        init(_ describe: (inout Member) -> Void = { _ in }) {
            var second = Self.member(2)
            describe(&second)
            apply(.enroll(Self.member(1)), .enroll(second))
            coordinator.begin(term: 1, now: Moment(wallMilliseconds: 0, bootMilliseconds: 0))
        }

        static func member(_ number: UInt64, generation: UInt64 = 5) -> Member {
            Member(
                id: CoordinatorDriver.id(number), incarnation: Incarnation(generation: generation), name: "n\(number)",
                control: "c", data: "d")
        }

        mutating func apply(_ commands: ClusterCommand...) { _ = state.apply(ClusterCommand.encode(commands)) }

        func ask(generation: UInt64 = 5) {
            let member = Self.member(2, generation: generation)
            coordinator.handle(
                .leaseRequest(request: 1, member, wallMilliseconds: now, isProven: true),
                MeshHeader(cluster: .none, sender: member.id, generation: generation), state: state, lastIndex: 0,
                voters: [member.id], hasQuorum: true, now: Moment(wallMilliseconds: now, bootMilliseconds: now))
        }

        func situation(seen: MemberState? = .alive, after milliseconds: Int64 = 0) -> Situation {
            let view = seen.map { [MemberRow(member: Self.member(2), state: $0)] } ?? []
            return coordinator.situation(state, view: view, now: BootTime(milliseconds: now + milliseconds))
        }
    }

    private let one = CoordinatorDriver.id(1)
    private let two = CoordinatorDriver.id(2)

    @Test(arguments: [(MemberState?.none, false), (.alive, true), (.suspect, true), (.dead, false), (.left, false)])
    func withoutALeaseGossipSaysWhoIsAlive(seen: MemberState?, isAlive: Bool) {
        let situation = Pair().situation(seen: seen)
        #expect(situation.isAlive(two) == isAlive && situation.canLearn(two) == isAlive)
        #expect(situation.hasLapsed(two) && !situation.mayOwn(two))
        #expect(situation.isAlive(one), "the coordinator needs no row")
    }

    @Test func aLeaseOutweighsGossipUntilItEnds() {
        let pair = Pair()
        pair.ask()
        let (before, after) = (pair.situation(seen: .dead, after: 2_099), pair.situation(seen: .dead, after: 2_100))
        #expect(before.isAlive(two) && before.mayOwn(two) && !before.hasLapsed(two))
        #expect(!after.isAlive(two) && !after.mayOwn(two) && after.hasLapsed(two))
    }

    @Test func aNewRunMayOwnOnceTheLogHasItAndWhileItAsks() {
        var pair = Pair()
        pair.ask(generation: 6)
        #expect(!pair.situation().mayOwn(two) && !pair.situation().hasLapsed(two))
        pair.apply(.generation(two, 6))
        #expect(pair.situation(after: 1_999).mayOwn(two))
        #expect(pair.situation(after: 2_000).hasLapsed(two))
    }

    @Test func anEarlierRunsLeaseIsOnlyWaitedOut() {
        var pair = Pair()
        pair.ask()
        pair.apply(.generation(two, 6))
        #expect(!pair.situation().mayOwn(two) && !pair.situation().hasLapsed(two))
    }

    @Test func aRefusedRequestDelaysNoLapse() {
        let pair = Pair()
        pair.coordinator.withheld = [two]
        pair.ask()
        #expect(pair.situation().has(two, [.barred, .lapsed]) && !pair.situation().mayOwn(two))
    }

    @Test func aRemovedMembersRequestDelaysNoLapse() {
        var pair = Pair()
        pair.ask(generation: 6)
        pair.apply(.remove(two))
        #expect(pair.situation().abilities[two] == [.alive, .lapsed])
    }

    @Test func theDescriptionSaysWhatAMemberCanTake() {
        func ability(_ describe: (inout Member) -> Void) -> Situation.Ability? {
            Pair(describe).situation().abilities[two]?.subtracting([.living, .lapsed])
        }
        #expect(ability { _ in } == .takesShards)
        #expect(ability { $0.weight = 0 } == [])
        #expect(ability { $0.isDraining = true } == [.takesShards, .draining, .stops])
        #expect(ability { ($0.isDraining, $0.weight) = (true, 0) } == [.draining, .leaves, .stops])
        #expect(ability { $0.isCutOff = true } == [.takesShards, .degraded])
        #expect(ability { $0.isStranded = true } == [.takesShards, .degraded, .takesNoReplicas])
        #expect(ability { $0.disk = .full } == [.takesShards, .degraded, .takesNoReplicas])
    }

    @Test(arguments: [false, true]) func aDegradedMemberDrainsAfterItsGraceIfAnotherCanServe(hasSuccessor: Bool) {
        var driver = CoordinatorDriver(nodes: 2, voters: 1) { $0.placedOnly = [] }
        driver.members[two]?.isCutOff = true
        driver.members[one]?.isCutOff = !hasSuccessor
        let isNoticed = driver.run(upTo: 2_000) { $0.coordinator.degraded[two] != nil }
        let end = driver.now.boot + driver.settings.degradedGraceMilliseconds
        #expect(isNoticed && driver.coordinator.situation(driver.state, view: [], now: end - 1).mayOwn(two))
        #expect(driver.coordinator.situation(driver.state, view: [], now: end).mayOwn(two) == !hasSuccessor)
    }
}
