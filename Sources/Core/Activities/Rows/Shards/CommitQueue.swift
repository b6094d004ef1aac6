import CarillonActivityTypes
import CarillonPrimitives
import Wire

/// Holds effects until the rows of their shard are committed.
///
/// Each shard has its own queue, so one without quorum holds up no other. The queues are linked lists in one pool, so
/// holding an effect allocates nothing once the pool has grown.
///
/// Invariants:
/// - Batch numbers never decrease along a queue, so a commit releases a prefix of it, in the order of `hold`.
/// - `waiting` has exactly the shards whose queue is not empty, and `Queue.position` is each one's index in it.
/// - `count` is the total length of all queues, and `stuckCount` that of the stuck shards' queues.
struct CommitQueue: Sendable {
    /// For an effect that depends on two shards: the commit that it waits for after that of its first shard.
    struct Second: Sendable {
        var shard: UInt16
        var batch: UInt64
        /// The shard's `OwnedShardState.adoption` when the effect was held.
        var adoption: UInt64
    }

    private struct Item: Sendable {
        var batch: UInt64
        var next: Int32
        /// The held effect; nil while this slot of the pool is free.
        var effect: OwnerEffect?
        var second: Second?
    }

    private struct Queue: Sendable {
        var first: Int32 = -1
        var last: Int32 = -1
        var count = 0
        /// The shard's index in `waiting`; -1 while the queue is empty.
        var position = -1
        /// How many consecutive calls of `watch`, a second apart, have found effects waiting with no commit in between.
        var looks = 0

        var isStuck: Bool { looks == CommitQueue.pollsMax }
    }

    /// After this many checks without a commit, a shard counts as stuck. That takes five to six seconds, by which time
    /// the gateway has timed out its first request. Checks are counted instead of time, so that a pause of the process
    /// counts as one second at most.
    private static let pollsMax = 6
    private static let pollMilliseconds: Int64 = 1_000

    private var items: [Item] = []
    private var unused: Int32 = -1
    private var queues = [Queue](repeating: Queue(), count: Int(Shard.registry) + 1)
    /// Shards whose queue is not empty.
    private var waiting: [UInt16] = []
    /// How many effects are held, over all shards.
    private(set) var count = 0
    /// How many of the held effects wait for stuck shards (see `isStuck`).
    private(set) var stuckCount = 0
    /// When `watch` next checks for stuck shards.
    private var pollAt = BootTime.distantPast

    /// How many effects wait for a commit of the shard.
    func count(of shard: UInt16) -> Int { queues[Int(shard)].count }

    /// The effects that wait for one shard, in order.
    func effects(of shard: UInt16) -> [OwnerEffect] {
        sequence(first: queues[Int(shard)].first) { items[Int($0)].next }.prefix(count(of: shard))
            .compactMap { items[Int($0)].effect }
    }

    /// Whether effects have been waiting for the shard for about six seconds, without any commit.
    func isStuck(_ shard: UInt16) -> Bool { queues[Int(shard)].isStuck }

    /// Checks for stuck shards about once a second. It needs no timer, because a node's other parts cause enough turns.
    mutating func watch(now: BootTime) {
        guard now >= pollAt else { return }
        pollAt = now + Self.pollMilliseconds
        for shard in waiting where !isStuck(shard) {
            queues[Int(shard)].looks += 1
            if isStuck(shard) { stuckCount += count(of: shard) }
        }
    }

    private mutating func resetPolls(_ number: Int) {
        if queues[number].isStuck { stuckCount -= queues[number].count }
        queues[number].looks = 0
    }

    private mutating func changeCount(_ number: Int, by change: Int) {
        queues[number].count += change
        count += change
        if queues[number].isStuck { stuckCount += change }
        assert((0...count).contains(stuckCount), "the stuck effects are miscounted")
    }

