internal import LiveActivity

/// An item that is stored once for all its offers, lanes and requests, of which there may be a million.
public final class SharedItem: Hashable, Sendable {
    /// What is sent.
    public let item: PushItem
    /// What is sent before an end whose alert `goesFirst`; nil if there is nothing to ring, or no such update fits.
    let alertUpdate: SharedItem?

    /// Stores the item.
    public init(_ item: PushItem) {
        self.item = item
        alertUpdate = item.endAlert == .goesFirst && !item.quiet ? Self.alertUpdate(before: item) : nil
    }

    private static func alertUpdate(before end: PushItem) -> SharedItem? {
        guard !FCMMessage.hasBlankAlert(end.payload, event: .end),
            let payload = TimelinePayload(updateFrom: end.payload)
        else { return nil }
        var update: PushItem = end
        update.event = .update
        update.endAlert = .isThisUpdate
        update.timestampSeconds -= 1
        update.payload = payload.bytes
        update.layout = payload.layout
        return SharedItem(update)
    }

    /// Compares the items.
    public static func == (left: SharedItem, right: SharedItem) -> Bool { left.item == right.item }

    /// Hashes the item.
    public func hash(into hasher: inout Hasher) { hasher.combine(item) }

    /// Whether the item is an end or is important. A start for a large audience is excluded, because it would hold up
    /// the important events of running activities.
    var isUrgent: Bool { item.event == .end || item.important && !(item.event == .start && item.isBulk) }

    var mayUseReserve: Bool { item.event != .update || item.important || item.layout.hasAlert && !item.quiet }
}
