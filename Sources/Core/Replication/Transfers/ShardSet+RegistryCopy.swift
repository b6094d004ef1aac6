import CarillonCoreTypes
import Wire

/// Keeps shards away from a node that is copying a large device registry, because it could not start their cards.
extension ShardSet {
    /// How long a copy that has stalled still counts as running, in milliseconds.
    private static let stalledCopyMilliseconds: Int64 = 30_000

    /// The number of rows that have arrived; nil unless this node is copying the registry.
    package func registryRowsCopied(now: Int64) -> Int? { now < registryCopy.until ? registryCopy.rows : nil }

    func noteRegistryCopy(_ piece: RowsPiece, now: Int64) {
        registryCopy.rows = (piece.piece == 0 ? 0 : registryCopy.rows) + piece.rows.count
        guard !piece.isLast else { return }
        let isKnown: Bool = now < registryCopy.until
        guard isKnown || piece.piece >= settings.longTransferPieces && !isOnlyCatchingUp
        else { return }
        registryCopy.until = now + Self.stalledCopyMilliseconds
        if !isKnown { reportRegistryCopy(now: now) }
    }

    /// An owner whose registry is intact keeps its shards.
    private var isOnlyCatchingUp: Bool { isValid(Shard.registry) && led.contains { $0.entry.owner == me } }

    /// Coordinators of 0.6 ignore this report from any node but the registry's owner.
    func reportRegistryCopy(now: Int64) {
        let registry: HeldShard = shards[Int(Shard.registry)]
        if now < registryCopy.until, !registry.isLeading { effects.append(.waiting([registry.placed])) }
    }
}
