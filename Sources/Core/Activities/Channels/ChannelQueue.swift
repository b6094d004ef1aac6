import Wire

/// An app's names whose channels are to be created or deleted. Producers are served round-robin, so that one that asks
/// for thousands of channels does not hold up the others.
struct ChannelQueue: Hashable {
    /// The queue of each producer, by producer name. Empty queues are removed.
    private var waiting: [[UInt8]: [Key]] = [:]
    /// The producers in the order in which they are served.
    private var turns: [[UInt8]] = []

    private(set) var count = 0
    var isEmpty: Bool { count == 0 }

    /// Appends a name to its producer's queue. With `isNext`, both the name and its producer go to the front.
    mutating func add(_ key: Key, of producer: [UInt8], isNext: Bool = false) {
        count += 1
        let isNew = waiting[producer] == nil
        if isNext {
            if !isNew { turns.removeAll { $0 == producer } }
            waiting[producer, default: []].insert(key, at: 0)
            turns.insert(producer, at: 0)
        } else {
            waiting[producer, default: []].append(key)
            if isNew { turns.append(producer) }
        }
    }

    /// Takes the next name of the first producer that `mayHave` accepts, and moves that producer to the back.
    mutating func next(where mayHave: ([UInt8]) -> Bool) -> Key? {
        guard let turn = turns.firstIndex(where: mayHave) else { return nil }
        let producer = turns.remove(at: turn)
        guard let key = waiting[producer]?.removeFirst() else { return nil }
        count -= 1
        if waiting[producer]?.isEmpty == true { waiting[producer] = nil } else { turns.append(producer) }
        return key
    }
}
