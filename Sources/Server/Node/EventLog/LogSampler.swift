internal import CarillonAPI
internal import Wire

/// Turns any number of occurrences into a bounded batch of entries, whose counts add up to all of them.
///
/// Each cause has an allowance of its own, so a flood does not hide a rare entry. Beyond its allowance, a cause gets
/// one entry in each batch.
struct LogSampler {
    struct Batch {
        var entries: [LoggedEvent] = []
        var refusals = LatestRefusals()
        /// The new order of refusals that earlier batches had.
        var revisions = LatestRefusals()
    }

    static let samplesPerMinute: Int = 20
    private static let adminSamplesPerMinute: Int = 200
    /// A batch of this size takes only new causes, which then lose their app. It bounds memory while a disk hangs.
    static let batchMax: Int = 2_000

    /// The configured apps. Any other name is the caller's text, and must not multiply the causes.
    var apps: Set<String> = []
    /// The refusals that need attention, since the node started.
    private(set) var refusedCount: UInt64 = 0
    private var batch = Batch()
    /// The index of each cause's last entry in `batch`.
    private var lastEntries: [LogCause: Int] = [:]
    private var spent: [LogCause: Int] = [:]
    private var minute: Int64 = 0

    mutating func add(_ occurrence: LoggedEvent) {
        var event: LoggedEvent = occurrence
        if !event.cause.app.isEmpty, !apps.contains(event.cause.app) {
            // No erasure could find these names.
            event.removeNames()
            event.about = event.cause.app
            event.cause.app = ""
        }
        if event.cause.needsAttention { refusedCount += UInt64(event.count) }
        batch.refusals.add(event)
        let isFull: Bool = batch.entries.count >= Self.batchMax
        if isFull, lastEntries[event.cause] == nil {
            event.removeNames()
            event.cause.app = ""
        }
        let allowance: Int = event.cause.kind == .admin ? Self.adminSamplesPerMinute : Self.samplesPerMinute
        if let index = lastEntries[event.cause], isFull || spent[event.cause, default: 0] >= allowance {
            return batch.entries[index].count += event.count
        }
        spent[event.cause, default: 0] += 1
        lastEntries[event.cause] = batch.entries.count
        batch.entries.append(event)
    }

    /// Sets the order of a name's latest refusal, if that is still known.
    mutating func revise(_ refusal: LoggedEvent) {
        if apps.contains(refusal.cause.app), !batch.refusals.revise(refusal) { batch.revisions.add(refusal) }
    }

    /// Removes and returns what has been added. `now` is in milliseconds since 1970.
    mutating func takeBatch(now: Int64) -> Batch {
        if now / 60_000 != minute {
            minute = now / 60_000
            spent = [:]
        }
        lastEntries = [:]
        return exchange(&batch, with: Batch())
    }
}
