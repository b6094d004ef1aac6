/// The kind of a stored row. The raw values are written to disk, so never renumber or reuse one.
@usableFromInline package enum StoredKind: UInt8, Sendable, CaseIterable {
    /// A key's newest event record, with hashes of the key's last 16 event IDs. Row key: `Key.nameBytes`.
    case record = 1
    /// A key's `protected` event record, which is kept beside the newest one. Row key: `Key.nameBytes`.
    case beside = 2
    /// The event up to which a key's alerts may have been sent to APNs. Row key: `Key.nameBytes`.
    case intent = 3
    /// Outcomes of a key's last events, stored apart from the record so that settling rewrites no payload.
    /// Row key: `Key.nameBytes`.
    case settlement = 4
    /// An update token that is registered for an activity. Row key: `TokenRow.key`.
    case token = 5
    /// A channel of the catalog. Row key: `Key.nameBytes`.
    case channel = 6
    /// Marks an update token that has not been sent the key's state since it registered. The row may instead hold an
    /// `UnalertedRow`, or the `RejectionRecord` of a quarantined token. Row key: `TokenRow.key`.
    case behind = 8
    /// A push-to-start or ordinary token of a device. Row key: `DeviceRows.tokenKey`.
    case deviceToken = 9
    /// The start of an activity on a device. Row key: `DeviceStartRows.startKey`.
    case start = 10
    /// The times of a device's most recent starts. Row key: `DeviceStartRows.timesKey`.
    case startTimes = 11
    /// A start request or a page of start records. Row key: `StartRowKey`.
    case startPlan = 12
    /// The channel that was created for an instance of an activity. Row key: the channel's `Key.nameBytes`.
    case activityChannel = 13
    /// The OS version, language and topics of a device. Row key: `RegistryKey`.
    case deviceProfile = 14
    /// A recent sign-out of a device or user. Row key: `RegistryKey`.
    case signOut = 15
    /// A recent erasure of a user. Row key: `RegistryKey`, with a hash in place of the user.
    case erasure = 16
    /// A split activity's layout, a part's progress, or a change that partitions lack. Row key: `SplitRowKey`.
    case split = 17
    /// A key's pending timeline entries, and what became of the earlier ones. Row key: `Key.nameBytes`.
    case timeline = 18
    /// The events that began a key's latest instances (`Openings`). Row key: `Key.nameBytes`.
    case openings = 19
    /// The `ChannelEntry.createdAt` of the channel that a key's events were published to. Row key: `Key.nameBytes`.
    case channelOrigin = 20
    /// What a key remembers of its runs, its last `put` and its alerts (`RunRecord`). Row key: `Key.nameBytes`.
    case runs = 21
    /// The IDs of the alerts of a key's run (`KnownAlerts`). Row key: `Key.nameBytes`.
    case alerts = 22

    // Rows of the node itself, not of a shard.

    /// This node's identity: `NodeIdentity`.
    case node = 32
    /// The cluster's `BootstrapConfiguration`: its identity, shard seed and first voters.
    case charter = 33
    /// This node's Raft term and vote (`HardState`).
    case consensus = 34
    /// An entry of the coordinator's log. Row key: its index, big-endian.
    case logEntry = 35
    /// The snapshot of the cluster state from which the log continues.
    case logSnapshot = 36
    /// The state of this node's replica of a shard: the highest epoch that it has accepted, the version up to which it
    /// is complete, and whether it is intact. Row key: the shard's number, big-endian.
    case shardState = 37

    /// Whether rows of this kind belong to a shard's table, and are therefore replicated.
    package var isInShardTable: Bool { rawValue < Self.node.rawValue }

    /// Whether rows of this kind belong to the device registry's shard.
    package var isOfRegistry: Bool {
        self == .deviceToken || self == .deviceProfile || self == .signOut || self == .erasure
    }

    /// The kind with this raw value; nil if there is none, or if its rows do not belong to a shard's table.
    package init?(inShardTable number: UInt8) {
        guard let kind = Self(rawValue: number), kind.isInShardTable else { return nil }
        self = kind
    }
}
