import Activities
import Coordination
import CoreTypes
import Delivery
import Replication
import Wire

/// The rows of the registry between its take-over and its adoption. Nothing writes to it in that time.
struct RegistryRows {
    var unread: [RowContent]
    /// Rows that `OwnerCore` could not use. The adoption reports them.
    var refused: [RowContent] = []
}

/// Gives `OwnerCore` the registry. It is one shard with the tokens of all devices, and reading a million in one turn
/// would cost each of its owners in turn the lease. So it is read over many turns, while starts go by the tokens that
/// were known before, and registrations are told to retry.
extension NodeCore {
    /// Gives `OwnerCore` the whole local copy of the registry to look up tokens in, at the start.
    func observeRegistry() {
        owner.observe(
            registry: rows(of: Shard.registry), isWhole: true)
    }

    /// The time before which the registry's changes have arrived here, in milliseconds since 1970. Its owner sends each
    /// change before acknowledging it, in one stream with its answers to probes, so the last answer dates the copy.
    func registryHeardUntil(now: Moment) -> Int64 {
        guard let shards, !shards.isActive(Shard.registry) else { return .max }
        let entry = state.placement[Shard.registry]
        // A new owner answers probes before it has brought the copies into its epoch.
        guard shards.watermark(Shard.registry).epoch >= entry.epoch,
            let heard = entry.owner.flatMap(messageAges.heardUntil)
        else { return .min }
        return now.wallMilliseconds - (now.bootMilliseconds - heard)
    }

    func beginReadingRegistry() {
        let rows = rows(of: Shard.registry)
        owner.beginReadingAhead(rowCount: rows.count)
        registryRows = RegistryRows(unread: rows)
        if !isReadingRegistry { activated.add(Shard.registry) }
    }

    func stopReadingRegistry() {
        registryRows = nil
        owner.beginReadingAhead(rowCount: 0)
        activated.remove(Shard.registry)
    }

    /// Whether more of its rows are unread than the adoption takes in its one turn. It is not served meanwhile.
    var isReadingRegistry: Bool { registryRows?.unread.count ?? 0 > settings.adoptedRowsPerTurn }

    /// Reads one turn's rows.
    func readRegistry() {
        guard isReadingRegistry, var rows = registryRows.take() else { return }
        rows.refused += owner.readAhead(registry: rows.unread.suffix(settings.adoptedRowsPerTurn))
        rows.unread.removeLast(settings.adoptedRowsPerTurn)
        registryRows = rows
        if !isReadingRegistry { activated.add(Shard.registry) }
    }

    /// The rows that are left for the adoption.
    func takeRegistryRows() -> [RowContent] { registryRows.take().map { $0.unread + $0.refused } ?? [] }
}
