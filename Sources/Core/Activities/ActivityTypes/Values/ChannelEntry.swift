package import CarillonPrimitives
package import LiveActivity
package import Wire

/// What the coordinator's `ChannelCatalog` knows about one channel name.
package struct ChannelEntry: Hashable, Sendable {
    /// The layout version of a row without `keptUntil`, `createdAt`, `marks` and `sender`. Later ones add them.
    static let layoutVersion: UInt8 = 3
    private static let datedVersion: UInt8 = layoutVersion + 2
    private static let markedVersion: UInt8 = layoutVersion + 3
    private static let senderVersion: UInt8 = layoutVersion + 4
    /// The longest channel ID that is accepted from APNs or from a stored row, in bytes.
    package static let channelIDBytesMax = ProducerProtocol.channelIDBytesMax
    /// Longest name of a producer, in bytes.
    static let producerBytesMax = 255

    /// A caller that waits for the channel to be created or deleted.
    package struct Waiter: Hashable, Sendable {
        package var origin: UInt64

        package init(origin: UInt64) {
            self.origin = origin
        }
    }

    /// A former channel of the name that still exists.
    package struct Former: Hashable, Sendable {
        /// Apple's ID.
        package let id: [UInt8]
        /// Its storage policy if that differs from the name's. APNs never changes the policy of a channel.
        package let otherPolicy: StoragePolicy?

        package init(id: [UInt8], otherPolicy: StoragePolicy? = nil) {
            self.id = id
            self.otherPolicy = otherPolicy
        }
    }

    /// The app's index in `OwnerSettings.apps`.
    package var app: UInt16
    /// Whether APNs stores the channel's last message for offline devices.
    package var policy: StoragePolicy
    package var state: ChannelState
    /// Apple's ID; nil until APNs has given one.
    package var channelID: [UInt8]?
    /// Incremented when pushes to the channel may have been lost, as after a replacement. Owners then send the newest
    /// event again.
    package var revision: UInt32 = 0
    /// How many times APNs has lost this name's channel, so that a new one was created.
    package var replacements: UInt32 = 0
    /// The certificate name of the producer that created the channel; empty without a certificate.
    package var producer: [UInt8] = []
    /// The earliest time at which the channel may be deleted for having ended. Each `create` request extends it,
    /// because the caller may still use the ID. 0 if the last `create` was not recorded, as when the app has no
    /// `delete_channels_after_ms`.
    package var keptUntil: WallTime = .zero
    /// When the name was created; 0 if that was before all nodes ran 0.6.
    package var createdAt: WallTime = .zero
    package var marks: ChannelMarks = []
    package var sender = ChannelSender()
    /// The name's former channels that still exist and also get its events. Stored in a separate row.
    package var alsoServed: [Former] = []
    /// Whether APNs may already have a channel for this name, because a create got no response. An app in
    /// `OwnerSettings.exclusiveApps` then looks for that channel before it creates another.
    package var mayExist = false
    /// While the name is being deleted: the ID of the lost or former channel to delete next at APNs, or nil if the
    /// current channel is next. It is not stored, so a new coordinator begins with the current channel again.
    package var formerToDelete: [UInt8]?
    /// While the name is being deleted: why. It is not stored.
    package var deletionCause: ChannelDeletionCause = .resumed
    /// Whether an automatic deletion is only queued, so that APNs cannot have carried it out. It is not stored.
    package var isDeletionRevocable: Bool = false
    package var waiters: [Waiter] = []
    /// How many checks in a row were made because APNs reported the channel missing. It sets their backoff.
    package var suspicions = 0
    /// How many times in quick succession the channel was replaced, which delays the next replacement. It is not
    /// stored, so only this coordinator knows it.
    package var vainReplacements = 0
    /// When the channel was last checked or replaced.
    package var polledAt = BootTime.distantPast
    /// When APNs' channel management API first reported the channel missing; nil if it has not.
    package var missedAt: BootTime?

    /// The entry encoded as the value of its row.
    package var row: [UInt8] {
        var copy = self
        return Coder.encode { copy.code(&$0) }
    }

    /// Decodes the value of an entry's row; nil if it is malformed. For a channel that was being created it sets
    /// `mayExist`, because that request may already have succeeded at APNs.
    package init?(row bytes: [UInt8], app: UInt16) {
        self.init(app: app, policy: .none, state: .intended)
        guard Coder.decode(bytes, { code(&$0) }) else { return nil }
        mayExist = state == .intended || state == .replacing
    }

    /// The lowest layout version that holds the entry.
    private var lowestVersion: UInt8 {
        guard sender == ChannelSender() else { return Self.senderVersion }
        guard marks.isEmpty else { return Self.markedVersion }
        return createdAt == .zero ? undatedVersion : Self.datedVersion
    }

    private mutating func code(_ coder: inout Coder) {
        var version: UInt8 = lowestVersion
        coder.field(&version)
        coder.require((Self.layoutVersion...Self.senderVersion).contains(version))
        coder.choice(&policy)
        coder.choice(&state)
        var id = channelID ?? []
        coder.bytes(&id, limit: Self.channelIDBytesMax)
        coder.require(!id.isEmpty || state == .intended || state == .failed)
        channelID = id.isEmpty ? nil : id
        coder.field(&revision)
        coder.field(&replacements)
        coder.bytes(&producer, limit: Self.producerBytesMax)
        guard version >= Self.datedVersion else { return codeUndatedTail(&coder, version: version) }
        coder.field(&keptUntil.milliseconds)
        coder.field(&createdAt.milliseconds)
        guard version >= Self.markedVersion else { return coder.require(keptUntil >= .zero && createdAt > .zero) }
        var bits: UInt8 = marks.rawValue
        coder.field(&bits)
        marks = ChannelMarks(rawValue: bits)
        if version >= Self.senderVersion { sender.code(&coder) }
        coder.require(keptUntil >= .zero && createdAt >= .zero && marks.isSubset(of: [.permanent, .adopted]))
        coder.require(version == lowestVersion)
    }

    package init(app: UInt16, policy: StoragePolicy, state: ChannelState) {
        self.app = app
        self.policy = policy
        self.state = state
    }

    /// Whether events for the name are accepted. During a replacement the newest event waits for the new channel.
    package var takesEvents: Bool { state == .live || state == .replacing }

    /// Apple's IDs of the current channel and of those in `alsoServed`.
    package var servedIDs: [[UInt8]] { (channelID.map { [$0] } ?? []) + alsoServed.map(\.id) }

    package var isPermanent: Bool { marks.contains(.permanent) }

    /// The ID to delete next while the name is being deleted.
    package var channelToDelete: [UInt8] { formerToDelete ?? channelID ?? [] }

    /// The entry as callers see it.
    package func summary(of key: Key) -> ChannelSummary {
        ChannelSummary(
            name: key.name, channelID: state == .replacing ? nil : channelID, policy: policy, state: state,
            replacements: alsoServed.isEmpty ? replacements : 0, marks: marks)
    }
}
