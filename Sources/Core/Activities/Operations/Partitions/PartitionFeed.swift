import CarillonActivityTypes
import CarillonCards
import CarillonCoreTypes
import CarillonEvents
import CarillonKeys
import CarillonPrimitives
import CarillonRows
import Codes
import LiveActivity
import Wire

/// One split activity's side of the exchange with its partitions: it sends each the changes that it lacks, and takes
/// their reports.
///
/// These invariants hold:
/// - A message leaves only after the changes in it are committed, so no partition gets a change that a crash could
///   undo.
/// - A change counts as confirmed only once every partition has reported its position or a later one.
/// - A held response is sent only once its change is confirmed or, after `close`, once every partition is gone. If its
///   deadline comes first, it is dropped without a reply.
/// - Once `close` has been called, `isOver` stays true.
final class PartitionFeed {
    /// A response that waits until all partitions have the change at `position`.
    private struct Held {
        let origin: UInt64
        let reply: Reply
        let position: Version
        let deadline: BootTime
    }

    /// How long a response to a producer waits at most for all partitions to confirm its change. By then the gateway
    /// has timed the request out.
    private static let holdMilliseconds: Int64 = 6_000

    let keyState: KeyState
    let events: SummedEvents
    private var log: ChangeLog
    private var links: [PartitionLink]
    private var held: [Held] = []
    private var hasRepaired: Set<UInt16> = []

    private let share: AudienceShare
    private let context: OwnerContext
    private let cards: CardLayer

    init(of keyState: KeyState, _ share: AudienceShare, log: ChangeLog, isNew: Bool, inspector: PartInspector) {
        self.keyState = keyState
        self.share = share
        self.log = log
        context = inspector.context
        cards = inspector.cards
        events = SummedEvents(of: keyState, inspector: inspector)
        links = share.split.shards.map { PartitionLink(shard: $0, isNew: isNew, inspector.context.settings.partitions) }
        share.others.isInUse = true
    }

    var position: Version { log.progress.position }
    var isOver: Bool { log.progress.isOver }

    /// Whether every partition has forgotten the activity.
    var isDissolved: Bool { isOver && links.allSatisfy { $0.report != nil && $0.isMissing } }

    /// When the next message to a partition is due; `.distantFuture` if none is.
    var deadline: BootTime { links.filter(isAwaited).map(\.sendAt).min() ?? .distantFuture }

    /// Why the activity accepts no change now; nil if it does.
    var refusal: Fault? {
        if isOver { return Fault(.shardMoves, "the activity is being forgotten") }
        return log.isFull ? Fault(.overloaded, "too many changes are waiting for the activity's partitions") : nil
    }

    /// The events that still need a receipt, and whose producers have their acknowledgment.
    var acknowledgedEvents: [StoredEvent] {
        events.eventsAwaitingReceipt.filter { event in !held.contains { $0.origin == event.origin } }
    }

    func resume() {
        for mark in log.undelivered { cards.markLost(mark, in: keyState) }
        events.watchEarlierEvents(at: position)
    }

    func append(_ change: ActivityChange) {
        if let replaced = log.append(change) { events.skip(replaced) }
        for index in links.indices { links[index].hurry() }
    }

    func markEventsAsOfFormerRun() { log.markEventsAsOfFormerRun() }

    /// Holds a response to a producer until all partitions have confirmed every change so far. It is dropped if that
    /// takes longer than `holdMilliseconds`.
    func respond(to origin: UInt64, with reply: Reply) {
        let deadline: BootTime = context.now.boot + Self.holdMilliseconds
        held.append(Held(origin: origin, reply: reply, position: position, deadline: deadline))
        releaseResponses()
    }

    /// Begins to tell the partitions to forget the activity.
    func close() {
        guard !isOver else { return }
        log.close()
        links = share.split.shards.map { PartitionLink(shard: $0, isNew: false, context.settings.partitions) }
    }

    func takeResponses() -> [(origin: UInt64, reply: Reply)] {
        defer { held = [] }
        return held.map { ($0.origin, $0.reply) }
    }

