import Codes

/// The form of everything that a node stores, as one number.
///
/// Whoever changes the form of a row, or adds a kind of row, raises `number`: `StoredLayoutTests` says when. The store
/// writes it into the file, and a program that knows only lower ones does not start there. The versions inside of rows
/// are for programs that read each other's rows while a cluster is upgraded.
public enum StoredLayout {
    /// The layout that this program writes. It reads all lower ones.
    public static let number = 3

    /// Kinds of rows without which a node cannot start. They bear no checksum of their own: the store checks them.
    public static let vitalKinds = [StoredKind.node.rawValue, StoredKind.charter.rawValue]

    /// What keeps a start from a row that is whole and that this program does not understand; nil when it does, or when
    /// the disk has spoilt the row. A start that went on would delete the row or write over it.
    ///
    /// `isRead`: the row was read, apart from the cluster state in a snapshot of the coordinator's log.
    static func obstacle(_ kind: StoredKind, key: [UInt8], value: [UInt8], isRead: Bool) -> Fault? {
        guard !isRead else {
            guard kind == .logSnapshot, let snapshot = ConsensusRows.readSnapshot(key: key, value: value) else {
                return nil
            }
            return isUnderstood(state: snapshot.state) ? nil : unknown("kind \(kind)")
        }
        switch kind {
        // The store has found them whole.
        case .node, .charter: return unknown("kind \(kind)")
        default: return StoredShard.isWhole(value, key: key) ? unknown("kind \(kind)") : nil
        }
    }

    static func unknown(_ row: String) -> Fault {
        Fault(.storageNewer, "this program does not know the form of a row of \(row)")
    }

    /// Whether this program knows the form of a snapshot's state.
    private static func isUnderstood(state: [UInt8]) -> Bool {
        state.first.map { $0 == ClusterState.layoutVersion } ?? true
    }
}
