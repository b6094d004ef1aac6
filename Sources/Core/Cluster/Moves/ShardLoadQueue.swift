import CarillonActivityTypes
import CarillonCoordination
import CarillonCoreTypes
import CarillonOwner
import CarillonPrimitives
import CarillonReplication
import Wire

/// The rows of a shard that has too many update tokens to load in one turn, while `OwnerCore` reads them ahead.
struct AudienceRows {
    /// Rows of update tokens that `OwnerCore` has not seen yet.
    var unread: [RowContent]
    /// The remaining rows, which `OwnerCore` gets when it adopts the shard after all tokens are read.
    var rest: [RowContent]
}

/// Queues the shards that `OwnerCore` has yet to load, and reads the large ones ahead over many turns.
///
/// A shard can have a million tokens of one activity. Reading them in one turn would make the lease expire. Requests
/// for such a shard are told to retry meanwhile. The device registry is in every node's memory already, so only the
/// rows that `OwnerCore` lists as unconfirmed are read from the replica.
final class ShardLoadQueue {
    private let settings: NodeCoreSettings
    private let owner: OwnerCore
    private let shards: ShardSet
    private let log: ClusterLog

    /// Shards whose failover is done, and that `OwnerCore` has not adopted yet.
    private(set) var activated = ShardQueue()
    /// The device registry's rows that `OwnerCore` must still reread from the local replica before it serves the
    /// registry. Each element has only the row's kind and key, and no value.
    private var registryRows: [RowContent] = []
    private var audienceRows: [UInt16: AudienceRows] = [:]

    init(_ settings: NodeCoreSettings, _ owner: OwnerCore, _ shards: ShardSet, _ log: ClusterLog) {
        self.settings = settings
        self.owner = owner
        self.shards = shards
        self.log = log
    }

    /// Whether a shard that is too large to load in one turn still has rows to pass to `OwnerCore`.
    var isReading: Bool { isReadingRegistry || nextAudience != nil }

    func isReadingAudience(of shard: UInt16) -> Bool { !audienceRows.isEmpty && audienceRows[shard] != nil }

    /// Whether this node owns the shard but does not serve it yet, because it is loading its many rows over several
    /// turns.
    func isReadingAhead(_ shard: UInt16) -> Bool {
        shard == Shard.registry ? isReadingRegistry : isReadingAudience(of: shard)
    }

    func activate(_ shard: UInt16) {
        if shard == Shard.registry { beginReadingRegistry() } else { activated.add(shard) }
    }

    func deactivate(_ shard: UInt16) {
        if shard == Shard.registry { stopReadingRegistry() } else { stopReadingAudience(of: shard) }
    }

    /// Holds a request until `shards` are loaded, and has them loaded ahead of shards that no request waits for.
    func hold(_ request: OwnerInput, for shards: [UInt16]) { activated.hold(request, for: shards) }

    func nextStep() -> ShardQueue.Step? { activated.next() }

    /// The rows to give `OwnerCore` when it adopts a shard. If the shard has more update tokens than one turn may read,
    /// starts reading them ahead and returns nil.
    func takeRows(of shard: UInt16, now: Moment) -> [RowContent]? {
        guard shard != Shard.registry else { return registryCorrections() }
        if let read = audienceRows.removeValue(forKey: shard) { return read.rest }
        let rows = rows(of: shard)
        let token = StoredKind.token.rawValue
        guard rows.count(where: { $0.kind == token }) > settings.adoptedTokensPerTurn else { return rows }
        audienceRows[shard] = AudienceRows(
            unread: rows.filter { $0.kind == token }, rest: rows.filter { $0.kind != token })
        let entry = log.state.placement[shard]
        owner.loader.beginAdopting(
            Adoption(shard: shard, epoch: entry.epoch, replicaCount: entry.replicasNeeded, rows: []), now: now)
        return nil
    }

    private func rows(of shard: UInt16) -> [RowContent] { shards.rows(of: shard).map(\.content) }

    // MARK: Audiences

    /// Gives `OwnerCore` up to `adoptedTokensPerTurn` update tokens of one large shard. After its last tokens, the
    /// shard is queued for adoption.
    func readAudience() {
        guard let shard = nextAudience, var rows = audienceRows.removeValue(forKey: shard) else { return }
        let piece = min(settings.adoptedTokensPerTurn, rows.unread.count)
        rows.rest += owner.loader.readAhead(tokens: rows.unread.suffix(piece), of: shard)
        rows.unread.removeLast(piece)
        audienceRows[shard] = rows
        if rows.unread.isEmpty { activated.add(shard) }
    }

    /// The lowest-numbered shard with update tokens left to read ahead; nil if there is none.
    private var nextAudience: UInt16? {
        audienceRows.isEmpty ? nil : audienceRows.filter { !$1.unread.isEmpty }.keys.min()
    }

    private func stopReadingAudience(of shard: UInt16) {
        if audienceRows.removeValue(forKey: shard) != nil { activated.remove(shard) }
    }

    // MARK: The registry

    /// Gives `OwnerCore` the whole local replica of the device registry at startup, to look up tokens in. Rows of cards
    /// that contain the same tokens can then share the registry's storage for them.
    func observeRegistry() {
        owner.observe(
            registry: rows(of: Shard.registry), isWhole: true)
        shards.shareBytes(by: owner.sharing)
    }

    /// After this node stops owning the device registry, undoes the changes that `OwnerCore` made in memory but that
    /// never reached the local replica.
    func revertRegistry() { owner.observe(registry: registryCorrections()) }

    /// Gives `OwnerCore` the next `adoptedRowsPerTurn` of `registryRows`. Once the rest fit into one turn, the device
    /// registry is queued for adoption.
    func readRegistry() {
        guard isReadingRegistry else { return }
        owner.observe(registry: registryRows.suffix(settings.adoptedRowsPerTurn).map(registryRow))
        registryRows.removeLast(settings.adoptedRowsPerTurn)
        if !isReadingRegistry { activated.add(Shard.registry) }
    }

    private func beginReadingRegistry() {
        registryRows = owner.listUnconfirmedRegistryRows()
        if !isReadingRegistry { activated.add(Shard.registry) }
    }

    private func stopReadingRegistry() {
        registryRows = []
        activated.remove(Shard.registry)
    }

    /// Whether the device registry has more unread rows than one turn can adopt. It is not served meanwhile.
    private var isReadingRegistry: Bool { registryRows.count > settings.adoptedRowsPerTurn }

    /// The local replica's version of each device registry row that may differ in `OwnerCore`'s memory. A row that the
    /// replica lacks is returned as a tombstone.
    private func registryCorrections() -> [RowContent] { owner.listUnconfirmedRegistryRows().map(registryRow) }

    private func registryRow(_ tombstone: RowContent) -> RowContent {
        shards.row(Shard.registry, named: tombstone)?.content ?? tombstone
    }
}
