import CarillonConsensus
import CarillonCoordination
package import CarillonCoreTypes
import CarillonReplication
import Codes

/// One version number for the format of everything that a node stores.
///
/// Raise `number` when you change a row's format or the store's tables, or add a kind of row; `StoredLayoutTests` says
/// when. The store writes it into the file, and a program that knows only lower numbers refuses to start on that file.
/// The versions inside rows let nodes read each other's rows during an upgrade.
package enum StoredLayout {
    /// The layout number that this release writes until `number(at:)` asks for a higher one. Layout 6 added row kinds
    /// 12 to 14 and `ClusterCommand.upgrade`.
    package static let number = 6
    /// The highest layout that this release reads. When you raise `number`, make it exceed the last release's `newest`.
    package static var newest: Int { number(at: .newest) }
    /// The lowest layout that this release reads, written by early builds of 0.2. It must not exceed the layout that
    /// the previous release writes.
    package static let oldest = 4

    /// The layout number that a node stores once its cluster has reached `level`. An older release cannot follow that
    /// cluster, and the higher number lets its `node --check` say so, even while the database is in use.
    package static func number(at level: FeatureLevel) -> Int {
        switch level {
        case .release02, .release03, .release04: number
        case .release05: max(number, 7)
        case .release06: max(number, 8)
        case .release08: max(number, 9)
        case .release09: max(number, 10)
        case .release010: max(number, 11)
        case .release011: max(number, 12)
        }
    }

    /// Kinds of rows without which a node cannot start. They bear no checksum of their own: the store checks them.
    package static let vitalKinds = [StoredKind.node.rawValue, StoredKind.charter.rawValue]

    /// The fault that stops start-up when a row is intact but this program does not understand it, since continuing
    /// would delete or overwrite the row. Nil if the row is understood or is corrupt.
    ///
    /// `isRead` means that the row was decoded, except for the cluster state inside a snapshot of the coordinator's
    /// log.
    static func obstacle(_ kind: StoredKind, key: [UInt8], value: [UInt8], isRead: Bool) -> Fault? {
        guard !isRead else {
            guard kind == .logSnapshot, let snapshot = ConsensusRows.readSnapshot(key: key, value: value) else {
                return nil
            }
            return isUnderstood(state: snapshot.state) ? nil : unknown("kind \(kind)")
        }
        switch kind {
        // The store has already verified that these rows are intact.
        case .node, .charter: return unknown("kind \(kind)")
        default: return StoredShard.isWhole(value, key: key) ? unknown("kind \(kind)") : nil
        }
    }

    static func unknown(_ row: String) -> Fault {
        Fault(.storageNewer, "a stored row of \(row) has a format that this version cannot read")
    }

    /// Whether the encoded `ClusterState` begins with a feature level that this release knows.
    private static func isUnderstood(state: [UInt8]) -> Bool {
        state.first.map { FeatureLevel(rawValue: $0) != nil } ?? true
    }
}
