import Delivery
import Wire

/// Shards whose take-over is done and whose rows the owner has yet to read, with the requests that wait for them.
///
/// Reading a million names takes seconds, so it is spread over many turns. Shards that callers ask for go first.
struct ShardQueue {
    /// Most requests that wait. The owner refuses further ones, as it does for any shard that it does not serve.
    private static let requestsMax = 65_536

    /// In the order of their take-over, and in the order in which they were asked for. A shard may be in both.
    private var rest = FIFO<UInt16>()
    private var asked = FIFO<UInt16>()
    /// Has an entry for every shard in the queue.
    private var requests: [UInt16: [CoreInput]] = [:]
    private var requestCount = 0

    var isEmpty: Bool { requests.isEmpty }

    mutating func add(_ shard: UInt16) {
        guard requests[shard] == nil else { return }
        requests[shard] = []
        rest.append(shard)
    }

    /// Keeps a request until its shard is taken out. Returns false if the shard is not here, or too many wait.
    mutating func hold(_ request: CoreInput, for shard: UInt16) -> Bool {
        guard let count = requests[shard]?.count, requestCount < Self.requestsMax else { return false }
        if count == 0 { asked.append(shard) }
        requests[shard]?.append(request)
        requestCount += 1
        return true
    }

    /// Takes out the next shard, with its requests in the order of their arrival.
    mutating func next() -> (shard: UInt16, requests: [CoreInput])? {
        while let shard = asked.removeFirst() ?? rest.removeFirst() {
            guard let waiting = requests.removeValue(forKey: shard) else { continue }
            requestCount -= waiting.count
            if requests.isEmpty { self = ShardQueue() }
            return (shard, waiting)
        }
        return nil
    }
}

extension CoreInput {
    /// The caller of a request about one name or about a device, and the name. An event for two names has none: it
    /// cannot wait for one shard without being passed by later events of the other.
    var subject: (origin: UInt64, key: Key?)? {
        switch self {
        case .publish(let event): (event.origin, event.key)
        case .register(let input), .unregister(let input, _): (input.origin, input.key)
        case .registerDevice(let input), .unregisterDevice(let input): (input.origin, nil)
        case .get(let origin, let key, _), .showActivity(let origin, let key), .forget(let origin, let key):
            (origin, key)
        case .status(let origin, _, let key): key.map { (origin, $0) }
        case .publishToBoth, .deviceTokenRefused, .deviceTokenUsed, .channelChanged, .committed, .storeFailed,
            .storeRecovered, .report, .tick:
            nil
        }
    }
}
