import CarillonActivityTypes
import CarillonCoordination
import CarillonCoreTypes
import CarillonMembership
import CarillonReplication
import Wire

/// The shards that can neither change nor move, because too many disks fail. They can still be exported from memory.
///
/// An owner that holds a lease and has finished reading the other replicas has every committed change. Otherwise the
/// export's cursor visits enough replicas to meet every acknowledged change, and returns to the one with the highest
/// watermark. So a node that is cut off exports nothing, whatever it still believes about its peers.
///
/// Channels come from the registry's replica that has applied most of the Raft log. Without a leader, that replica may
/// be behind the log's last committed entry.
struct FrozenShards: UnservedReplicas {
    private let me: NodeID
    private let membership: Membership
    private let shards: ShardSet
    private let log: ClusterLog
    /// Without a lease, this node's log may be behind one in which its shards have other owners.
    private let hasLease: Bool

    init(_ me: NodeID, _ membership: Membership, _ shards: ShardSet, _ log: ClusterLog, hasLease: Bool) {
        self.me = me
        self.membership = membership
        self.shards = shards
        self.log = log
        self.hasLease = hasLease
    }

    /// A value that differs between nodes and runs. Mixed into an export position, it ties the position to this run.
    private var salt: UInt64 { me.low ^ (liveMember(me)?.incarnation.generation ?? 0) << 16 }

    /// The member that should export the cursor's shard from memory; nil if the shard is not frozen. A node that sees
    /// only a minority of the replicas treats nothing as frozen, since the others may have made progress.
    func exporter(at cursor: ExportCursor) -> Member? {
        let entry: ShardEntry = log.state.placement[cursor.shard]
        guard !log.isContradicted, isBlocked(log.voters) || isBlocked(entry.replicas) else { return nil }
        let holders: [NodeID] = holders(of: entry)
        let live: [Member] = holders.compactMap(liveMember)
        guard holders.count - live.count < entry.replicasNeeded else { return nil }
        let named: NodeID? = ReplicaPoll.holder(named: cursor.position).flatMap { holders.dropFirst($0).first }
        return live.first { $0.id == named } ?? live.first
    }

    func isComplete(_ shard: UInt16) -> Bool {
        hasLease && log.state.placement[shard].owner == me && shards.opened(shard) != nil
    }

    func claim(_ cursor: inout ExportCursor, isLoaded: Bool) -> UInt64? {
        let shard = cursor.shard
        let entry = log.state.placement[cursor.shard]
        let holders: [NodeID] = holders(of: entry)
        guard let addressee = exporter(at: cursor), let own = holders.firstIndex(of: me) else { return nil }
        // Beginning a shard's poll where the last one ended saves a request for each shard.
        let mayBeginPoll: Bool = !hasLease && ReplicaPoll.holder(named: cursor.position) == nil
        guard addressee.id == me || mayBeginPoll else { return nil }
        shards.finishMerge(of: shard)
        // The device registry is exported in a stable order, so its cursor positions stay valid when its rows change.
        let order: UInt64 = shard == Shard.registry ? 0 : isLoaded ? entry.epoch : shards.digest(shard).hash
        let epoch: UInt64 = ReplicaPoll.epoch(of: own, revision: salt ^ order)
        let isCurrent: Bool = cursor.phase == .channels ? hasLease : isComplete(shard)
        if isCurrent || ReplicaPoll.hasChosen(own, at: cursor.position) { return epoch }
        var poll = ReplicaPoll(at: cursor.position, holder: own)
        if let progress = progress(at: cursor) { poll.add(progress, of: own) }
        let hasQuorum: Bool = holders.count - poll.responses < entry.replicasNeeded
        // The log's quorum is one of voters, so channels take every replica's word.
        if !hasQuorum || cursor.phase == .channels,
            let next = holders.indices.first(where: { !poll.hasAsked($0) && liveMember(holders[$0]) != nil })
        {
            cursor.position = poll.position(asking: next)
            return nil
        }
        guard hasQuorum else { return nil }
        cursor.position = poll.result
        return poll.best == own ? epoch : nil
    }

    func rows(of shard: UInt16) -> [RowContent] { shards.rows(of: shard).map(\.content) }

    /// How far this node's copy of the cursor's data has come; nil if it has none. Channels are in the Raft log.
    private func progress(at cursor: ExportCursor) -> ShardVersion? {
        if cursor.phase == .channels { return ShardVersion(epoch: 0, count: log.stateIndex) }
        return shards.isValid(cursor.shard) ? shards.watermark(cursor.shard) : nil
    }

    private func holders(of entry: ShardEntry) -> [NodeID] {
        entry.replicas + entry.former.filter { !entry.replicas.contains($0) }
    }

    private func liveMember(_ node: NodeID) -> Member? {
        membership.row(node).flatMap { $0.state == .alive ? $0.member : nil }
    }

    /// Whether no majority of `nodes` can write, and at least one of them has a failing disk.
    private func isBlocked(_ nodes: [NodeID]) -> Bool {
        let rows: [MemberRow] = nodes.compactMap(membership.row)
        let writers: Int = rows.count { $0.member.disk == .well && $0.state != .dead && $0.state != .left }
        return 2 * writers <= nodes.count && rows.contains { $0.member.disk != .well }
    }
}
