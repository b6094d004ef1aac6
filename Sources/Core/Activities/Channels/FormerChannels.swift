package import CarillonActivityTypes
import LiveActivity
import Wire

/// The channels that a name had before its current one, oldest first. Devices may still subscribe to them.
///
/// They are stored in a separate row, under a key that no name can have.
package struct FormerChannels: Hashable, Sendable {
    package struct Channel: Hashable, Sendable {
        /// Apple's ID of the channel.
        package var id: [UInt8]
        /// Whether the channel existed at APNs at the last check, and so gets the name's events too.
        var isServed: Bool
        /// The channel's storage policy if that differs from the name's, as it may after a restore.
        var otherPolicy: StoragePolicy?
    }

    private static let layoutVersion: UInt8 = 1
    /// The layout version of a row in which a channel has `otherPolicy`.
    private static let policyVersion: UInt8 = 2
    /// The first byte of this row's key. It replaces the layout version with which the key of the name's own row
    /// begins.
    private static let mark: UInt8 = 255
    /// Most former channels per name. The oldest is never evicted, because most devices started with it.
    private static let countMax = 3

    package private(set) var channels: [Channel] = []

    package var served: [ChannelEntry.Former] {
        channels.filter(\.isServed).map { ChannelEntry.Former(id: $0.id, otherPolicy: $0.otherPolicy) }
    }

    /// Whether `add` would evict a channel.
    var isFull: Bool { channels.count == Self.countMax }

    func contains(_ id: [UInt8]) -> Bool { channels.contains { $0.id == id } }

    mutating func add(_ id: [UInt8], isServed: Bool) {
        remove(id)
        if isFull { channels.remove(at: 1) }
        channels.append(Channel(id: id, isServed: isServed))
    }

    mutating func remove(_ id: [UInt8]) { channels.removeAll { $0.id == id } }

    func otherPolicy(of id: [UInt8]) -> StoragePolicy? { channels.first { $0.id == id }?.otherPolicy }

    /// Records the policy that APNs reports for a channel of a name that has `usual`. Returns whether that is a change.
    mutating func learn(_ policy: StoragePolicy, of id: [UInt8], usual: StoragePolicy) -> Bool {
        let other: StoragePolicy? = policy == usual ? nil : policy
        guard let index = channels.firstIndex(where: { $0.id == id }), channels[index].otherPolicy != other else {
            return false
        }
        channels[index].otherPolicy = other
        return true
    }

    /// Keeps each channel's policy when that of the name changes.
    mutating func keepPolicies(from old: StoragePolicy, to new: StoragePolicy) {
        for channel in channels { _ = learn(channel.otherPolicy ?? old, of: channel.id, usual: new) }
    }

    /// Records whether APNs has the channel. Returns whether that is a change.
    mutating func update(_ id: [UInt8], isServed: Bool) -> Bool {
        guard let index = channels.firstIndex(where: { $0.id == id }), channels[index].isServed != isServed else {
            return false
        }
        channels[index].isServed = isServed
        return true
    }

    // MARK: Rows

    /// The key of the row that stores a name's former channels, given the key of the name's own row.
    package static func key(beside name: [UInt8]) -> [UInt8] { [mark] + name.dropFirst() }

    /// The key of the name's own row, given the key of its row of former channels; nil for any other key.
    package static func name(besideKey key: [UInt8]) -> [UInt8]? {
        key.first == mark ? [Key.layoutVersion] + key.dropFirst() : nil
    }

    /// The list encoded as the value of its row; nil if it is empty.
    var row: [UInt8]? {
        guard !channels.isEmpty else { return nil }
        var copy = self
        return Coder.encode { copy.code(&$0) }
    }

    init() {}

    /// Reads the stored form; nil when the bytes are malformed.
    package init?(row bytes: [UInt8]) {
        self.init()
        guard Coder.decode(bytes, { code(&$0) }) else { return nil }
    }

    private mutating func code(_ coder: inout Coder) {
        var version: UInt8 = lowestVersion
        coder.field(&version)
        let blank = Channel(id: [], isServed: false)
        coder.list(&channels, limit: Self.countMax, smallest: 3, prefix: .oneByte, blank: blank) { channel, coder in
            coder.bytes(&channel.id, limit: ChannelEntry.channelIDBytesMax)
            coder.require(!channel.id.isEmpty)
            coder.field(&channel.isServed)
            guard version == Self.policyVersion else { return }
            coder.optional(&channel.otherPolicy, blank: .none) { $1.choice(&$0) }
        }
        coder.require(version == lowestVersion)
    }

    private var lowestVersion: UInt8 {
        channels.contains { $0.otherPolicy != nil } ? Self.policyVersion : Self.layoutVersion
    }
}