    /// Sends a message to each partition that is due one. The messages leave once their changes are committed.
    func sendDue() {
        let now: BootTime = context.now.boot
        releaseResponses()
        for index in links.indices where links[index].sendAt <= now && isAwaited(links[index]) {
            let link: PartitionLink = links[index]
            var feed = PartitionMessage.Feed()
            (feed.base, feed.changes) = log.next(after: link.position)
            feed.questions = events.questions
            feed.instance = keyState.instance
            feed.isOver = isOver
            feed.hasPendingEntry = keyState.hasPendingEntry
            feed.usesPut = keyState.usesPut
            if keyState.hasRunMemory, feed.lastPosition == position {
                feed.runs = keyState.knownRuns(now: context.now)
            }
            feed.split = link.isMissing ? share.split : nil
            feed.otherTokenCount = keyState.tokenCount + share.others.tokenCount - (totals(of: link)?.tokenCount ?? 0)
            let isRelayed: Bool = links[index].noteSent(feed, now: now)
            let message = PartitionMessage(
                for: keyState.key.with(partitionShard: link.shard), splitID: share.split.id, isRelayed: isRelayed,
                feed: feed)
            context.buffer.afterWrites(
                keyState.shard, .partitionMessage(message.bytes, shard: link.shard, isRelayed: isRelayed))
        }
    }

    func handleReport(_ report: PartitionMessage.Report, from shard: UInt16?, isRelayed: Bool) {
        guard let index = links.firstIndex(where: { $0.shard == shard }),
            links[index].apply(report, isRelayed: isRelayed, last: position, now: context.now.boot), !isOver
        else { return }
        let confirmed: Version = confirmed
        log.remove { $0.position <= confirmed }
        releaseResponses()
        events.apply(report, ofPartition: index)
        guard report.position == position else { return }
        for question in events.questions where question.instance == keyState.instance {
            if report.results[question] == .lost { cards.markLost(question.mark, in: keyState) }
        }
        let missing: [ActivityChange] = repairs(after: report)
        if !missing.isEmpty, hasRepaired.insert(links[index].shard).inserted { missing.forEach(append) }
    }

    /// Sums the partitions' latest totals into `AudienceShare.others`, and settles the events that all parts have
    /// finished.
    func review() {
        guard !isOver else { return }
        share.others = links.reduce(into: AudienceTotals()) { $0.add(totals(of: $1) ?? AudienceTotals()) }
        if links.contains(where: { totals(of: $0) == nil }) { share.others.isInUse = true }
        if share.others.starts.contains(where: \.isFrozen) { cards.reviewFrozenCards(of: keyState) }
        for start in share.takeSettledStarts() where events[EventReference(start.record)] == nil {
            events.watch(start, at: position)
            for index in links.indices { links[index].hurry() }
        }
        events.review()
    }

    private var confirmed: Version { links.map(\.position).min() ?? position }

    private func isAwaited(_ link: PartitionLink) -> Bool { !isOver || link.report == nil || !link.isMissing }

    private func totals(of link: PartitionLink) -> AudienceTotals? {
        link.report.flatMap { [0, keyState.instance].contains($0.instance) ? $0.totals : nil }
    }

    private func releaseResponses() {
        let confirmed: Version? = isOver || links.contains { $0.report == nil || $0.isMissing } ? nil : confirmed
        held.removeAll { response in
            guard let confirmed, response.position <= confirmed else {
                return response.deadline <= context.now.boot
            }
            assert(links.allSatisfy { $0.position >= response.position }, "a partition lacks an acknowledged change")
            context.buffer.respondAfterWrites(keyState.shard, response.origin, response.reply)
            return true
        }
    }

    /// The changes that repair a partition which lacks events: the starts that are not due yet, and the newest event.
    ///
    /// A partition may have lost its rows, or have been imported with older ones, since an export reads the parts one
    /// after the other.
    private func repairs(after report: PartitionMessage.Report) -> [ActivityChange] {
        func lacks(_ record: EventRecord?) -> Bool {
            record.flatMap { report.results[EventReference($0)] }?.participation == .absent
        }
        guard report.results.values.contains(where: { $0.participation == .absent }) else { return [] }
        var starts: [ActivityChange] = cards.repairs(ofScheduledStartsOf: keyState)
        if !starts.contains(where: { lacks($0.record) }) { starts = [] }
        let hasInstance: Bool = report.instance == keyState.instance || !starts.isEmpty
        guard let newest = keyState.newest, !newest.isStart, !newest.isExpired(now: context.now), lacks(newest.record),
            !newest.isDue(now: context.now) || !newest.isEnd && hasInstance
        else { return starts }
        return starts + [ActivityChange(.repair, newest.record)]
    }
}
