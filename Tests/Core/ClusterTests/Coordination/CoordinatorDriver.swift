import CarillonPrimitives
import Codes
import Testing
import Wire

@testable import CarillonCoordination
@testable import CarillonCoreTypes

/// One coordinator alone, for rules that need all shards, minutes of time or a proposal that gets lost. In every step
/// it hears a lease request of each living member and the reports of owners, and what it proposes is applied at once.
struct CoordinatorDriver {
    private static let stepMilliseconds: Int64 = 250

    var settings = CoordinatorSettings(rebalanceAfterMilliseconds: 8000)
    var members: [NodeID: Member] = [:]
    /// How far the wall clocks of members are off, in milliseconds.
    var clocksOff: [NodeID: Int64] = [:]
    /// Members that ignore requests to hand shards over.
    var deaf: Set<NodeID> = []
    /// Shards whose owners say that they wait for copies to read.
    var waiting: Set<UInt16> = []
    /// Members that are heard, but ask for no lease.
    var busy: Set<NodeID> = []
    var copyingRegistry: Set<NodeID> = []
    var losesProposals = false

    private(set) var coordinator: Coordinator
    private(set) var state = ClusterState()
    private(set) var voters: VoterSet
    private(set) var now = Moment(wallMilliseconds: 1_800_000_000_000, bootMilliseconds: 10_000)
    private(set) var notices: [ClusterNotice] = []
    private(set) var refusals: [NodeID: LeaseRefusal] = [:]
    /// The epochs in which owners were told to begin without the copies that are missing.
    private(set) var told: [UInt16: UInt64] = [:]
    /// How many learners were added to shards other than the registry.
    private(set) var replicasBegun = 0
    private let bootstrapConfig: BootstrapConfiguration
    private var dead: Set<NodeID> = []
    /// The epochs in which owners have let shards go.
    private var released: [UInt16: UInt64] = [:]

    /// Members 1 to `nodes` live, the first `voters` are those of the bootstrap configuration, and member 1
    /// coordinates.
    init(nodes: UInt64, voters: UInt64 = 3, adjust: (inout CoordinatorSettings) -> Void = { _ in }) {
        var settings = settings
        settings.movesMax = 1024
        adjust(&settings)
        self.settings = settings
        let first = (1...voters).map { BootstrapConfiguration.Voter(id: Self.id($0), name: "n\($0)") }
        bootstrapConfig = BootstrapConfiguration(
            cluster: NodeID(high: 99, low: 99), name: "test", shardSeed: [3, 4], voters: first)
        self.voters = VoterSet(voters: first.map(\.id))
        coordinator = Coordinator(settings: settings, me: Self.id(1), shardSeed: (3, 4))
        coordinator.begin(term: 1, now: now)
        for number in 1...nodes { join(number) }
    }

    /// A driver whose shards are placed.
    static func settled(
        nodes: UInt64 = 3, voters: UInt64 = 3, adjust: (inout CoordinatorSettings) -> Void = { _ in }
    ) -> CoordinatorDriver {
        var driver = CoordinatorDriver(nodes: nodes, voters: voters, adjust: adjust)
        driver.settle(within: 5000)
        return driver
    }

    static func id(_ number: UInt64) -> NodeID { NodeID(high: number, low: 0) }

    // MARK: Inputs

    /// A new node; `low` tells apart those of one name.
    mutating func join(_ number: UInt64, low: UInt64 = 0) {
        let id = NodeID(high: number, low: low)
        members[id] = Member(
            id: id, incarnation: Incarnation(generation: 1), name: "n\(number)", control: "c\(number)",
            data: "d\(number)")
    }

    mutating func kill(_ ids: NodeID...) { dead.formUnion(ids) }

    /// Members begin a new run.
    mutating func start(_ ids: NodeID...) {
        dead.subtract(ids)
        for id in ids { members[id]?.incarnation.generation += 1 }
    }

    /// A new term begins, with the present `settings`.
    mutating func elect(_ id: NodeID) {
        let term = coordinator.term + 1
        if id != coordinator.me { coordinator = Coordinator(settings: settings, me: id, shardSeed: (3, 4)) }
        coordinator.begin(term: term, now: now)
    }

    func acceptLoss(of shards: Set<UInt16>?) -> [StuckShard] {
        coordinator.acceptLoss(of: shards, state: state, view: view, now: now)
    }

    mutating func remove(_ name: String, acceptsLoss: Bool = false) -> Fault? {
        defer { carryOut() }
        return coordinator.remove(named: name, acceptsLoss: acceptsLoss, state: state, view: view, now: now)
    }

    // MARK: Time

    mutating func run(milliseconds: Int64) { _ = run(upTo: milliseconds) { _ in false } }

    /// Runs until the condition holds; false when it does not after so long.
    mutating func run(upTo milliseconds: Int64, until isDone: (CoordinatorDriver) -> Bool) -> Bool {
        for _ in 0..<(milliseconds / Self.stepMilliseconds) {
            step()
            if isDone(self) { return true }
        }
        return false
    }

    /// Expects that all shards come to rest, evenly spread over the living members.
    mutating func settle(within milliseconds: Int64, sourceLocation: SourceLocation = #_sourceLocation) {
        let isSettled = run(upTo: milliseconds) { $0.unsettled == nil }
        #expect(isSettled, "\(unsettled ?? "")", sourceLocation: sourceLocation)
    }

