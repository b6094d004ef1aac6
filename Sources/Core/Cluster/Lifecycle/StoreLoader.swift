import CarillonConsensus
import CarillonCoreTypes
import CarillonPrimitives
import CarillonReplication
import Codes
import Wire

/// Decodes the stored rows at startup, and decides whether the node may start with them.
final class StoreLoader {
    private(set) var bootstrapConfig: BootstrapConfiguration?
    private(set) var log = StoredLog()
    /// One fault for each corrupt row that was skipped.
    private(set) var faults: [Fault] = []
    private var identity: NodeIdentity?
    private var shards = LoadedShards()
    /// Why the node must not start: a stored row has a format that this release cannot read. Nil if there is none.
    private var obstacle: Fault?

    /// Reads one stored row. Rows may come in any order.
    func restore(kind: UInt8, key: [UInt8], value: [UInt8]) {
        guard let known = StoredKind(rawValue: kind) else {
            obstacle = StoredLayout.unknown("kind \(kind)")
            return
        }
        let isRead = restore(known, key, value)
        obstacle = obstacle ?? StoredLayout.obstacle(known, key: key, value: value, isRead: isRead)
        if !isRead { faults.append(Fault(.rowUnreadable, "kind \(kind)")) }
    }

    /// The identity of the new run, or why the node must not start.
    func nextIdentity(randomBytes: [UInt8], now: Moment) -> Result<NodeIdentity, Fault> {
        if let obstacle { return .failure(obstacle) }
        if var identity {
            identity.startRun(wallMilliseconds: now.wall)
            return .success(identity)
        }
        guard let new = NodeIdentity(randomBytes: randomBytes[...], wallMilliseconds: now.wall) else {
            return .failure(Fault(.noRandomness, "too few random bytes"))
        }
        return .success(new)
    }

    /// Returns the loaded shards and drops this loader's reference to them, so that changing them copies nothing.
    func takeShards() -> LoadedShards {
        defer { shards = LoadedShards() }
        return shards
    }

    /// Decodes a row of a known kind, and returns whether it could be read.
    private func restore(_ kind: StoredKind, _ key: [UInt8], _ value: [UInt8]) -> Bool {
        switch kind {
        case .node:
            identity = NodeIdentity(row: value)
            return identity != nil
        case .charter:
            bootstrapConfig = try? BootstrapConfiguration.decode(value).get()
            return bootstrapConfig != nil
        case .consensus, .logEntry, .logSnapshot:
            return log.restore(kind: kind, key: key, value: value)
        default: return shards.restore(kind: kind, key: key, value: value)
        }
    }
}
