package import CarillonPrimitives

/// Counts the starts that expect an update token, by app and attributes type, since the node started. APNs accepts a
/// start even if the phone's token is dead, as after an iOS upgrade. The only sign is that no update token comes back.
package struct StartTally: Hashable, Sendable {
    /// The app and attributes type of a start.
    package struct Kind: Hashable, Sendable {
        /// The app's index in `OwnerSettings.apps`.
        package let app: UInt16
        /// The start's `aps.attributes-type`. Empty for new types once `kindsMax` are counted, and for starts that an
        /// earlier owner sent.
        package let attributesType: [UInt8]
    }

    /// The numbers of sent and overdue starts of one `Kind`.
    package struct Counts: Hashable, Sendable {
        /// Starts that were handed to APNs.
        package var sent: UInt64 = 0
        /// Starts after which no update token came in time.
        package var overdue: UInt64 = 0
    }

    private struct Entry: Hashable {
        var all = Counts()
        /// The number of the current hour, counted from boot. `now` holds that hour's counts, and `before` the previous
        /// hour's.
        var hour: Int64 = 0
        var now = Counts()
        var before = Counts()
    }

    /// Most kinds counted separately. The bound is needed because producers choose the types.
    private static let kindsMax = 256
    /// `silent` reports a kind only if it had at least this many starts in this hour and the previous one.
    private static let sentMin: UInt64 = 20

    private var entries: [Kind: Entry] = [:]

    init() {}

    /// The totals since the node started, sorted by app and attributes type.
    package var counts: [(kind: Kind, counts: Counts)] { sorted.map { ($0.key, $0.value.all) } }

    private var sorted: [(key: Kind, value: Entry)] {
        entries.sorted { left, right in
            guard left.key.app == right.key.app else { return left.key.app < right.key.app }
            return left.key.attributesType.lexicographicallyPrecedes(right.key.attributesType)
        }
    }

    package mutating func sent(_ count: Int, app: UInt16, _ attributesType: [UInt8], now: Moment) {
        guard count > 0 else { return }
        change(Kind(app: app, attributesType: attributesType), now) { $0.sent += UInt64(count) }
    }

    package mutating func overdue(app: UInt16, _ attributesType: [UInt8], now: Moment) {
        change(Kind(app: app, attributesType: attributesType), now) { $0.overdue += 1 }
    }

    private mutating func change(_ kind: Kind, _ now: Moment, _ body: (inout Counts) -> Void) {
        let isKnown = entries[kind] != nil || entries.count < Self.kindsMax
        let kind = isKnown ? kind : Kind(app: kind.app, attributesType: [])
        var entry = entries[kind] ?? Entry()
        Self.turn(&entry, now)
        body(&entry.all)
        body(&entry.now)
        entries[kind] = entry
    }

    private static func turn(_ entry: inout Entry, _ now: Moment) {
        let hour = now.boot.milliseconds / 3_600_000
        guard hour != entry.hour else { return }
        entry.before = hour == entry.hour + 1 ? entry.now : Counts()
        entry.hour = hour
        entry.now = Counts()
    }

    /// Kinds for which over a third of the starts in this hour and the previous one got no update token, with their
    /// counts.
    package func silent(now: Moment) -> [(kind: Kind, counts: Counts)] {
        sorted.compactMap { kind, entry in
            var entry = entry
            Self.turn(&entry, now)
            let recent = Counts(
                sent: entry.now.sent + entry.before.sent, overdue: entry.now.overdue + entry.before.overdue)
            return recent.sent >= Self.sentMin && recent.overdue * 3 > recent.sent ? (kind, recent) : nil
        }
    }
}
