/// The settings without which a node cannot serve every key: which apps and producers it has, and where each app's
/// pushes go. Every frame carries the sender's `digest`, and two nodes exchange outlines only when those differ.
public struct SettingsOutline: Hashable, Sendable {
    /// A section, such as `app.ride`, or one of its settings, such as `app.ride.bundle_id`.
    struct Entry: Hashable, Sendable {
        var name: String = ""
        var valueHash: UInt64 = 0
    }

    private static let entriesMax: Int = 30_000
    private static let nameBytesMax: Int = 255

    /// Sorted by name.
    private var entries: [Entry]
    /// The names that a reload has added, changed or removed since the node started, sorted.
    private var reloaded: [Entry] = []

    /// - Parameter values: the values by name; empty for a section.
    package init(_ values: [String: String] = [:]) {
        entries = values.sorted { $0.key < $1.key }.prefix(Self.entriesMax).map {
            Entry(name: $0.key, valueHash: SipHash.hash(Array($0.value.utf8)[...], seed: (0, 0)))
        }
    }

    /// A hash of the names and values. It is never 0, which stands for a release that sends none.
    package var digest: UInt32 {
        let bytes: [UInt8] = Coder.encode { _ = $0.coded(entries, limit: Self.entriesMax, smallest: 9) }
        return max(1, UInt32(truncatingIfNeeded: SipHash.hash(bytes[...], seed: (0, 0))))
    }

    /// A hash of each value, by name.
    package var hashes: [String: UInt64] { Dictionary(entries.map { ($0.name, $0.valueHash) }) { first, _ in first } }

    /// The names that `other` has and this outline lacks, or has with another value.
    package func gaps(to other: SettingsOutline) -> Set<String> {
        entries == other.entries ? [] : Set(Set(other.entries).subtracting(entries).map(\.name))
    }

    /// Those of `gaps(to:)` that this outline's node has had since it started.
    package func gapsSinceStart(to other: SettingsOutline) -> Set<String> {
        gaps(to: other).subtracting(reloaded.map(\.name))
    }

    /// The outline of this node after a reload to `next`.
    package func reloading(_ next: SettingsOutline) -> SettingsOutline {
        let names: Set<String> = gaps(to: next).union(next.gaps(to: self)).union(reloaded.map(\.name))
        var result: SettingsOutline = next
        result.reloaded = names.sorted().prefix(Self.entriesMax).map { Entry(name: $0) }
        return result
    }
}

extension SettingsOutline: MeshCoded {
    static var blank: Self { Self() }

    mutating func code(_ coder: inout Coder) {
        coder.list(&entries, limit: Self.entriesMax, smallest: 9)
        coder.list(&reloaded, limit: Self.entriesMax, smallest: 9)
    }
}

extension SettingsOutline.Entry: MeshCoded {
    static var blank: Self { Self() }

    mutating func code(_ coder: inout Coder) {
        coder.text(&name, limit: SettingsOutline.nameBytesMax)
        coder.field(&valueHash)
    }
}
