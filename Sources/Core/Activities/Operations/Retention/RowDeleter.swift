import CarillonCards
import CarillonEvents
package import CarillonPrimitives
import CarillonRows

/// Deletes the tokens and starts of forgotten keys and instances, at the pace that `Deletions` sets.
package final class RowDeleter {
    private var deletions = Deletions()

    private let context: OwnerContext
    private let tokens: UpdateTokens
    private let settler: Settler
    private let cards: CardLayer

    init(context: OwnerContext, tokens: UpdateTokens, settler: Settler, cards: CardLayer) {
        self.context = context
        self.tokens = tokens
        self.settler = settler
        self.cards = cards
    }

    private var now: Moment { context.now }

    /// When `deleteDue` next has rows to delete; nil if it has none, or the disk is failing.
    package var deletionDeadline: BootTime? { context.buffer.storeIsFailing ? nil : deletions.nextDeadline }

    package func isDeleting(in shard: UInt16) -> Bool { deletions.hasAny(of: shard) }

    /// Deletes the rows now, if they are few, or in turns to come.
    package func scheduleDeletion(_ rest: PendingDeletion) {
        guard deletions.allowsAtOnce(rest.count) else {
            return deletions.append(rest)
        }
        var rest = rest
        var left = Int.max
        if !delete(&rest, &left) { deletions.append(rest) }
    }

    /// Deletes the next batch of queued rows, if the pause after the last batch is over. Call it once in each turn.
    package func deleteDue() {
        deletions.endTurn()
        guard let due = deletionDeadline, due <= now.boot else { return }
        var left = deletions.beginPiece(now: now.boot)
        while left > 0, var rest = deletions.takeFirst() {
            if !delete(&rest, &left) { deletions.putBack(rest) }
        }
    }

    /// Deletes up to `left` rows, and subtracts them from it. Returns true if the deletion is complete.
    private func delete(_ rest: inout PendingDeletion, _ left: inout Int) -> Bool {
        if var rows = rest.cards.take() {
            cards.delete(&rows, atMost: &left)
            rest.cards = rows
        }
        while left > 0, let destination = rest.quarantined.popLast() {
            left -= 1
            if tokens.quarantine[destination]?.keyState == rest.keyState { tokens.removeQuarantined(destination) }
        }
        while left > 0, let destination = rest.lastToken {
            left -= 1
            settler.removeToken(destination)
        }
        guard left > 0 else { return false }
        if let response = rest.response {
            context.buffer.respondAfterWrites(rest.shard, response.origin, response.reply)
        }
        return true
    }

    /// Abandons pending deletions in relinquished shards. The next owner deletes the leftover starts, and the leftover
    /// tokens age out.
    package func abandonMoved() {
        for rest in deletions.takeAll() {
            guard !context.shards.owns(rest.shard) else {
                deletions.append(rest)
                continue
            }
            if let rows = rest.cards { cards.abandon(rows) }
            if let response = rest.response { context.outbox.refuseMoved(response.origin) }
            guard let keyState = rest.keyState, case .all = rest.tokens else { continue }
            tokens.unload(forgotten: keyState, quarantined: rest.quarantined)
        }
    }
}