    private mutating func step() {
        now = now.advanced(byMilliseconds: Self.stepMilliseconds)
        let reports = reports
        for member in living {
            let wall = now.wall.milliseconds + (clocksOff[member.id] ?? 0)
            if !busy.contains(member.id) {
                receive(.leaseRequest(request: 1, member, wallMilliseconds: wall, isProven: true), from: member)
            }
            if let progress = reports[member.id] { receive(.progress(progress), from: member) }
            let waits =
                waiting.sorted().filter { state.placement[$0].owner == member.id }
                + (copyingRegistry.contains(member.id) ? [Shard.registry] : [])
            receive(.waiting(waits.map { .init(shard: $0, epoch: state.placement[$0].epoch) }), from: member)
        }
        coordinator.tick(
            state: state, view: view, voters: voters, bootstrapConfig: bootstrapConfig, hasQuorum: true, now: now)
        carryOut()
    }

    private func receive(_ message: CoordinationMessage, from member: Member) {
        let header = MeshHeader(
            cluster: bootstrapConfig.cluster, sender: member.id, generation: member.incarnation.generation)
        coordinator.noteHeard(header, now: now.boot)
        coordinator.handle(
            message, header, state: state, lastIndex: 0, voters: voters.voters, hasQuorum: true, now: now)
    }

    /// What owners say of shards that are changing. Failovers and copies need no time where enough members live.
    private var reports: [NodeID: Progress] {
        var reports: [NodeID: Progress] = [:]
        func alive(_ ids: [NodeID]) -> [NodeID] { ids.filter { !dead.contains($0) } }
        for (shard, entry) in zip(0...Shard.registry, state.placement.entries) {
            guard let owner = entry.owner else { continue }
            let item = Progress.ShardEpoch(shard: shard, epoch: entry.epoch)
            if released[shard] == entry.epoch {
                reports[owner, default: Progress()].released.append(item)
                continue
            }
            guard !entry.former.isEmpty || !entry.learners.isEmpty, alive(entry.replicas).count >= entry.replicasNeeded,
                alive(entry.formerNodes).count >= entry.formerReadsNeeded, !waiting.contains(shard)
            else { continue }
            reports[owner, default: Progress()].active.append(item)
            reports[owner, default: Progress()].synced += alive(entry.learners).map {
                Progress.ShardMember(shard: shard, epoch: entry.epoch, member: $0)
            }
        }
        return reports
    }

    // MARK: Effects

    private mutating func carryOut() {
        for effect in coordinator.takeEffects() {
            switch effect {
            case .propose(let commands): if !losesProposals { apply(commands) }
            case .changeVoters(let set):
                #expect(Set(set.voters).symmetricDifference(voters.voters).count <= 1 && !set.voters.isEmpty)
                voters = set
            case .send(.leaseRefused(_, _, let reason), let member): refusals[member] = reason
            case .send(.handoff(_, let items), let owner) where !deaf.contains(owner):
                for item in items { released[item.shard] = item.epoch }
            case .send(.acceptLoss(_, let items), _): for item in items { told[item.shard] = item.epoch }
            case .send: break
            case .notice(let notice): notices.append(notice)
            }
        }
    }

    private mutating func apply(_ commands: [ClusterCommand]) {
        for case .place(let items) in commands {
            for item in items where item.shard != Shard.registry {
                let before = state.placement[item.shard]
                replicasBegun += item.entry.learners.count { !(before.learners + before.replicas).contains($0) }
            }
        }
        let payload = ClusterCommand.encode(commands)
        #expect(payload.count <= LogEntry.bytesMax)
        _ = state.apply(payload)
    }

    // MARK: Looking

    private var living: [Member] { members.values.filter { !dead.contains($0.id) }.sorted { $0.id < $1.id } }

    private var view: [MemberRow] {
        members.values.map { MemberRow(member: $0, state: dead.contains($0.id) ? .dead : .alive) }
    }

    var stuck: [StuckShard] { coordinator.stuckShards(state: state, view: view, now: now) }

    func holdsLease(_ id: NodeID) -> Bool { coordinator.leaseEnd(of: id) ?? .distantPast > now.boot }

    /// What keeps the placement from being at rest; nil when nothing does.
    var unsettled: String? {
        let living = living.map(\.id)
        for (shard, entry) in zip(0...Shard.registry, state.placement.entries) {
            guard entry.replicas.count == min(3, living.count), entry.replicas.allSatisfy(living.contains),
                entry.former.isEmpty, entry.learners.isEmpty || shard == Shard.registry
            else { return "shard \(shard) is \(entry)" }
        }
        let entries = state.placement.entries.dropLast()
        let replicaCount = living.map { node in entries.count { $0.replicas.contains(node) } }
        let owned = living.map { node in entries.count { $0.owner == node } }
        for counts in [replicaCount, owned] where (counts.max() ?? 0) - (counts.min() ?? 0) > 1 {
            return "copies \(replicaCount) or owners \(owned) are uneven"
        }
        let registry = state.placement[Shard.registry]
        return living.allSatisfy((registry.replicas + registry.learners).contains) ? nil : "the registry is \(registry)"
    }
}
