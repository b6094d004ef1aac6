import CarillonPrimitives

extension Admission {
    /// Keys that are due and wait for their app's budget, in fair-queueing order (see `Turns`).
    struct Queue: Sendable {
        private var normal = SlotHeap<Int64>()
        private var urgent = SlotHeap<Int64>()
        var turns = Turns()

        var isEmpty: Bool { normal.isEmpty && urgent.isEmpty }
        var count: Int { normal.count + urgent.count }

        /// The slot of the key whose turn it is.
        var head: Int? {
            guard let first = urgent.first else { return normal.first.map { Int($0.slot) } }
            guard let other = normal.first else { return Int(first.slot) }
            return Int(first.isBefore(other) ? first.slot : other.slot)
        }

        /// The slot of the first urgent key, which may use the reserve to go ahead of its turn.
        var firstUrgent: Int? { urgent.first.map { Int($0.slot) } }

        /// Queues a key for its app's budget. A key that was queued earlier in this wait keeps its `turn` (its position
        /// in the fair queue), and any other gets its producer's next one.
        mutating func insert(_ slot: Int, _ entry: inout Entry, positions: inout [Int32]) {
            if isEmpty { turns.rest() }
            let turn = entry.turn ?? turns.assign(entry.payer, cost: entry.cost)
            entry.turn = turn
            entry.stage = .queued(urgent: entry.urgent)
            if entry.urgent {
                urgent.insert(slot, key: turn.number, order: entry.order, positions: &positions)
            } else {
                normal.insert(slot, key: turn.number, order: entry.order, positions: &positions)
            }
        }

        mutating func remove(_ slot: Int, urgent isUrgent: Bool, positions: inout [Int32]) {
            if isUrgent {
                urgent.remove(slot, positions: &positions)
            } else {
                normal.remove(slot, positions: &positions)
            }
        }
    }

    /// An app's budget, and the keys that wait for it.
    struct App: Sendable {
        private var bucket: ReservedBucket
        var queue = Queue()

        init(_ budget: Budget, reservePermille: Int, at bootMilliseconds: BootTime) {
            bucket = ReservedBucket(budget, reservePermille: reservePermille, at: bootMilliseconds)
        }

        var isIdle: Bool { queue.isEmpty }

        mutating func refill(bootMilliseconds: BootTime) { bucket.refill(bootMilliseconds: bootMilliseconds) }

        /// Chooses the key that may be released now and debits its cost; nil if the budget allows none. `isOutOfTurn`
        /// means that the reserve paid for an urgent key. The caller removes the key from the queue.
        mutating func debitNext(_ entries: [Entry]) -> (slot: Int, isOutOfTurn: Bool)? {
            if let head = queue.head, bucket.sharedHolds(entries[head].cost) {
                bucket.takeShared(entries[head].cost)
                queue.turns.reached(entries[head].turn)
                return (head, false)
            }
            guard let urgent = queue.firstUrgent, bucket.reserveHolds(entries[urgent].cost) else { return nil }
            bucket.takeReserve(entries[urgent].cost)
            queue.turns.refund(entries[urgent].turn)
            return (urgent, true)
        }

        /// When the budget next allows a queued key's release; `.distantFuture` if none waits.
        func deadline(_ entries: [Entry]) -> BootTime {
            guard let head = queue.head else { return .distantFuture }
            let time = bucket.availableAt(entries[head].cost, urgent: false)
            // An urgent key that is not the head may pass it only with the reserve, whatever the shared part holds.
            return queue.firstUrgent.map { min(time, bucket.reserveAvailableAt(entries[$0].cost)) } ?? time
        }
    }
}
