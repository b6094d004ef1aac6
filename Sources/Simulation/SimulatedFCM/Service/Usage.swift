/// The requests of a project or a device in sliding windows. Google's windows are fixed but begin at unknown times, so
/// only a sender that stays within every sliding window is safe.
struct Usage {
    static let minute: Int64 = 60_000
    static let hour: Int64 = 3_600_000

    /// Times in ascending order.
    private struct Log {
        private var times: [Int64] = []

        mutating func add(_ now: Int64, keeping window: Int64) {
            if let first: Int64 = times.first, first <= now - window, times[times.count / 2] <= now - window {
                times.removeFirst(times.count / 2 + 1)
            }
            times.append(max(now, times.last ?? now))
        }

        func times(after start: Int64) -> ArraySlice<Int64> {
            var low: Int = 0
            var high: Int = times.count
            while low < high {
                let middle: Int = (low + high) / 2
                if times[middle] > start { high = middle } else { low = middle + 1 }
            }
            return times[low...]
        }
    }

    private let longestWindow: Int64
    private var charged = Log()
    private var uncharged = Log()

    init(longestWindow: Int64) { self.longestWindow = longestWindow }

    /// The seconds until a request fits the limit; nil if it fits now.
    func wait(limit: Int, per window: Int64, at now: Int64) -> Int? {
        let times: ArraySlice<Int64> = charged.times(after: now - window)
        guard times.count >= limit else { return nil }
        return Int(((times.suffix(limit).first ?? now) + window - now + 999) / 1_000)
    }

    /// Records a request. Returns the number of requests in the last minute, charged or not.
    mutating func record(isCharged: Bool, at now: Int64) -> Int {
        if isCharged { charged.add(now, keeping: longestWindow) } else { uncharged.add(now, keeping: Self.minute) }
        return charged.times(after: now - Self.minute).count + uncharged.times(after: now - Self.minute).count
    }
}
