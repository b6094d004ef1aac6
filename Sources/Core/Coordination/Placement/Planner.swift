import CarillonCoreTypes
import Wire

/// Computes a `PlacementPlan`. Members are represented by array indexes, and their loads are updated incrementally.
struct Planner {
    private static let shardCount = Int(Shard.count)

    private let ids: [NodeID]
    private let mayOwn: [Bool]
    private let weights: [Int]
    private let zones: [Int]
    private let zoneCount: Int
    /// How many replicas each shard gets.
    let replicas: Int
    /// The most replicas of a shard in one zone: 1 if there are enough zones, or else that of the `ReplicaLayout`.
    private let zoneLimit: Int?
    /// Each member's target number of replicas, in units of 1/65536 of a replica.
    private let shares: [Int]
    private var numbers: [NodeID: Int] = [:]
    /// The planned replicas of each shard, as indices into `ids`. The owner is first once `balanceOwners` has run.
    private var sets: [[Int]] = []
    /// For each shard, the members that already hold a replica.
    private var holders: [[Int]] = []
    private var loads: [Int]
    /// For each shard, the members that it is already being copied to.
    private var learners: [[Int]] = []
    private let memberHashes: [UInt64]
    private let shardHashes: [UInt64]

    init(
        current: Placement, candidates: [PlacementPlan.Candidate], replicas count: Int, perZoneMax: Int? = nil,
        seed: (UInt64, UInt64)
    ) {
        ids = candidates.map(\.id)
        mayOwn = candidates.map(\.mayOwn)
        weights = candidates.map { Int($0.weight) }
        replicas = min(count, ReplicaLayout.room(in: candidates.map(\.zone), perZoneMax: perZoneMax ?? count))
        let names = Set(candidates.map(\.zone)).sorted()
        let places = Dictionary(uniqueKeysWithValues: names.enumerated().map { ($1, $0) })
        zones = candidates.map { places[$0.zone] ?? 0 }
        zoneCount = names.count
        zoneLimit = names.count >= replicas && names.count > 1 ? 1 : perZoneMax
        shares = Self.shares(weights: weights, zones: zones, zoneCount: zoneCount, replicas: replicas, limit: zoneLimit)
        loads = Array(repeating: 0, count: candidates.count)
        memberHashes = candidates.map { SipHash.hash($0.id.bytes[...], seed: seed) }
        // The hashes only break ties between members, so a single member needs none.
        shardHashes = (0...Self.shardCount).map { shard in
            candidates.count < 2
                ? 0
                : SipHash.hash([UInt8(truncatingIfNeeded: shard >> 8), UInt8(truncatingIfNeeded: shard)], seed: seed)
        }
        numbers = Dictionary(uniqueKeysWithValues: ids.enumerated().map { ($1, $0) })
        for shard in 0..<Self.shardCount {
            let entry = current[UInt16(shard)]
            let set = kept(entry.replicas.compactMap { numbers[$0] })
            sets.append(set)
            learners.append(entry.learners.compactMap { numbers[$0] })
            for member in set { loads[member] += 1 }
        }
        holders = sets
    }

    /// Whether there are too few zones for a shard's replicas, so that distinct ones are only preferred.
    private var zonesAreAWish: Bool { zoneCount < replicas && zoneCount > 1 }

    private static func shares(weights: [Int], zones: [Int], zoneCount: Int, replicas: Int, limit: Int?) -> [Int] {
        let isHard = limit != nil
        let groups =
            isHard ? (0..<zoneCount).map { zone in zones.indices.filter { zones[$0] == zone } } : [Array(zones.indices)]
        let split = PlacementShares.split(
            shardCount * replicas, groups: groups.map { $0.map { weights[$0] } },
            groupMax: shardCount * (limit ?? replicas))
        var shares = Array(repeating: 0, count: weights.count)
        for (group, members) in groups.enumerated() {
            for (place, member) in members.enumerated() { shares[member] = split[group][place] }
        }
        return shares
    }

    /// Those of a shard's current replicas that may stay, in order: at most `replicas`, and `zoneLimit` in one zone.
    private func kept(_ set: [Int]) -> [Int] {
        var kept: [Int] = []
        for member in set where kept.count < replicas && fits(member, into: kept) { kept.append(member) }
        return kept
    }

    private func fits(_ member: Int, into set: [Int]) -> Bool {
        guard !set.contains(member) else { return false }
        return zoneLimit.map { limit in set.count { zones[$0] == zones[member] } < limit } ?? true
    }

    /// The rendezvous hash of a member and a shard: the member with the highest score is the shard's first choice. It
    /// mixes their SipHashes as SplitMix64 does.
    private func score(_ member: Int, _ shard: Int) -> UInt64 {
        var mixed = memberHashes[member] ^ shardHashes[shard]
        mixed = (mixed ^ (mixed >> 30)) &* 0xbf58_476d_1ce4_e5b9
        mixed = (mixed ^ (mixed >> 27)) &* 0x94d0_49bb_1331_11eb
        return mixed ^ (mixed >> 31)
    }

    // MARK: Replicas

    /// Gives every shard as many replicas as wanted.
    mutating func refill() {
        for shard in 0..<Self.shardCount {
            while sets[shard].count < replicas, let member = lightest(for: shard) {
                sets[shard].append(member)
                loads[member] += 1
            }
        }
    }

