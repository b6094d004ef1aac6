package import CarillonPrimitives
package import Wire

/// The alerts of a key's run, oldest first. `RecentEvents` forgets an ID after 16 events, and a retry that came later
/// would ring again. They have a row of their own, because the record's row is written for every event.
package struct KnownAlerts: Equatable, Sendable {
    package static let layoutVersion: UInt8 = 1
    /// As long as a card can stay on the screen.
    private static let keptMilliseconds: Int64 = 12 * 3_600_000

    package private(set) var all: [RememberedEvent]

    package init(_ all: [RememberedEvent] = []) { self.all = all }

    /// Decodes the value of a row; nil if it is malformed.
    package init?(stored value: ArraySlice<UInt8>) {
        var alerts = KnownAlerts()
        guard Coder.decode(part: value, { alerts.code(&$0) }) else { return nil }
        self = alerts
    }

    package var stored: [UInt8] {
        var alerts: KnownAlerts = self
        return Coder.encode { alerts.code(&$0) }
    }

    /// Adds an alert, and drops those that are too old or too many.
    package mutating func add(_ alert: RememberedEvent, now: WallTime) {
        all = (all.filter { Self.isKept($0, now: now) } + [alert]).suffix(RememberedEvent.alertsMax)
    }

    /// The latest alert with this ID.
    package func find(id: [UInt8], now: WallTime) -> RememberedEvent? {
        let mark: UInt64 = EventID.mark(of: id)
        return all.last { $0.idHash == mark && Self.isKept($0, now: now) }
    }

    private static func isKept(_ alert: RememberedEvent, now: WallTime) -> Bool {
        now - WallTime(milliseconds: alert.dueAt) < keptMilliseconds
    }

    private mutating func code(_ coder: inout Coder) {
        coder.version(Self.layoutVersion)
        coder.list(
            &all, limit: RememberedEvent.alertsMax, smallest: RememberedEvent.storedBytes, prefix: .twoBytes,
            blank: RememberedEvent()
        ) { $0.codeInRow(&$1) }
    }
}
