import Wire

/// An app's names whose channels are to be created or deleted. Producers are served round-robin, so that one that asks
/// for thousands of channels does not hold up the others.
struct ChannelQueue: Hashable {
    /// The queue of each producer, by producer name. Empty queues are removed.
    private var waiting: [[UInt8]: [Key]] = [:]
    /// The ranks below `.max` of the queued names. Each queue is sorted by rank, the highest first.
    private var ranks: [Key: UInt32] = [:]
    /// The producers in the order in which they are served.
    private var turns: [[UInt8]] = []

    private(set) var count = 0
    var isEmpty: Bool { count == 0 }

    /// Queues a name behind those of its rank. With `isNext`, both the name and its producer go to the front.
    mutating func add(_ key: Key, of producer: [UInt8], rank: UInt32 = .max, isNext: Bool = false) {
        count += 1
        let isNew = waiting[producer] == nil
        if isNext {
            if !isNew { turns.removeAll { $0 == producer } }
            waiting[producer, default: []].insert(key, at: 0)
            turns.insert(producer, at: 0)
        } else {
            insert(key, of: producer, rank: rank)
            if isNew { turns.append(producer) }
        }
    }

    /// Moves a name, if it is queued, as when its scheduled start has become due.
    mutating func setRank(_ rank: UInt32, of key: Key, producer: [UInt8]) {
        guard rank != ranks[key] ?? .max, let index = waiting[producer]?.firstIndex(of: key) else { return }
        waiting[producer]?.remove(at: index)
        insert(key, of: producer, rank: rank)
    }

    private mutating func insert(_ key: Key, of producer: [UInt8], rank: UInt32) {
        var low: Int = 0
        var high: Int = waiting[producer]?.count ?? 0
        while low < high, let middle = waiting[producer]?[(low + high) / 2] {
            if ranks[middle] ?? .max < rank { high = (low + high) / 2 } else { low = (low + high) / 2 + 1 }
        }
        waiting[producer, default: []].insert(key, at: low)
        ranks[key] = rank == .max ? nil : rank
    }

    /// Takes the next name of the first producer that `mayHave` accepts, and moves that producer to the back.
    mutating func next(where mayHave: ([UInt8]) -> Bool) -> Key? {
        guard let turn = turns.firstIndex(where: mayHave) else { return nil }
        let producer = turns.remove(at: turn)
        guard let key = waiting[producer]?.removeFirst() else { return nil }
        count -= 1
        ranks[key] = nil
        if waiting[producer]?.isEmpty == true { waiting[producer] = nil } else { turns.append(producer) }
        return key
    }
}
