/// Formats node names for status documents. A removed node gets the suffix ` (removed)`, because a new node may have
/// taken its name.
package enum NodeLabel {
    private static let mark = " (removed)"

    /// The label of a node that was removed.
    package static func removed(_ name: String) -> String { name + mark }

    /// Whether any of these labels is that of a node that has not been removed, and so may come back.
    package static func anyMayReturn(_ labels: [String]) -> Bool { labels.contains { !$0.hasSuffix(mark) } }
}
