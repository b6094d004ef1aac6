/// The slots of an outlet's lanes that have something to send.
///
/// A large audience becomes ready all at once and takes seconds to serve. Its lanes therefore queue apart, and the two
/// queues take turns so that neither starves.
struct ReadyLanes {
    private struct Queue {
        /// These lanes have waited their turn before, so they go ahead of `first`. Each queue has its own, because
        /// most of a large audience may come back at once with a fresh stamp.
        var again = FIFO<Int32>()
        var first = FIFO<Int32>()

        var count: Int { again.count + first.count }

        mutating func append(_ slot: Int32, again isAgain: Bool) {
            if isAgain { again.append(slot) } else { first.append(slot) }
        }

        mutating func removeFirst() -> Int32? { again.removeFirst() ?? first.removeFirst() }
    }

    private var small = Queue()
    private var bulk = Queue()
    private var wasBulk = true

    var count: Int { small.count + bulk.count }

    mutating func append(_ slot: Int32, isBulk: Bool, again: Bool) {
        if isBulk { bulk.append(slot, again: again) } else { small.append(slot, again: again) }
    }

    mutating func removeFirst() -> Int32? {
        wasBulk = bulk.count > 0 && (!wasBulk || small.count == 0)
        return wasBulk ? bulk.removeFirst() : small.removeFirst()
    }
}
