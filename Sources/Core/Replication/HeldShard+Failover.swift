import CarillonCoreTypes
import Wire

/// Which replicas a new owner may rely on, and when it may begin to write to the shard.
extension HeldShard {
    /// Marks this node's never-used table as valid, if the node is a replica and the shard has no former replicas. That
    /// is safe: either the shard never had a change, or a write quorum of these same replicas has its changes.
    func trustFreshTable(me: NodeID) {
        guard table.validity == .fresh, entry.former.isEmpty, entry.replicas.contains(me) else { return }
        table.validity = .valid
    }

    /// Accepts a damaged table as valid if no other node holds the shard. After an accepted loss it becomes `spoilt`
    /// instead: any survivor's table is then preferred, but unlike `distrusted` it lets the failover run.
    func trustOnlyReplica(me: NodeID) {
        guard table.validity == .spoilt || table.validity == .distrusted, entry.replicas == [me] else { return }
        if entry.isAfterLoss {
            table.validity = .spoilt
        } else if entry.former.allSatisfy({ $0 == me }) {
            table.validity = .valid
        }
    }

    /// Whether this owner may make the epoch's first change before it has stored the epoch (`promised`) durably. After
    /// a crash the epoch could then be used twice, so there must be no other member, not even a learner, that could
    /// have received its first versions.
    func mayOpenAtOnce(mutant: Mutant?) -> Bool {
        table.isValid && (members.isEmpty || mutant.injectsBug(.noQuorumRead))
    }

    /// Whether a read quorum of the replicas, and of any former replicas, has reported valid tables. One of those
    /// tables then has every committed change. After an accepted loss, all survivors must have reported instead.
    func hasReadEnough(me: NodeID, mutant: Mutant?) -> Bool {
        if mutant.injectsBug(.noQuorumRead) { return true }
        guard !entry.isAfterLoss else { return hasReadSurvivors }
        let mine = table.isValid ? 1 : 0
        let read = members.filter { $0.hasPromised && $0.isValid }
        let ofReplicas = mine + read.reduce(0) { $0 + ($1.isReplica ? 1 : 0) }
        guard ofReplicas >= ShardEntry.readsNeeded(of: entry.replicas.count) else { return false }
        guard !entry.former.isEmpty, !mutant.injectsBug(.formerNotRead) else { return true }
        let ofFormer = (entry.former.contains(me) ? mine : 0) + read.reduce(0) { $0 + ($1.isFormer ? 1 : 0) }
        return ofFormer >= entry.formerReadsNeeded
    }

    /// Whether every survivor of an accepted loss has reported its watermark, or may be skipped (`acceptsLoss`). One
    /// that has reported a valid table is never skipped: its transfer has only stalled, and may have left part of its
    /// rows here.
    private var hasReadSurvivors: Bool {
        members.allSatisfy { !$0.isFormer || $0.hasPromised || acceptsLoss && !$0.isValid }
    }

    /// The member to fetch rows from in a failover: the one with the highest watermark among those with `isSource`. Nil
    /// if there is none, or if none is ahead of this node's valid table.
    func memberAhead(mutant: Mutant?) -> ShardMember? {
        var best: ShardMember?
        if mutant.injectsBug(.lowestWatermarkWins) { return memberBehind() }
        var highest = table.isValid ? table.watermark : .zero
        var isNeeded = !table.isValid
        for member in members where member.isSource {
            guard isNeeded || member.watermark > highest else { continue }
            isNeeded = false
            highest = member.watermark
            best = member
        }
        return best
    }

    /// Implements the simulation's mutant `lowestWatermarkWins`.
    private func memberBehind() -> ShardMember? {
        let best = members.filter(\.isSource).min { $0.watermark < $1.watermark }
        guard let best, best.watermark < table.watermark else { return nil }
        return best
    }

    /// Makes the epoch's first change, which has no rows, and moves to the stage `opening`.
    func openEpoch(batch: UInt64, uncommittedMax: Int) {
        table.base = table.watermark
        table.watermark = ShardVersion(epoch: epoch, count: 1)
        table.validity = .valid
        source = nil
        unknownRows = nil
        stage = .opening
        ownDurable = 0
        committed = 0
        uncommitted.add(count: 1, batch: batch, limit: uncommittedMax)
    }
}
