import CoreTypes
import Delivery

/// Deletes the tokens and starts that a name leaves behind, at the pace that `Deletions` sets.
extension OwnerCore {
    /// When the next piece is due, in milliseconds since boot.
    var remainsDeadline: Int64? { storeIsFailing ? nil : deletions.nextDeadline }

    /// Deletes the rows now, if they are few, or in turns to come.
    func scheduleDeletion(_ rest: Remains) {
        starts.countUndeleted(rest.starts.count, of: rest.creator)
        guard deletions.allowsAtOnce(rest.starts.count + rest.quarantined.count + rest.tokenCount) else {
            return deletions.append(rest)
        }
        var rest = rest
        var left = Int.max
        delete(&rest, &left)
    }

    /// Deletes the next piece when it is due.
    func deleteRemains() {
        deletions.endTurn()
        guard let due = remainsDeadline, due <= now.bootMilliseconds else { return }
        var left = deletions.beginPiece(now: now.bootMilliseconds)
        while left > 0, var rest = deletions.takeFirst() {
            if !delete(&rest, &left) { deletions.putBack(rest) }
        }
    }

    /// Deletes up to `left` rows. Returns whether that was all.
    @discardableResult private func delete(_ rest: inout Remains, _ left: inout Int) -> Bool {
        let living = name(stored: rest.rowKey, in: rest.shard)
        while left > 0, let start = rest.starts.popLast() {
            left -= 1
            starts.countUndeleted(-1, of: rest.creator)
            // The name has begun again, and the row is that of its new start.
            if let living, starts[living]?.place(of: start.name) != nil { continue }
            write(rest.shard, .start, DeviceRows.startKey(rest.rowKey, start.name), nil)
        }
        while left > 0, let destination = rest.quarantined.popLast() {
            left -= 1
            if quarantine[destination]?.name == rest.name { removeQuarantined(destination) }
        }
        while left > 0, let destination = rest.lastToken {
            left -= 1
            removeToken(destination)
        }
        guard left > 0 else { return false }
        if let answer = rest.answer { answerAfterWrites(rest.shard, answer.origin, answer.reply) }
        return true
    }

    /// Abandons pending deletions in relinquished shards. The next owner deletes the leftover starts, and the leftover
    /// tokens age out.
    func letGoOfRemains() {
        for rest in deletions.takeAll() {
            guard !owns(rest.shard) else {
                deletions.append(rest)
                continue
            }
            starts.countUndeleted(-rest.starts.count, of: rest.creator)
            if let answer = rest.answer { refuseMoved(answer.origin) }
            guard let name = rest.name, case .all = rest.tokens else { continue }
            tokens.letGo(of: name)
            for destination in rest.quarantined where quarantine[destination]?.name === name {
                quarantine.remove(destination)
            }
        }
    }
}
