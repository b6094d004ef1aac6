import CarillonPrimitives
import Wire

/// Gathers the requests of phones that need other nodes or the disk, so that they share frames, turns and flushes.
///
/// Requests wait beyond their turn only under a steady load that does not slow down for it (see `Batching`).
struct PhoneQueue {
    struct Entry {
        let request: ProducerMessage
        let call: Call
        /// When the request reached this node.
        let since: BootTime
    }

    /// The most requests that wait. Each holds a connection and a unit of its session's credit.
    static let countMax: Int = 64
    /// An update token waits for at most ten times `gather_ms`, up to this many milliseconds.
    private static let tokenMillisecondsMax: Int64 = 100

    private var entries: [Entry] = []
    private var hasToken: Bool = false
    private var batching: Batching
    /// When requests are due if no update token is among them. They may wait two and a half times as long, because no
    /// push depends on them at once.
    private var othersDueAt: BootTime = .zero

    init(gatherMilliseconds: Int64) {
        let window: Int64 = min(Self.tokenMillisecondsMax, 10 * gatherMilliseconds)
        batching = Batching(milliseconds: window, measureMilliseconds: 10 * window)
    }

    var count: Int { entries.count }
    var isFull: Bool { entries.count >= Self.countMax }
    /// When the requests are due; nil if there are none.
    var deadline: BootTime? { entries.isEmpty ? nil : hasToken ? max(.zero, batching.until) : othersDueAt }

    mutating func add(_ entry: Entry, isToken: Bool) {
        entries.append(entry)
        hasToken = hasToken || isToken
    }

    /// Removes and returns all requests in their order of arrival, whether they are due or not.
    mutating func takeAll(now: BootTime) -> [Entry] {
        batching.took(entries.count, isAll: true, now: now)
        othersDueAt = now + (max(now, batching.until) - now) * 5 / 2
        defer {
            entries = []
            hasToken = false
        }
        return entries
    }
}
