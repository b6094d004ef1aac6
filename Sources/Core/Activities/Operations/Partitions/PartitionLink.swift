import CarillonActivityTypes
import CarillonPrimitives

/// What an activity knows of one of its partitions, and when it sends to it next.
///
/// `position` never decreases, because reports with a lower one are ignored. While a message has no response, the next
/// one is sent only when the retry timer fires.
struct PartitionLink {
    /// The interval between a partition's reports while only its totals change, as they do when phones register.
    static let countsMilliseconds: Int64 = 1_000
    /// The shortest pause between a partition's report and the next message to it. The pause grows while the reports
    /// stay the same.
    private static let pauseMin: Int64 = 50
    private static let quickPauseMax: Int64 = 800
    private static let retryMilliseconds: Int64 = 200
    private static let retriesBeforeRelay: Int64 = 3

    let shard: UInt16
    /// The last change that the partition has confirmed.
    private(set) var position: Version = .zero
    private(set) var report: PartitionMessage.Report?
    private(set) var sendAt: BootTime = .distantPast
    private(set) var isMissing: Bool
    private let pauseMax: Int64
    private var sentUpTo: Version = .zero
    private var pause: Int64 = Self.pauseMin
    private var unanswered: Int64 = 0
    private var wasRelayed: Bool = false

    init(shard: UInt16, isNew: Bool, _ settings: PartitionSettings) {
        self.shard = shard
        isMissing = isNew
        pauseMax = settings.pollMilliseconds
    }

    /// Makes the next message due at once or, if one is in flight, soon after its response.
    mutating func hurry() {
        pause = Self.pauseMin
        if unanswered == 0 { sendAt = .distantPast }
    }

    /// Records a sent message, and returns whether to relay it through a third node. After three messages without a
    /// response, retries alternate between the direct and the relayed route.
    mutating func noteSent(_ feed: PartitionMessage.Feed, now: BootTime) -> Bool {
        let changesWay: Bool = unanswered >= Self.retriesBeforeRelay && unanswered % 2 == 1
        unanswered += 1
        sentUpTo = feed.changes.last?.position ?? feed.base
        sendAt = now + Self.retryMilliseconds * min(unanswered, 3)
        return (wasRelayed && !feed.changes.isEmpty) != changesWay
    }

    /// Applies a report and schedules the next message. Returns false if the report is outdated. `last` is the position
    /// of the activity's latest change.
    mutating func apply(_ new: PartitionMessage.Report, isRelayed: Bool, last: Version, now: BootTime) -> Bool {
        guard new.position ?? position >= position else { return false }
        if new == report {
            pause = pause < Self.quickPauseMax ? 4 * pause : pauseMax
        } else {
            let isOnlyCounts: Bool = new.position == report?.position && new.results == report?.results
            pause = isOnlyCounts ? Self.countsMilliseconds : Self.pauseMin
        }
        report = new
        position = new.position ?? position
        isMissing = new.position == nil
        unanswered = 0
        wasRelayed = isRelayed
        if position < sentUpTo || isMissing {
            sendAt = now + min(pause, Self.retryMilliseconds)
        } else {
            sendAt = position < last ? now : now + pause
        }
        return true
    }
}
