internal import CarillonAPI
internal import CarillonActivityTypes
internal import CarillonCluster
internal import CarillonConfiguration
internal import CarillonEvents
internal import CarillonGateway
import CarillonOwner
internal import CarillonPipeline
import CarillonPrimitives
internal import Loops
internal import Wire

/// The core thread's end of the event log. It passes on what the gateway and the owner have collected, and queries and
/// erasures. While the node runs, it never waits for `EventLogWorker`.
final class EventLogLink {
    private static let collectMilliseconds: Int64 = 1_000
    private static let stopMilliseconds: Int64 = 2_000
    private static let jobsMax: Int = 256

    private let node: String
    private let inbox: EventLogInbox
    private let pipeline: Pipeline
    private let mesh: MeshTransport
    private let feed: LogFeed
    private let jobs = Mailbox<EventLogWorker.Job>(capacity: jobsMax)
    private let documents: Mailbox<EventLogWorker.Document>
    private let ended = Latch()
    private var openQueryCount: Int = 0
    private var collectAt: BootTime = .distantPast
    private var poll = PeerLogPoll()
    private var peers = NodeChanges()
    private var erasureRevision: Int = 0
    /// Until when the latest erasure is applied again, to cover its margin.
    private var erasesUntil: BootTime?
    /// The erased activities that have yet to be passed to the worker.
    private var erased: (own: [Key], others: [ErasedActivity]) = ([], [])

    /// Starts the worker's thread.
    init(_ parts: borrowing CoreLoop.Parts, pipeline: Pipeline, mesh: MeshTransport) {
        node = parts.nodeName
        inbox = parts.audit.eventLog
        self.pipeline = pipeline
        self.mesh = mesh
        documents = Mailbox(capacity: .max, wakeup: parts.thread.wakeup)
        let settings: Settings = parts.settings
        let worker = EventLogWorker(
            node: parts.nodeName,
            book: LogBook(activityKeepMilliseconds: Int64(settings.storage.activityKeepMilliseconds)),
            file: EventLogFile(directory: settings.node(parts.nodeName)?.dataDirectory ?? "."),
            storage: settings.cluster.eventLog, log: parts.log)
        feed = pipeline.core.owner.logFeed
        feed.isEnabled = true
        pipeline.gateway.feedsEventLog = true
        use(settings)
        record(.started, of: node, at: Clock.wallMilliseconds())
        LoopThread(name: "event-log").start { [inbox, jobs, documents, ended] in
            var running: EventLogWorker = worker
            running.run(inbox: inbox, jobs: jobs, documents: documents)
            ended.open()
        }
    }

    func use(_ settings: Settings) { inbox.use(apps: settings.apps.map(\.name)) }

    /// Call it after each turn.
    func maintain(now: Moment) {
        if feed.hasLosses { for loss in feed.takeLosses() { inbox.add(loss, now: now.wall.milliseconds) } }
        guard now.boot >= collectAt else { return }
        collectAt = now.boot + Self.collectMilliseconds
        collectAccepted(now: now)
        passErasures(now: now)
        for (peer, change) in peers.changes(in: pipeline.core.members.filter { $0.member.name != node }) {
            record(change, of: peer, at: now.wall.milliseconds)
        }
        guard feed.hasRecentErasures else { return }
        for (request, peer) in poll.takeDue(pipeline.core, now: now.boot) {
            mesh.send(.forward(request), to: peer, now: now)
        }
    }

    func ask(_ query: LogQuery, origin: UInt64, now: Moment) {
        if query.view == .entries { collectAccepted(now: now) }
        guard jobs.post(.query(query, origin: origin)) else {
            return pipeline.gateway.refuse(origin, ReportThrottle.noTime)
        }
        openQueryCount += 1
    }

    /// Passes the worker's responses to the gateway.
    func finishQueries() {
        guard openQueryCount > 0 else { return }
        var finished: [EventLogWorker.Document] = []
        documents.take(into: &finished)
        openQueryCount -= finished.count
        for (origin, bytes) in finished { pipeline.gateway.finish(origin, document: bytes) }
    }

    /// Handles the response to a query of `PeerLogPoll`.
    func receive(_ response: Forwarded, from peer: NodeID) {
        guard let news = poll.read(response, from: peer) else { return }
        erased.others += news.erased
    }

    /// Lets the worker write what is left, and waits briefly for it.
    func stop(now: Moment) {
        collectAccepted(now: now)
        passErasures(now: now)
        record(.stopped, of: node, at: now.wall.milliseconds)
        jobs.close()
        jobs.wakeup.signal()
        _ = ended.wait(milliseconds: Self.stopMilliseconds)
    }

    private func record(_ change: NodeChange, of subject: String, at time: Int64) {
        inbox.add(LoggedEvent(change, of: subject, seenBy: node, at: time))
    }

    private func collectAccepted(now: Moment) {
        for (producer, count, sample) in pipeline.gateway.takeAccepted() {
            var event = LoggedEvent(.accepted, of: sample, by: producer, at: now.wall.milliseconds)
            event.count = Int64(count)
            inbox.add(event)
        }
    }

    private func passErasures(now: Moment) {
        erased.own += feed.takeErased()
        if erasureRevision != pipeline.core.owner.erasureRevision {
            erasureRevision = pipeline.core.owner.erasureRevision
            erasesUntil = now.boot + EventLogWorker.erasureMarginMilliseconds
        }
        let hasNews: Bool = erasesUntil != nil || !erased.own.isEmpty || !erased.others.isEmpty
        guard hasNews, jobs.post(.erase(feed.erasedUsers, own: erased.own, others: erased.others)) else { return }
        erased = ([], [])
        if now.boot > erasesUntil ?? .distantFuture { erasesUntil = nil }
    }
}
