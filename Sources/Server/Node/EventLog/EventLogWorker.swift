internal import CarillonAPI
internal import CarillonConfiguration
internal import CarillonDevices
import CarillonPrimitives
internal import CarillonTelemetry
internal import LiveActivity
internal import Loops
internal import Wire

/// The `event-log` thread, which alone touches the `LogBook` and its file.
struct EventLogWorker {
    /// What the core asks of the thread.
    enum Job: Sendable {
        case query(LogQuery, origin: UInt64)
        /// Applies the erasures of users, of the activities that this node has erased, and of those of its peers.
        case erase(ErasedUsers, own: [Key], others: [ErasedActivity])
    }

    typealias Document = (origin: UInt64, bytes: [UInt8])

    /// An erasure also covers entries of this long after it, for requests in flight and differences between clocks.
    static let erasureMarginMilliseconds: Int64 = 2_000
    private static let batchMilliseconds: Int64 = 1_000
    private static let retryMilliseconds: Int64 = 60_000

    private let node: String
    private let usesDisk: Bool
    private let log: Logger
    private var book: LogBook
    private var file: EventLogFile
    /// When to write the whole file, in milliseconds since boot; nil while it is up to date.
    private var retryAt: Int64?

    init(node: String, book: LogBook, file: EventLogFile, storage: EventLogStorage, log: Logger) {
        self.node = node
        self.book = book
        self.file = file
        self.log = log
        usesDisk = storage != .memory
    }

    /// Runs until `jobs` is closed.
    mutating func run(inbox: EventLogInbox, jobs: Mailbox<Job>, documents: Mailbox<Document>) {
        // No erasure would reach a file that an earlier configuration has left.
        if usesDisk { book.restore(file.read()) } else { file.remove() }
        if file.hasGap { book.noteLoss(until: Clock.wallMilliseconds()) }
        var batch: [Job] = []
        var isLast: Bool = false
        while !isLast {
            jobs.wakeup.wait(milliseconds: Self.batchMilliseconds)
            jobs.wakeup.clear()
            isLast = jobs.isClosed
            jobs.take(into: &batch)
            let now: Int64 = Clock.wallMilliseconds()
            book.add(inbox.takeBatch(now: now))
            book.expire(now: now)
            for case .erase(let users, let own, let others) in batch { erase(users, own, others, now: now) }
            if isLast, retryAt != nil { retryAt = .min }
            save()
            for case .query(let query, let origin) in batch {
                var json = JSONWriter()
                json.value(book.document(for: query, node: node, isOnDisk: usesDisk && retryAt == nil, now: now))
                documents.post((origin, json.bytes))
            }
        }
    }

    private mutating func erase(_ users: ErasedUsers, _ own: [Key], _ others: [ErasedActivity], now: Int64) {
        let pseudonyms: [String] = own.map { users.pseudonym(ofActivity: $0.name, app: $0.app) }
        book.addErased(pseudonyms, now: now)
        let times: [String: Int64] =
            Dictionary(pseudonyms.map { ($0, now) } + others.map { ($0.pseudonym, $0.time) }, uniquingKeysWith: max)
        book.removeNames { event in
            let app: String = event.cause.app
            let activity: Int64? = times.isEmpty ? nil : times[users.pseudonym(ofActivity: event.activity, app: app)]
            let erasedAt: Int64 = max(activity ?? 0, users.time(ofUser: event.user, app: app)?.milliseconds ?? 0)
            return event.time - Self.erasureMarginMilliseconds <= erasedAt
        }
    }

    private mutating func save() {
        let change: LogBook.Change = book.takeChange()
        guard usesDisk, change == .rewrite || Clock.bootMilliseconds() >= retryAt ?? .min else { return }
        if retryAt == nil, case .append(let chunk) = change, chunk.isEmpty || file.append(chunk) {
            return book.noteSaved()
        }
        let failure: String? = file.rewrite(book.chunks)
        if let failure {
            file.scrub(book.scrubbing)
            log.warning("event log kept in memory", ["file": .string(EventLogFile.name), "error": .string(failure)])
        } else {
            book.noteSaved()
        }
        retryAt = failure == nil ? nil : Clock.bootMilliseconds() + Self.retryMilliseconds
    }
}
