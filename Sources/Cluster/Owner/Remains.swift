import Delivery

/// Rows of a forgotten name, or of an earlier instance of a name, that are still to be deleted.
struct Remains: Sendable {
    /// `Key.nameBytes`.
    var name: [UInt8]
    var shard: UInt16
    /// The slot that holds the tokens; nil if there are none to delete.
    var slot: Int?
    /// If the name still exists: the instance whose tokens are deleted, and the name's first ticket. Nil if the name
    /// was forgotten and all tokens of the slot are deleted.
    var instance: (number: UInt32, ticket: UInt64)?
    var quarantined: [Destination] = []
    var starts: [DeviceStart] = []
    /// The reply to send once all rows are deleted.
    var answer: (origin: UInt64, reply: Reply)?

    init(name: [UInt8], shard: UInt16, slot: Int? = nil) {
        self.name = name
        self.shard = shard
        self.slot = slot
    }
}

/// Deletes a name's tokens and starts in pieces. Every replica repeats each deletion, so deleting a hundred thousand
/// rows in one turn would cost every node its lease.
extension OwnerCore {
    /// Most rows deleted immediately in one turn, a few milliseconds' work. Larger deletions are done in pieces.
    static let deletionsPerTurn = 1_000
    /// Rows of a piece, and the pause after it in milliseconds.
    private static let deletionsPerPiece = 500
    private static let deletionPause: Int64 = 20

    /// When the next piece is due, in milliseconds since boot.
    var remainsDeadline: Int64? { remains.isEmpty && openRemains == nil || storeIsFailing ? nil : remainsAt }

    /// Deletes the rows now, if they are few, or in turns to come.
    mutating func scheduleDeletion(_ rest: Remains, into effects: inout [CoreEffect]) {
        let count = rest.starts.count + rest.quarantined.count + tokenCount(rest)
        guard count <= deletionsLeft else { return remains.append(rest) }
        deletionsLeft -= count
        var rest = rest
        var left = Int.max
        delete(&rest, &left, into: &effects)
    }

    private func tokenCount(_ rest: Remains) -> Int {
        guard let slot = rest.slot else { return 0 }
        guard let instance = rest.instance else { return slots[slot].followers.totalTokenCount }
        return slots[slot].followers.tokenCount(of: instance.number)
    }

    /// Deletes the next piece when it is due.
    mutating func deleteRemains(now: Moment, into effects: inout [CoreEffect]) {
        deletionsLeft = Self.deletionsPerTurn
        guard let due = remainsDeadline, due <= now.bootMilliseconds else { return }
        remainsAt = now.bootMilliseconds + Self.deletionPause
        var left = Self.deletionsPerPiece
        while left > 0, var rest = openRemains ?? remains.removeFirst() {
            // Keep `rest` the only reference, so that changing its arrays does not copy them.
            openRemains = nil
            if !delete(&rest, &left, into: &effects) { openRemains = rest }
        }
    }

    /// Deletes up to `left` rows. Returns whether that was all.
    @discardableResult private mutating func delete(
        _ rest: inout Remains, _ left: inout Int, into effects: inout [CoreEffect]
    ) -> Bool {
        let living = slot(ofName: rest.name, in: rest.shard)
        while left > 0, let start = rest.starts.popLast() {
            left -= 1
            // The name has begun again, and the row is that of its new start.
            if let living, starts[living]?.place(of: start.name) != nil { continue }
            write(rest.shard, .start, DeviceRows.startKey(rest.name, start.name), nil)
        }
        while left > 0, let destination = rest.quarantined.popLast() {
            left -= 1
            if quarantined[destination]?.slot == rest.slot { removeQuarantined(destination) }
        }
        while left > 0, let destination = lastToken(rest) {
            left -= 1
            removeToken(destination, into: &effects)
        }
        guard left > 0 else { return false }
        if let slot = rest.slot, rest.instance == nil { freeSlots.append(slot) }
        if let answer = rest.answer { answerAfterWrites(rest.shard, answer.origin, answer.reply, into: &effects) }
        return true
    }

    private func lastToken(_ rest: Remains) -> Destination? {
        guard let slot = rest.slot else { return nil }
        guard let instance = rest.instance else { return slots[slot].followers.groups.last?.destinations.last }
        guard slots[slot].holdsName(firstTicket: instance.ticket) else { return nil }
        return slots[slot].followers.tokens(of: instance.number).last
    }

    /// Whether rows of a shard are still to be deleted.
    func hasRemains(of shard: UInt16) -> Bool {
        openRemains?.shard == shard || !remains.isEmpty && remains.all.contains { $0.shard == shard }
    }

    /// Abandons pending deletions in relinquished shards. The next owner deletes the leftover starts, and the leftover
    /// tokens age out.
    mutating func letGoOfRemains(into effects: inout [CoreEffect]) {
        guard openRemains != nil || !remains.isEmpty else { return }
        let all = [openRemains].compactMap { $0 } + remains.all
        (openRemains, remains) = (nil, FIFO())
        for rest in all {
            guard !owns(rest.shard) else {
                remains.append(rest)
                continue
            }
            if let answer = rest.answer { refuseMoved(answer.origin, into: &effects) }
            guard let slot = rest.slot, rest.instance == nil else { continue }
            letGoOfTokens(slot)
            for destination in rest.quarantined where quarantined[destination]?.slot == slot {
                letGo(ofQuarantined: destination)
            }
            slots[slot].followers.groups = []
            freeSlots.append(slot)
        }
    }
}