    /// Holds an effect until the shard has committed `batch`. It never overtakes effects that are already held for the
    /// shard.
    mutating func hold(_ effect: consuming OwnerEffect, _ shard: UInt16, until batch: UInt64, second: Second? = nil) {
        let number = Int(shard)
        let last = queues[number].last
        let batch = last < 0 ? batch : max(batch, items[Int(last)].batch)
        let index = allocate(Item(batch: batch, next: -1, effect: effect, second: second))
        if last < 0 {
            queues[number].first = index
            queues[number].position = waiting.count
            waiting.append(shard)
        } else {
            items[Int(last)].next = index
        }
        queues[number].last = index
        changeCount(number, by: 1)
    }

    private mutating func allocate(_ item: consuming Item) -> Int32 {
        guard unused >= 0 else {
            items.append(item)
            return Int32(truncatingIfNeeded: items.count - 1)
        }
        let index = unused
        unused = items[Int(index)].next
        items[Int(index)] = item
        return index
    }

    private mutating func release(_ index: Int32, _ number: Int) {
        items[Int(index)].effect = nil
        items[Int(index)].second = nil
        items[Int(index)].next = unused
        unused = index
        changeCount(number, by: -1)
        // Free the memory of a burst once the pool is empty.
        guard count == 0, items.count > 4096 else { return }
        items = []
        unused = -1
    }

    /// Moves the effects that wait for the shard's batches up to `batch` into `effects`. Those that also wait for a
    /// second shard go into `seconds` instead.
    mutating func open(
        _ shard: UInt16, upTo batch: UInt64, into effects: inout [OwnerEffect],
        seconds: inout [(effect: OwnerEffect, second: Second)]
    ) {
        let number = Int(shard)
        resetPolls(number)
        while queues[number].first >= 0 {
            let index = queues[number].first
            guard items[Int(index)].batch <= batch else { return }
            let next = items[Int(index)].next
            if let effect = items[Int(index)].effect.take() {
                if let second = items[Int(index)].second {
                    seconds.append((effect, second))
                } else {
                    effects.append(effect)
                }
            }
            release(index, number)
            queues[number].first = next
        }
        closeQueue(number)
    }

    /// Removes and returns all effects that wait for the shard.
    mutating func takeAll(_ shard: UInt16) -> [OwnerEffect] {
        var taken: [OwnerEffect] = []
        var seconds: [(effect: OwnerEffect, second: Second)] = []
        open(shard, upTo: .max, into: &taken, seconds: &seconds)
        return taken + seconds.map(\.effect)
    }

    /// Removes and returns the effects that wait for `batch` or a later one and satisfy `isChosen`.
    mutating func removeEffects(from batch: UInt64, where isChosen: (OwnerEffect) -> Bool) -> [OwnerEffect] {
        var taken: [OwnerEffect] = []
        for shard in waiting {
            let number = Int(shard)
            var former: Int32 = -1
            var index = queues[number].first
            while index >= 0 {
                let next = items[Int(index)].next
                if items[Int(index)].batch >= batch, let effect = items[Int(index)].effect, isChosen(effect) {
                    taken.append(effect)
                    unlink(index, after: former, number)
                } else {
                    former = index
                }
                index = next
            }
        }
        for shard in waiting where queues[Int(shard)].first < 0 { closeQueue(Int(shard)) }
        return taken
    }

    private mutating func unlink(_ index: Int32, after former: Int32, _ number: Int) {
        let next = items[Int(index)].next
        if former < 0 { queues[number].first = next } else { items[Int(former)].next = next }
        if next < 0 { queues[number].last = former }
        release(index, number)
    }

    private mutating func closeQueue(_ number: Int) {
        resetPolls(number)
        queues[number].last = -1
        let position = queues[number].position
        guard position >= 0 else { return }
        assert(waiting[position] == number && queues[number].count == 0, "a queue is listed or counted wrongly")
        queues[number].position = -1
        let last = waiting.removeLast()
        guard Int(last) != number else { return }
        waiting[position] = last
        queues[Int(last)].position = position
    }
}
