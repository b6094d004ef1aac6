import CarillonPrimitives
import Wire

/// Gathers the requests of phones that need other nodes or the disk, so that they share frames, turns and flushes.
///
/// Requests wait beyond their turn only under a steady load that does not slow down for it (see `Gathering`).
struct PhoneQueue {
    struct Entry {
        let request: ProducerMessage
        let call: Call
        /// When the request reached this node, in milliseconds since boot.
        let since: Int64
    }

    /// The most requests that wait. Each holds a connection and a unit of its session's credit.
    static let countMax: Int = 64
    /// The longest wait is ten times `gather_ms`, up to this many milliseconds.
    private static let millisecondsMax: Int64 = 100

    private var entries: [Entry] = []
    private var gathering: Gathering

    init(gatherMilliseconds: Int64) {
        let window: Int64 = min(Self.millisecondsMax, 10 * gatherMilliseconds)
        gathering = Gathering(milliseconds: window, measureMilliseconds: 10 * window)
    }

    var count: Int { entries.count }
    var isFull: Bool { entries.count >= Self.countMax }
    /// When the requests are due, in milliseconds since boot; nil if there are none.
    var deadline: Int64? { entries.isEmpty ? nil : max(0, gathering.until) }

    mutating func add(_ entry: Entry) { entries.append(entry) }

    /// Removes and returns all requests in their order of arrival, whether they are due or not.
    mutating func takeAll(now: Int64) -> [Entry] {
        gathering.took(entries.count, isAll: true, now: now)
        defer { entries = [] }
        return entries
    }
}