    /// The member that should get the next replica of a shard. Prefers a current learner, then a member in a new zone,
    /// then the one furthest below its share, then the highest score.
    private func lightest(for shard: Int) -> Int? {
        var best: Int?
        var bestRank = Int.max
        for member in ids.indices where fits(member, into: sets[shard]) {
            var rank = excess(member)
            if !learners[shard].contains(member) { rank += Self.step * 2 }
            if isNear(member, sets[shard]) { rank += Self.step }
            if rank > bestRank { continue }
            if let chosen = best, rank == bestRank, score(member, shard) < score(chosen, shard) { continue }
            best = member
            bestRank = rank
        }
        return best
    }

    /// A rank penalty larger than any `excess`, so that it takes precedence.
    private static let step = 1 << 40

    /// Whether distinct zones are only preferred and the set already has a member in this member's zone.
    private func isNear(_ member: Int, _ set: [Int]) -> Bool {
        zonesAreAWish && set.contains { zones[$0] == zones[member] }
    }

    /// How many replicas a member has above its share, in units of 1/65536; negative if it has fewer.
    private func excess(_ member: Int) -> Int { loads[member] * PlacementShares.unit - shares[member] }

    /// Moves replicas from the most to the least loaded members until no move improves the balance.
    mutating func balanceReplicas() {
        var producerUsage = ids.map { _ in [Int]() }
        for shard in 0..<Self.shardCount {
            for member in sets[shard] { producerUsage[member].append(shard) }
        }
        var queues: [Int: [Int]] = [:]
        while moveOne(producerUsage, &queues) {}
    }

    /// Moves one replica to a less loaded member, and returns false if no move improves the balance. `producerUsage`
    /// lists each member's shards. `queues` caches the result of `movable` for each source and target.
    private mutating func moveOne(_ producerUsage: [[Int]], _ queues: inout [Int: [Int]]) -> Bool {
        let byExcess = ids.indices.sorted { (excess($0), $0) < (excess($1), $1) }
        for source in byExcess.reversed() {
            for target in byExcess {
                guard excess(source) - excess(target) > PlacementShares.unit else { break }
                let pair = source * ids.count + target
                if queues[pair] == nil { queues[pair] = movable(from: source, to: target, producerUsage[source]) }
                while let shard = queues[pair]?.popLast() {
                    guard canMove(shard, from: source, to: target) else { continue }
                    move(shard, from: source, to: target)
                    return true
                }
            }
        }
        return false
    }

    /// Those of `shards` whose replica may move from `source` to `target`, the best last. In order of importance: the
    /// move keeps the shard's number of zones, the source has no data yet, the target is already a learner, the source
    /// is not the owner, and the target's score is highest.
    private func movable(from source: Int, to target: Int, _ shards: [Int]) -> [Int] {
        let ranked = shards.filter { canMove($0, from: source, to: target) }.map { shard in
            var rank = 0
            if sets[shard].first != source { rank += 1 }
            if learners[shard].contains(target) { rank += 2 }
            if !holders[shard].contains(source) { rank += 4 }
            if !losesZone(shard, from: source, to: target) { rank += 8 }
            return (rank: rank, score: score(target, shard), shard: shard)
        }
        return ranked.sorted { ($0.rank, $0.score, $0.shard) < ($1.rank, $1.score, $1.shard) }.map(\.shard)
    }

    private func canMove(_ shard: Int, from source: Int, to target: Int) -> Bool {
        var isHeld = false
        var neighbors: Int = 0
        for member in sets[shard] {
            if member == target { return false }
            if member == source {
                isHeld = true
            } else if zones[member] == zones[target] {
                neighbors += 1
            }
        }
        return isHeld && neighbors < zoneLimit ?? .max
    }

    private func losesZone(_ shard: Int, from source: Int, to target: Int) -> Bool {
        guard zonesAreAWish, zones[source] != zones[target] else { return false }
        let others = sets[shard].filter { $0 != source }.map { zones[$0] }
        return !others.contains(zones[source]) && others.contains(zones[target])
    }

    private mutating func move(_ shard: Int, from source: Int, to target: Int) {
        guard let place = sets[shard].firstIndex(of: source) else { return }
        sets[shard][place] = target
        if place == 0, sets[shard].count > 1 {
            // The new replica has no data yet, so another replica becomes the owner.
            sets[shard].swapAt(0, 1)
        }
        loads[source] -= 1
        loads[target] += 1
    }

    // MARK: Owners

    /// Chooses each shard's owner from its replicas so that members own shards in proportion to their weights, and
    /// moves that owner to the front of the shard's set.
    mutating func balanceOwners() {
        var owners = OwnerBalance(
            sets: sets, weights: ids.indices.map { mayOwn[$0] ? weights[$0] : 0 })
        owners.balance()
        for shard in 0..<Self.shardCount {
            guard let place = sets[shard].firstIndex(of: owners.owners[shard]) else { continue }
            sets[shard].insert(sets[shard].remove(at: place), at: 0)
        }
    }

    /// The planned replicas of each shard of keys, the owner first.
    var result: [[NodeID]] { sets.map { $0.map { ids[$0] } } }

    // MARK: Registry

    /// Plans the device registry's replicas: keeps the current ones where possible, and fills up by `score`.
    func registry(_ entry: ShardEntry) -> [NodeID] {
        var set = kept(entry.replicas.compactMap { numbers[$0] })
        let ranked = ids.indices.map { member in
            (score(member, Self.shardCount), member)
        }.sorted { $0 > $1 }.map(\.1)
        for member in ranked where set.count < replicas && fits(member, into: set) { set.append(member) }
        if let owner = set.firstIndex(where: { mayOwn[$0] }) { set.insert(set.remove(at: owner), at: 0) }
        return set.map { ids[$0] }
    }
}
