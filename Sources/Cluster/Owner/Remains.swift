import Delivery

/// Rows of a forgotten name, or of an earlier instance of a name, that are still to be deleted.
struct Remains {
    /// Which update tokens go.
    enum Tokens {
        case none
        case instance(UInt32)
        case all
    }

    /// `Key.nameBytes`.
    let rowKey: [UInt8]
    let shard: UInt16
    /// Nil if a take-over found only the starts.
    var name: Name?
    /// The producer that the starts count against until they are deleted.
    var creator: [UInt8] = []
    var tokens = Tokens.none
    var quarantined: [Destination] = []
    var starts: [DeviceStart] = []
    /// The reply to send once all rows are deleted.
    var answer: (origin: UInt64, reply: Reply)?

    var tokenCount: Int {
        switch tokens {
        case .none: 0
        case .instance(let instance): name?.followers.tokenCount(of: instance) ?? 0
        case .all: name?.followers.tokenCount ?? 0
        }
    }

    var lastToken: Destination? {
        switch tokens {
        case .none: nil
        // Once the name is forgotten or has moved away, its tokens are no longer for this deletion to remove.
        case .instance(let instance): name?.isUsed == true ? name?.followers.of(instance).last?.destination : nil
        case .all: name?.followers.lastToken?.destination
        }
    }
}

extension Remains {
    init(of name: Name) { self.init(rowKey: name.rowKey, shard: name.shard, name: name, creator: name.creator) }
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
    func scheduleDeletion(_ rest: Remains) {
        startsByProducer.add(rest.creator, rest.starts.count)
        let count = rest.starts.count + rest.quarantined.count + rest.tokenCount
        guard count <= deletionsLeft else { return remains.append(rest) }
        deletionsLeft -= count
        var rest = rest
        var left = Int.max
        delete(&rest, &left)
    }

    /// Deletes the next piece when it is due.
    func deleteRemains() {
        deletionsLeft = Self.deletionsPerTurn
        guard let due = remainsDeadline, due <= now.bootMilliseconds else { return }
        remainsAt = now.bootMilliseconds + Self.deletionPause
        var left = Self.deletionsPerPiece
        while left > 0, var rest = openRemains ?? remains.removeFirst() {
            // Keep `rest` the only reference, so that changing its arrays does not copy them.
            openRemains = nil
            if !delete(&rest, &left) { openRemains = rest }
        }
    }

    /// Deletes up to `left` rows. Returns whether that was all.
    @discardableResult private func delete(
        _ rest: inout Remains, _ left: inout Int
    ) -> Bool {
        let living = name(stored: rest.rowKey, in: rest.shard)
        while left > 0, let start = rest.starts.popLast() {
            left -= 1
            startsByProducer.add(rest.creator, -1)
            // The name has begun again, and the row is that of its new start.
            if let living, starts[living]?.place(of: start.name) != nil { continue }
            write(rest.shard, .start, DeviceRows.startKey(rest.rowKey, start.name), nil)
        }
        while left > 0, let destination = rest.quarantined.popLast() {
            left -= 1
            if quarantined[destination]?.name == rest.name { removeQuarantined(destination) }
        }
        while left > 0, let destination = rest.lastToken {
            left -= 1
            removeToken(destination)
        }
        guard left > 0 else { return false }
        if let answer = rest.answer { answerAfterWrites(rest.shard, answer.origin, answer.reply) }
        return true
    }

    /// Whether rows of a shard are still to be deleted.
    func hasRemains(of shard: UInt16) -> Bool {
        openRemains?.shard == shard || !remains.isEmpty && remains.all.contains { $0.shard == shard }
    }

    /// Abandons pending deletions in relinquished shards. The next owner deletes the leftover starts, and the leftover
    /// tokens age out.
    func letGoOfRemains() {
        guard openRemains != nil || !remains.isEmpty else { return }
        let all = [openRemains].compactMap { $0 } + remains.all
        (openRemains, remains) = (nil, FIFO())
        for rest in all {
            guard !owns(rest.shard) else {
                remains.append(rest)
                continue
            }
            startsByProducer.add(rest.creator, -rest.starts.count)
            if let answer = rest.answer { refuseMoved(answer.origin) }
            guard let name = rest.name, case .all = rest.tokens else { continue }
            tokens.letGo(of: name)
            for destination in rest.quarantined where quarantined[destination]?.name === name {
                letGo(ofQuarantined: destination)
            }
        }
    }
}
