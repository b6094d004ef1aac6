import CarillonCoreTypes
import CarillonPrimitives
import Wire

/// This node's state for one shard: its rows, its *promise* to refuse changes from epochs below `promised` and, on the
/// owner, the progress of replication.
///
/// Invariants:
/// - `promised` never decreases, and rows from other nodes are accepted only in exactly that epoch.
/// - This node leads only in the epoch of `entry`, and only if that was above both its promise and the epoch of its
///   watermark when the failover began. Once it learns of a higher promise, the stage becomes `closed`.
/// - While the shard is open, its table is valid and its watermark is in `epoch`. `committed` and `ownDurable` then
///   only increase, and neither exceeds the watermark's count. `committed` may exceed `ownDurable`, because a write
///   quorum need not include the owner.
/// - The stage becomes `active` only when the first change of the epoch is committed.
final class HeldShard {
    /// The state of an owner that keeps serving the shard across a change of its placement (see
    /// ShardSet+Renewal.swift).
    struct Renewal: Sendable {
        /// When the renewal times out.
        let until: BootTime
        /// The owner's writes that wait for the new epoch to become active.
        private(set) var writes: [ShardWrite] = []
        /// The approximate size of `writes` in a message.
        private(set) var byteCount = 0

        init(until: BootTime) { self.until = until }

        mutating func hold(_ write: ShardWrite) {
            writes.append(write)
            byteCount += write.content.storage.count + 16
        }
    }

    let number: UInt16
    var entry = ShardEntry() {
        didSet {
            sizes?.add(-servedBytes, to: owner)
            replicasNeeded = entry.replicasNeeded
            owner = entry.owner
            sizes?.add(servedBytes, to: owner)
        }
    }
    /// The shard's write quorum. It is cached from `entry`, which saves each write a CPU cache miss.
    private(set) var replicasNeeded = ShardEntry().replicasNeeded
    private var owner: NodeID?
    var table = ShardTable() {
        didSet {
            let bytes: Int = table.byteCount + table.rows.count * Self.servedRowBytes
            guard bytes != servedBytes else { return }
            sizes?.add(bytes - servedBytes, to: owner)
            servedBytes = bytes
        }
    }
    /// The memory that an owner needs for each row besides the row's bytes.
    private static let servedRowBytes: Int = 400
    /// The estimated memory needed to serve this shard, as last added to `sizes`. The device registry has no `sizes`.
    private var servedBytes: Int = 0
    private let sizes: ReplicaSizes?
    /// The epoch (`ShardEntry.epoch`) below which this node has promised to refuse changes, to fence off earlier
    /// owners.
    var promised: UInt64 = 0 {
        didSet { assert(promised >= oldValue, "a promise was taken back") }
    }
    /// The peer that sent rows of a kind unknown to this release, and the epoch in which it did.
    var unknownRows: (peer: ShardPeer, epoch: UInt64)?
    /// The acknowledgment of the latest incoming transfer, if that was completed.
    var completion: ReplicationMessage?

    // While this node is the owner.

    /// How far this node has got in taking over the shard; nil unless it is the owner.
    var stage: ShardStage?
    var renewal: Renewal?
    /// The other nodes in the placement entry: replicas, learners and former replicas.
    var members: [ShardMember] = []
    /// The `ShardVersion.count` of the last change in this epoch that is durable on this node.
    var ownDurable: UInt64 = 0
    /// The `ShardVersion.count` of the last change in this epoch that is durable on a write quorum.
    var committed: UInt64 = 0
    var uncommitted = UncommittedChanges()
    /// The peer that a failover fetches rows from, and when the fetch last made progress.
    var source: ShardPeer?
    var sourceSince: BootTime = .zero
    /// An earlier version of the shard, and when it was current. While a member is away, the tombstones up to that
    /// version are dropped `tombstoneMilliseconds` after that time. Nil until a sweep needs it.
    var tombstonesSince: (version: ShardVersion, time: BootTime)?
    /// Whether a failover after an accepted loss may skip survivors that do not respond, as an operator has allowed.
    var acceptsLoss = false
    /// Whether `OwnerCore` has loaded the shard in this epoch. After an accepted loss, that expires its event records.
    var isAdopted = false
    /// Whether to keep telling the coordinator that this node will not serve the shard in this epoch.
    var isGivenUp = false
    /// Whether the shard is in `ShardSet.led`.
    var wasLed = false
    /// Whether the shard is queued in `ShardSet.toCheck`.
    var isToCheck = false
    var isToEvaluate = false
    /// The index of this shard's `ReplicationSection` in the list that `ShardSet.write` is building. It is valid only
    /// while `sectionTurn` equals `ShardSet.serial`.
    var section = 0
    var sectionTurn: UInt64 = 0
    /// Equals `ShardSet.serial` if the acknowledgment being processed refuses this shard.
    var refusalTurn: UInt64 = 0

