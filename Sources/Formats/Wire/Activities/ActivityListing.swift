import Codes

/// The command `activities`: selects a page of an app's activities.
package struct ActivityListing: Hashable, Sendable {
    /// A position in the activity list, which is ordered by shard and then by name. That order is the same on all
    /// nodes, so a cursor stays valid when shards move.
    package struct Cursor: Hashable, Comparable, Sendable {
        package static let end = Cursor(shard: Shard.count)

        package let shard: UInt16
        package let name: [UInt8]

        /// Creates the position of `name` in `shard`. A channel sorts just after the activity of the same name.
        package init(shard: UInt16, name: [UInt8] = [], isChannel: Bool = false) {
            self.shard = shard
            self.name = isChannel ? name + [0] : name
        }

        /// Parses a cursor's `text`: the shard number, a dot, and the name in hexadecimal. Nil if it is malformed.
        package init?(_ text: String) {
            let parts: [Substring] = text.split(separator: ".", omittingEmptySubsequences: false)
            guard parts.count == 2, let shard = UInt16(parts[0]), shard <= Shard.count else { return nil }
            guard let name = Hex.decode(parts[1]) else { return nil }
            self.shard = shard
            self.name = name
        }

        package var text: String { "\(shard)." + Hex.encode(name) }

        package static func < (left: Cursor, right: Cursor) -> Bool {
            left.shard == right.shard ? left.name.lexicographicallyPrecedes(right.name) : left.shard < right.shard
        }
    }

    /// The values of the `status` filter. It repeats the public `ActivityList.Status`, to which `lost` cannot be added
    /// without breaking clients' switches.
    package enum Status: String, CaseIterable, Sendable {
        case scheduled, live, ended
        /// A recovery or restore has dropped a scheduled event of the activity, and it has not been published again.
        case lost
        /// The app is paused, and the activity or channel has something to send. Its entry keeps its own status.
        case held
        /// The latest `put` or `end` was not carried out as stated. The entry keeps its own status.
        case notApplied = "not-applied"
    }

    /// Which keys are listed.
    package enum Scope: Hashable, Sendable {
        case activities
        /// The channels that have had an event. That leaves out automatic ones, whose events are their activity's.
        case channels
        /// The running or scheduled activities whose cards subscribe to the channel of this name. A split activity may
        /// be listed once for each of its parts.
        case onChannel(String)
    }

    /// The size of entries, in bytes, at which a page ends. It keeps the response within
    /// `ProducerProtocol.documentBytesMax`.
    package static let pageBytesMax: Int = 256 << 10

    private static let shareMin: Int = 200

    package var scope: Scope = .activities
    package var prefix: String
    /// Whether `prefix` is a whole name, which is then looked up and not searched for.
    package var isExact: Bool = false
    package var status: Status?
    /// If not empty, only activities whose latest instance was started for this topic.
    package var topic: String = ""
    /// The position at which the page begins.
    package var cursor: Cursor
    package var limit: Int
    /// In a request between nodes, a shard that only serves to route the request to its owner. That node responds with
    /// an `ActivityListPart` for all the shards that it owns. Nil in a client's request.
    package var partOf: UInt16?

    package init(prefix: String = "", status: Status? = nil, cursor: Cursor = Cursor(shard: 0), limit: Int = 100) {
        self.prefix = prefix
        self.status = status
        self.cursor = cursor
        self.limit = limit
    }

    /// How many entries to ask each of so many owners for. If one has more than that, the page ends early. A small page
    /// may come from a single shard, so it is not divided.
    package func share(ofOwners count: Int) -> Int { min(limit, max(Self.shareMin, limit * 5 / (4 * max(1, count)))) }

    init(_ header: inout HeaderReader) throws(WireFault) {
        prefix = try header.text("prefix", limit: Key.nameBytesMax)
        isExact = try header.flag("exact")
        status = try header.text("status").isEmpty ? nil : header.requireWord("status", Status.self)
        topic = try header.text("topic", limit: DeviceRequest.topicBytesMax)
        if try header.flag("channels") { scope = .channels }
        if case let channel = try header.text("on_channel", limit: Key.nameBytesMax), !channel.isEmpty {
            guard scope == .activities else { throw header.fault("on_channel", "not allowed with `channels`") }
            scope = .onChannel(channel)
        }
        let text: String = try header.text("cursor")
        guard let cursor = text.isEmpty ? Cursor(shard: 0) : Cursor(text), cursor < .end else {
            throw header.fault("cursor", "must be the `next` of the previous page")
        }
        self.cursor = cursor
        limit = Int(try header.integer("limit", in: 1...Int64(DeviceRequest.pageMax)) ?? 100)
        partOf = try header.integer("part_of", in: 0...Int64(Shard.count - 1)).map { UInt16($0) }
    }

    func write(_ header: inout HeaderWriter) {
        header.text("prefix", prefix)
        header.flag("exact", isExact)
        header.text("status", status?.rawValue ?? "")
        header.text("topic", topic)
        header.flag("channels", scope == .channels)
        if case .onChannel(let channel) = scope { header.string("on_channel", channel) }
        // An older node must refuse these filters, not list all activities.
        header.flag("strict", !topic.isEmpty || scope != .activities)
        header.string("cursor", cursor.text)
        header.integer("limit", Int64(limit))
        header.integer("part_of", partOf.map { Int64($0) })
    }
}
