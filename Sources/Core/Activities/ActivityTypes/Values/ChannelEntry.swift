package import LiveActivity
package import Wire

/// One channel of the catalogue.
package struct ChannelEntry: Hashable, Sendable {
    /// Version of the stored form. A row with `keptUntil` has the next one.
    static let layoutVersion: UInt8 = 3
    /// Longest channel ID that is taken from APNs or disk, in bytes.
    package static let channelIDBytesMax = ProducerProtocol.channelIDBytesMax
    /// Longest name of a producer, in bytes.
    static let producerBytesMax = 255

    /// A caller that waits for the channel.
    package struct Waiter: Hashable, Sendable {
        package var origin: UInt64

        package init(origin: UInt64) {
            self.origin = origin
        }
    }

    /// Index of the app.
    package var app: UInt16
    /// Whether APNs stores the channel's last message for offline devices.
    package var policy: StoragePolicy
    /// The channel's lifecycle state.
    package var state: ChannelState
    /// Apple's ID; nil until APNs has given one.
    package var channelID: [UInt8]?
    /// Incremented when APNs may have rejected the last push, which makes owners send the newest event again.
    package var revision: UInt32 = 0
    /// How often APNs had lost the channel and another was made for the name.
    package var replacements: UInt32 = 0
    /// The certificate name of the producer that created the channel; empty without a certificate.
    package var producer: [UInt8] = []
    /// The time until which the channel is not deleted for having ended, because `create` has returned its ID. It is in
    /// milliseconds since 1970, and 0 if the last `create` was not recorded, as while the app deletes no channels.
    package var keptUntil: Int64 = 0
    /// Apple's IDs of the name's former channels that still exist and also get its events. Stored in a separate row.
    package var alsoServed: [[UInt8]] = []
    /// Whether a create without a response may have succeeded. An exclusive app then looks for that channel before it
    /// creates another.
    package var mayExist = false
    /// The lost or former channel that is being deleted, after the name's current one. It is not stored, so the next
    /// coordinator begins with the current one again.
    package var formerToDelete: [UInt8]?
    package var waiters: [Waiter] = []
    /// How many checks in a row were made because APNs reported the channel missing. It sets their backoff.
    package var suspicions = 0
    /// How many replacements were made in quick succession. Not stored, so only this coordinator knows it.
    package var vainReplacements = 0
    /// When the channel was last checked or replaced, in milliseconds since boot.
    package var lookedAt = Int64.min
    /// Since when the management host has reported the channel missing, in milliseconds since boot; nil if it has not.
    package var missedAt: Int64?

    /// The stored form.
    package var row: [UInt8] {
        var copy = self
        return Coder.encode { copy.code(&$0) }
    }

    /// Reads the stored form; nil when the bytes are malformed. A pending create may already have succeeded at APNs.
    package init?(row bytes: [UInt8], app: UInt16) {
        self.init(app: app, policy: .none, state: .intended)
        guard Coder.decode(bytes, { code(&$0) }) else { return nil }
        mayExist = state == .intended || state == .replacing
    }

    private mutating func code(_ coder: inout Coder) {
        var version = keptUntil == 0 ? Self.layoutVersion : Self.layoutVersion + 1
        coder.field(&version)
        coder.require(version == Self.layoutVersion || version == Self.layoutVersion + 1)
        coder.choice(&policy)
        coder.choice(&state)
        var id = channelID ?? []
        coder.bytes(&id, limit: Self.channelIDBytesMax)
        coder.require(!id.isEmpty || state == .intended || state == .failed)
        channelID = id.isEmpty ? nil : id
        coder.field(&revision)
        coder.field(&replacements)
        coder.bytes(&producer, limit: Self.producerBytesMax)
        guard version > Self.layoutVersion else { return }
        coder.field(&keptUntil)
        coder.require(keptUntil > 0)
    }

    /// Makes an entry without ID.
    package init(app: UInt16, policy: StoragePolicy, state: ChannelState) {
        self.app = app
        self.policy = policy
        self.state = state
    }

    /// Whether events for the name are accepted. During a replacement the newest event waits for the new channel.
    package var takesEvents: Bool { state == .live || state == .replacing }

    /// The ID to delete next while the name is being deleted.
    package var channelToDelete: [UInt8] { formerToDelete ?? channelID ?? [] }

    /// The entry as callers see it.
    package func summary(of key: Key) -> ChannelSummary {
        ChannelSummary(
            name: key.name, channelID: state == .replacing ? nil : channelID, policy: policy, state: state,
            replacements: alsoServed.isEmpty ? replacements : 0)
    }
}
