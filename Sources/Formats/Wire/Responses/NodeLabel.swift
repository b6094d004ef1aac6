/// How documents name a node. A removed one is marked, because a new node may have taken its name.
public enum NodeLabel {
    private static let mark = " (removed)"

    /// The label of a node that was removed.
    public static func removed(_ name: String) -> String { name + mark }

    /// Whether any of these nodes can still come back. A removed one cannot.
    public static func anyMayReturn(_ labels: [String]) -> Bool { labels.contains { !$0.hasSuffix(mark) } }
}
