import CarillonActivityTypes
import CarillonPrimitives

/// Shards whose failover is done and whose rows `OwnerCore` has yet to read, with the requests that wait for them.
///
/// Reading a million keys takes seconds, so it is spread over many turns. Shards that callers ask for go first.
struct ShardQueue {
    /// One piece of work: shards to read, and the request that can be served then.
    struct Step {
        var shards: [UInt16]
        var request: OwnerInput?
    }

    /// The most requests that may wait for their shards to be loaded.
    private static let requestsMax = 65_536

    private var unread: Set<UInt16> = []
    /// The unread shards in the order of their failover. Some may have been read since, because a request needed them.
    private var rest = FIFO<UInt16>()
    private var requests = FIFO<Step>()
    /// How many waiting requests concern each shard. A new request must queue behind them, even if the shard is loaded.
    private var requestCounts: [UInt16: Int] = [:]

    var isEmpty: Bool { unread.isEmpty && requests.isEmpty }
    var count: Int { unread.count + requests.count }
    var isFull: Bool { requests.count >= Self.requestsMax }

    mutating func add(_ shard: UInt16) {
        if unread.insert(shard).inserted { rest.append(shard) }
    }

    mutating func remove(_ shard: UInt16) { unread.remove(shard) }

    /// Whether a request about this shard has to wait.
    func holdsUp(_ shard: UInt16) -> Bool { unread.contains(shard) || requestCounts[shard] != nil }

    mutating func hold(_ request: OwnerInput, for shards: [UInt16]) {
        requests.append(Step(shards: shards, request: request))
        for shard in shards { requestCounts[shard, default: 0] += 1 }
    }

    /// Takes out the oldest request with those of its shards that are unread, or else the next unread shard.
    mutating func next() -> Step? {
        defer { if isEmpty { self = ShardQueue() } }
        if var step = requests.removeFirst() {
            for shard in step.shards { requestCounts[shard] = requestCounts[shard].flatMap { $0 > 1 ? $0 - 1 : nil } }
            step.shards = step.shards.filter { unread.remove($0) != nil }
            return step
        }
        while let shard = rest.removeFirst() {
            if unread.remove(shard) != nil { return Step(shards: [shard]) }
        }
        return nil
    }
}
