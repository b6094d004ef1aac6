import Activities
import Coordination
import CoreTypes
import Delivery
import Wire

/// The rows of a shard with a large audience, between its take-over and its adoption.
struct AudienceRows {
    /// Rows of update tokens that `OwnerCore` has not seen yet.
    var unread: [RowContent]
    /// The rows that are left for the adoption.
    var rest: [RowContent]
}

/// Gives `OwnerCore` the update tokens of a shard over many turns. All tokens of an activity lie in one shard, and
/// reading a million in one turn would cost each of its owners in turn the lease. Requests for the shard are told to
/// retry meanwhile.
extension NodeCore {
    /// Whether the shard is active here, but not served until its rows have been read ahead.
    package func isReadingAhead(_ shard: UInt16) -> Bool {
        shard == Shard.registry ? isReadingRegistry : !audienceRows.isEmpty && audienceRows[shard] != nil
    }

    /// The shard whose tokens are read next.
    var nextAudience: UInt16? { audienceRows.isEmpty ? nil : audienceRows.filter { !$1.unread.isEmpty }.keys.min() }

    /// The rows to adopt a shard with; nil if it has too many tokens for one turn, whose reading then begins.
    func takeRows(of shard: UInt16, now: Moment) -> [RowContent]? {
        guard shard != Shard.registry else { return takeRegistryRows() }
        if let read = audienceRows.removeValue(forKey: shard) { return read.rest }
        let (rows, token) = (rows(of: shard), StoredKind.token.rawValue)
        guard rows.count(where: { $0.kind == token }) > settings.adoptedTokensPerTurn else { return rows }
        audienceRows[shard] = AudienceRows(
            unread: rows.filter { $0.kind == token }, rest: rows.filter { $0.kind != token })
        let entry = state.placement[shard]
        owner.beginAdopting(Adoption(shard: shard, epoch: entry.epoch, copies: entry.copiesNeeded, rows: []), now: now)
        return nil
    }

    /// Reads one turn's tokens.
    func readAudience() {
        guard let shard = nextAudience, var rows = audienceRows.removeValue(forKey: shard) else { return }
        let piece = min(settings.adoptedTokensPerTurn, rows.unread.count)
        rows.rest += owner.readAhead(tokens: rows.unread.suffix(piece), of: shard)
        rows.unread.removeLast(piece)
        audienceRows[shard] = rows
        if rows.unread.isEmpty { activated.add(shard) }
    }

    func stopReadingAudience(of shard: UInt16) {
        if audienceRows.removeValue(forKey: shard) != nil { activated.remove(shard) }
    }
}
