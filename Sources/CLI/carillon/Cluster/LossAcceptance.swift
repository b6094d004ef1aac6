internal import CarillonAPI

/// The loss that one run of `shard recover` accepts. A coordinator keeps an acceptance only in memory, and a new one
/// calls few shards stuck until the earlier leases have expired. So after an election the request has to be sent again.
struct LossAcceptance {
    /// A stuck shard as the command first saw it.
    private struct Scope {
        let epoch: Int64
        var survivors: Set<String>
    }

    private var scopes: [Int64: Scope] = [:]
    /// What coordinators have confirmed, with each shard in one group.
    private(set) var confirmed: [StuckShards] = []

    /// `epochs`: the epoch of each shard when it was found stuck.
    init(of stuck: [StuckShards], epochs: [Int64: Int64]) {
        for group in stuck {
            for shard in group.shards {
                scopes[shard] = epochs[shard].map { Scope(epoch: $0, survivors: Set(group.living)) }
            }
        }
    }

    /// The shards that were found stuck or confirmed.
    var shards: Set<Int64> { Set(scopes.keys).union(confirmed.flatMap(\.shards)) }

    /// Records a coordinator's reply.
    mutating func confirm(_ groups: [StuckShards]) {
        let known = Set<Int64>(confirmed.flatMap(\.shards))
        for group in groups {
            for shard in group.shards { scopes[shard]?.survivors.formUnion(group.living) }
            let added: [Int64] = group.shards.filter { !known.contains($0) }
            guard !added.isEmpty else { continue }
            confirmed.append(StuckShards(shards: added, living: group.living, missing: group.missing))
        }
    }

    /// Whether shards still wait for this acceptance, and sending it again would give up nothing more: no other shard
    /// is stuck, none has been placed anew, and every survivor is still there.
    func mayRepeat(for stuck: [StuckShards], epochs: [Int64: Int64]) -> Bool {
        !stuck.isEmpty
            && stuck.allSatisfy { group in
                group.shards.allSatisfy { shard in
                    guard let scope = scopes[shard] else { return false }
                    return scope.epoch == epochs[shard] && scope.survivors.isSubset(of: group.living)
                }
            }
    }
}