    init(number: UInt16, sizes: ReplicaSizes) {
        self.number = number
        self.sizes = number == Shard.registry ? nil : sizes
    }

    var epoch: UInt64 { entry.epoch }
    /// Whether this node is the owner, and is serving the shard or taking it over.
    var isLeading: Bool { stage != nil && stage != .closed }
    var isOpen: Bool { stage == .opening || stage == .active }
    var isConsistentOwner: Bool {
        table.isValid && promised == epoch && table.watermark.epoch == epoch
            && max(committed, ownDurable) <= table.watermark.count
    }
    /// Whether `OwnerCore` was told to serve the shard and has not been told to stop.
    var isServed: Bool { stage == .active || renewal != nil }
    /// Whether this owner may report the shard as active, upon which the coordinator clears `entry.former`. After an
    /// accepted loss, that waits until the expiry of the surviving event records is committed.
    var mayBeConfirmed: Bool { !entry.isAfterLoss || isAdopted && committed == table.watermark.count }
    /// The shard's number and current epoch, as used in reports to the coordinator.
    var placed: Progress.ShardEpoch { Progress.ShardEpoch(shard: number, epoch: epoch) }

    /// Whether this node owns the shard in `epoch` and has made that epoch's first change, and so assigns the versions
    /// in it.
    func isOpen(in epoch: UInt64) -> Bool { isOpen && self.epoch == epoch }

    /// Whether `peer` may act as the shard's owner in `epoch`. It may not if the placement gave that epoch to another
    /// node: a forged watermark would make this replica refuse the real owner's changes.
    func mayBeLed(by peer: ShardPeer, in epoch: UInt64) -> Bool { entry.epoch != epoch || owner == peer.node }

    /// Whether this replica is incomplete because it was sent rows of an unknown kind.
    var lacksUnknownRows: Bool { unknownRows?.epoch == max(promised, epoch) }

    /// Whether this release knows the kinds of all these rows; records their sender if not. A table that skipped such
    /// rows would still count as complete, and would erase them everywhere once this node owned the shard.
    func checkKinds(of rows: [ShardRow], from peer: ShardPeer) -> Bool {
        if rows.allSatisfy({ StoredKind(inShardTable: $0.content.kind) != nil }) { return true }
        unknownRows = (peer, promised)
        return false
    }

    func member(_ peer: ShardPeer) -> ShardMember? { members.first { $0.peer === peer } }

    /// Queues a `PromiseRequest` for every member that must report how far its replica has got.
    func askMembers() {
        for member in members where member.state == .unknown {
            member.peer.toAsk.append(number)
            member.peer.mayBeUnknown = true
        }
    }

    /// Raises `committed` to the last change that is durable on `replicasNeeded` replicas.
    func advanceCommitted(replicasNeeded: Int) {
        committed = max(committed, members.durable(on: replicasNeeded, own: ownDurable))
    }

    /// Sets `stage`, and clears the replication state that only an owner keeps.
    func stepDown(to stage: ShardStage?) {
        self.stage = stage
        members = []
        ownDurable = 0
        committed = 0
        uncommitted = UncommittedChanges()
        source = nil
        acceptsLoss = false
        isAdopted = false
        isGivenUp = false
        tombstonesSince = nil
    }
}
