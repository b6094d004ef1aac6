/// The control messages about leases, shard ownership, data directories, channels and tokens. Most go to or come from
/// the coordinator.
public enum CoordinationMessage: Hashable, Sendable {
    /// The cluster's bootstrap configuration, in response to a join from a node that belongs to no cluster yet.
    case bootstrapConfig(BootstrapConfiguration)
    /// Asks to renew the sender's lease; the response echoes `request`. The member describes itself so that the
    /// coordinator can enrol it. `wallMilliseconds` is the member's wall clock. `isProven` says whether the member has
    /// been granted a lease since it started and since that clock last jumped or was refused.
    case leaseRequest(
        request: UInt64, Member, wallMilliseconds: Int64, isProven: Bool, demand: BudgetDemand = BudgetDemand())
    /// Grants a lease for `milliseconds` from when the request was sent. It is valid once the member has applied the
    /// log up to `index`, which covers earlier decisions about its shards. `term` is the coordinator's.
    case lease(request: UInt64, term: UInt64, milliseconds: UInt32, index: UInt64, shares: [BudgetShare] = [])
    /// Refuses a lease, with the reason.
    case leaseRefused(request: UInt64, term: UInt64, LeaseRefusal)
    /// The sender is not the coordinator, and names the node that it believes is.
    case notCoordinator(request: UInt64, coordinator: NodeID)
    /// To the coordinator: which shards the sender serves, which of their replicas are in sync, and which shards it has
    /// released for a handoff.
    case progress(Progress)
    /// The coordinator tells an owner to release these shards for another replica to own. It is repeated until the
    /// owner reports `released`. Entries whose epoch belongs to an earlier owner are ignored.
    ///
    /// With term 0, an owner tells a replica that it releases these shards with every push answered.
    case handoff(term: UInt64, [Progress.ShardEpoch])
    /// The coordinator tells an owner that waits for missing replicas that an operator has accepted their loss. The
    /// owner then serves these shards with the data that it could read. The message is repeated until it does. Entries
    /// whose epoch belongs to an earlier owner are ignored.
    case acceptLoss(term: UInt64, [Progress.ShardEpoch])
    /// To the coordinator: the sender was assigned these shards, but cannot serve them until it has read their
    /// replicas. A member that is copying the device registry names that shard. The message is repeated.
    case waiting([Progress.ShardEpoch])
    /// Tells the previous owner, if alive, that the sender now serves these shards, so that the previous owner can hand
    /// off more. The message is sent once; if it is lost, the previous owner continues after a short wait.
    case served([Progress.ShardEpoch])
    /// A node that starts with an existing data directory asks what the receiver's log records about that directory.
    case directoryAsked
    /// The response to `directoryAsked`. The `Incarnation` holds the newest generation and `Member.mark` that the
    /// sender's log records for the requester's data directory, or zeros. The `DirectoryStatus` is that of the
    /// sender's own directory.
    case directoryKnown(Incarnation, DirectoryStatus)
    /// To the coordinator: APNs says that the channel of this name (`Key.nameBytes`) does not exist.
    case channelLost(name: [UInt8])
    /// To the coordinator: this channel ended at least `delete_channels_after_ms` ago, and can be deleted at APNs. The
    /// message is repeated until the channel is gone.
    case channelOver(name: [UInt8])
    /// To the coordinator: create this channel unless it exists, and count it against the `channelsMax` channels that
    /// `producer` may have.
    /// The highest `rank` is created first.
    case channelWanted(name: [UInt8], storesMessage: Bool, producer: [UInt8], channelsMax: UInt32, rank: UInt32 = .max)
    /// To the coordinator: delete this channel if it exists.
    case channelUnwanted(name: [UInt8])
    /// To the coordinator: this is the channel's next sender, unless its sender has changed meanwhile.
    case channelSender(name: [UInt8], ChannelSender)
    /// To the owner of the device registry: APNs refused the device token `address`. `kind` is a raw
    /// `Destination.Kind`. `fault` is a raw `TokenFault`, or 0 if the token is dead.
    case tokenRefused(kind: UInt8, app: String, address: [UInt8], fault: UInt8)
    /// To the owner of the device registry: APNs accepted a push to the device token `address`, which was quarantined
    /// or registered long ago. The registry then keeps the token as valid.
    case tokenUsed(kind: UInt8, app: String, address: [UInt8])
    /// The sender's outline, for a peer whose digest differs. With `wantsReply`, the peer sends its own.
    indirect case outline(SettingsOutline, wantsReply: Bool)

    /// Longest token in bytes.
    public static let addressBytesMax = 1024
}

/// Whether a node's own data directory is known to be its newest, as the node reports in `directoryKnown`. Raw values
/// are on the wire: never renumber.
public enum DirectoryStatus: UInt8, Hashable, Sendable, CaseIterable {
    /// The directory is the newest one of this node that the cluster has seen.
    case confirmed = 1
    /// The node is still checking the directory with its peers.
    case unconfirmed = 2
    /// The node was started with `--restored`: an operator has declared that all nodes' directories come from backups.
    /// Restored nodes do not reject each other's directories as old.
    case restored = 3
    /// The responding node runs on a directory that the requester knows to be an old copy, so their histories differ.
    case diverged = 4
}

/// Why no lease is given. Raw values are on the wire: never renumber.
public enum LeaseRefusal: UInt8, Hashable, Sendable, CaseIterable {
    /// The node is not a member yet; it will be enrolled.
    case notEnrolled = 1
    /// The node's clock is more than 2 s from the median of the cluster's clocks.
    case clockOff = 2
    /// The node was removed.
    case removed = 3
    /// The coordinator cannot judge the node's clock yet, or is withholding its lease for now. The node asks again.
    case tooEarly = 4
}

/// What a node reports to the coordinator about its shards.
public struct Progress: Hashable, Sendable {
    /// Shards that the sender owns and serves, with the epoch.
    public var active: [ShardEpoch]
    /// For shards that the sender owns, the replicas and learners (nodes that are becoming replicas) that have caught
    /// up with it.
    public var synced: [ShardMember]
    /// Shards that the sender has stopped serving for a handoff, and for which it has nothing in flight any more.
    public var released: [ShardEpoch]

    /// Makes a report.
    public init(active: [ShardEpoch] = [], synced: [ShardMember] = [], released: [ShardEpoch] = []) {
        self.active = active
        self.synced = synced
        self.released = released
    }

    /// A shard with its epoch, the number that identifies one period of ownership.
    public struct ShardEpoch: Hashable, Sendable {
        /// 0…4095 for keys, or `Shard.registry` (4096), the extra shard that holds the device registry.
        public var shard: UInt16
        /// The shard's ownership epoch, which increases whenever the shard gets a new owner.
        public var epoch: UInt64

        /// Makes a pair.
        public init(shard: UInt16, epoch: UInt64) {
            self.shard = shard
            self.epoch = epoch
        }
    }

    /// A member that is in sync with a shard's owner.
    public struct ShardMember: Hashable, Sendable {
        /// The shard.
        public var shard: UInt16
        /// The shard's epoch, which increases whenever the shard gets a new owner.
        public var epoch: UInt64
        /// The member that is in sync.
        public var member: NodeID

        /// Makes a triple.
        public init(shard: UInt16, epoch: UInt64, member: NodeID) {
            self.shard = shard
            self.epoch = epoch
            self.member = member
        }
    }
}
