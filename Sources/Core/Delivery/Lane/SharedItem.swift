internal import LiveActivity

/// An item that is stored once for all its offers, lanes and requests, of which there may be a million.
public final class SharedItem: Hashable, Sendable {
    /// What is sent.
    public let item: PushItem

    /// Stores the item.
    public init(_ item: PushItem) { self.item = item }

    /// Compares the items.
    public static func == (left: SharedItem, right: SharedItem) -> Bool { left.item == right.item }

    /// Hashes the item.
    public func hash(into hasher: inout Hasher) { hasher.combine(item) }

    /// Whether the item is an end or is important. A start for a large audience is excluded, because it would hold up
    /// the important events of running activities.
    var isUrgent: Bool { item.event == .end || item.important && !(item.event == .start && item.isBulk) }

    var mayUseReserve: Bool { item.event != .update || item.important || item.layout.hasAlert && !item.quiet }
}
