import CarillonPrimitives

/// The queues in which the lanes of one `LaneGroup` (a group that shares connections) wait to send. Each lane is stored
/// as its `Lane.slot`.
///
/// A large audience becomes ready all at once and takes seconds to serve, or far longer under a low budget. So each
/// `Rank` has two queues, one for large audiences and one for the rest. The queues take turns so that none starves. A
/// large audience gives most of its turns to a large audience of a higher rank, and plain updates give most of theirs
/// to starts.
struct ReadyLanes {
    /// The priority of what a lane has to send, highest first.
    enum Rank: UInt8 {
        /// An end or an important event.
        case urgent
        /// An Android start, before which its device gets no update. The core offers few at a time, so a large audience
        /// would start very slowly if each waited behind all plain updates.
        case start
        case plain
    }

    /// Selects the queue that a ready lane waits in, and the `Line` within that queue.
    struct Position {
        var isBulk: Bool = false
        var rank: Rank = .plain
        /// Whether the lane has already waited its turn, so that it goes ahead of the others in its queue. Each queue
        /// has its own line for such lanes, because most of a large audience may come back at once with a fresh
        /// timestamp.
        var isAgain: Bool = false

        fileprivate var queue: Int { 2 * Int(rank.rawValue) + (isBulk ? 1 : 0) }
        fileprivate var line: Int { 2 * queue + (isAgain ? 0 : 1) }
    }

    private struct Line {
        private var slots = FIFO<Int32>()
        /// Removal is lazy: this counts, for each slot, the entries in `slots` that `removeFirst` must skip.
        private var removed: [Int32: Int32] = [:]
        private(set) var count: Int = 0

        mutating func append(_ slot: Int32) {
            slots.append(slot)
            count += 1
        }

        mutating func remove(_ slot: Int32) {
            removed[slot, default: 0] += 1
            count -= 1
            if count == 0 { self = Line() }
        }

        mutating func removeFirst() -> Int32? {
            while let slot = slots.removeFirst() {
                guard !removed.isEmpty, let skips = removed[slot] else {
                    count -= 1
                    return slot
                }
                removed[slot] = skips > 1 ? skips - 1 : nil
            }
            return nil
        }
    }

    private static let queues: Int = 6
    private static let urgentBulk: Int = Position(isBulk: true, rank: .urgent).queue
    private static let startSmall: Int = Position(rank: .start).queue
    private static let startBulk: Int = Position(isBulk: true, rank: .start).queue
    private static let plainSmall: Int = Position().queue
    private static let plainBulk: Int = Position(isBulk: true).queue
    /// How many consecutive turns a queue gives to a queue of a higher rank before it uses a turn itself.
    private static let yieldsMax: Int = 15

    /// The waiting lanes, indexed by `Position.line`. Each queue has a line for `isAgain` lanes and one for the others.
    private var lines: [Line] = Array(repeating: Line(), count: 2 * queues)
    private var nextQueue: Int = 0
    /// How many consecutive turns each queue has given away.
    private var yields: [Int] = Array(repeating: 0, count: queues)
    private(set) var count: Int = 0

    /// How many ready lanes have an item that is not for a large audience.
    var smallCount: Int { stride(from: 0, to: Self.queues, by: 2).reduce(0) { $0 + count(in: $1) } }

    func count(of rank: Rank) -> Int {
        count(in: Position(rank: rank).queue) + count(in: Position(isBulk: true, rank: rank).queue)
    }

    private func count(in queue: Int) -> Int { lines[2 * queue].count + lines[2 * queue + 1].count }

    mutating func append(_ slot: Int32, at position: Position) {
        lines[position.line].append(slot)
        count += 1
    }

    mutating func remove(_ slot: Int32, from position: Position) {
        lines[position.line].remove(slot)
        count -= 1
    }

    mutating func removeFirst() -> Int32? {
        guard count > 0 else { return nil }
        var queue: Int = nextQueue
        while count(in: queue) == 0 { queue = (queue + 1) % Self.queues }
        nextQueue = (queue + 1) % Self.queues
        if let higher = queueAbove(queue), yields[queue] < Self.yieldsMax {
            yields[queue] += 1
            queue = higher
        } else {
            yields[queue] = 0
        }
        count -= 1
        return lines[2 * queue + (lines[2 * queue].count > 0 ? 0 : 1)].removeFirst()
    }

    /// The non-empty queue to which this one gives most of its turns, if any. Plain updates yield to starts whatever
    /// the size of either audience, because a large audience starts, and then catches up, a few devices at a time.
    private func queueAbove(_ queue: Int) -> Int? {
        let higher: ClosedRange<Int>
        switch queue {
        case Self.startBulk: higher = Self.urgentBulk...Self.urgentBulk
        case Self.plainSmall: higher = Self.startSmall...Self.startBulk
        case Self.plainBulk: higher = Self.urgentBulk...Self.startBulk
        default: return nil
        }
        return higher.first { count(in: $0) > 0 }
    }
}
