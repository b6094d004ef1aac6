import CarillonActivityTypes
import CarillonCards
import CarillonDelivery
import CarillonDevices
import CarillonEvents
import CarillonKeys
import CarillonPrimitives
import CarillonRows
import LiveActivity
import Wire

/// Serves this node's partitions: creates and forgets them, applies their activities' changes, and reports back.
///
/// These invariants hold:
/// - A partition's position never decreases, and only changes above it are applied. A repeated message therefore
///   applies nothing twice.
/// - Changes are applied in order. One that has to wait also holds back those after it.
/// - A report leaves only after the shard's writes are committed, so the position that it confirms is durable.
final class PartitionReceiver {
    /// A partition's side of the exchange with its activity.
    private struct Partition {
        var position: Version
        var questions: [EventReference] = []
        var isRelayed: Bool = false
        var heardAt: BootTime
        var reportAt: BootTime
        /// Before this time, the partition sends no unasked report just because its totals have changed.
        var countsDueAt: BootTime = .distantPast
    }

    /// How long changes are batched before the partition reports them without being asked.
    private static let gatherMilliseconds: Int64 = 20
    private static let forgottenMax: Int = 1_024

    /// When `reportDue` next has work.
    private(set) var deadline: BootTime = .distantFuture
    private var partitions = LargeMap<KeyState, Partition>()
    /// The most recently forgotten partitions, which a late message must not create again.
    private var forgotten: [(key: Key, splitID: Int64)] = []

    private let context: OwnerContext
    private let registry: DeviceRegistry
    private let inspector: PartInspector
    private let publisher: Publisher

    init(registry: DeviceRegistry, inspector: PartInspector, publisher: Publisher) {
        context = inspector.context
        self.registry = registry
        self.inspector = inspector
        self.publisher = publisher
    }

    private var now: BootTime { context.now.boot }
    private var keys: KeyStore { inspector.events.keys }
    /// A partition that hears nothing for this long reports anyway, so that an activity that no longer knows it can
    /// tell it to delete itself.
    private var silenceMilliseconds: Int64 { 4 * context.settings.partitions.pollMilliseconds }
    /// After this long without a message from its activity, an unused partition is forgotten without being told to.
    private var abandonedMilliseconds: Int64 { 40 * silenceMilliseconds }

    func open(_ keyState: KeyState, at position: Version) {
        let partition = Partition(position: position, heardAt: now, reportAt: now + silenceMilliseconds)
        partitions.updateValue(partition, forKey: keyState)
        deadline = min(deadline, partition.reportAt)
    }

    func unload(_ keyState: KeyState) { partitions.removeValue(forKey: keyState) }

    func handleFeed(_ feed: PartitionMessage.Feed, in message: PartitionMessage) {
        let shard: UInt16 = context.shards.shard(of: message.key)
        guard context.mayExchange(in: shard), context.appIndex[message.key.app] != nil else { return }
        if let known = keys.states[message.key], case let id = known.share?.split.id,
            id != message.splitID || feed.isOver
        {
            // A partition of a different split is deleted only to make room for one of a later split.
            let beginsLaterSplit: Bool = (id ?? .min) < message.splitID && feed.split != nil
            guard id == message.splitID || beginsLaterSplit else {
                return feed.isOver || feed.split == nil ? reportMissing(message) : ()
            }
            forget(known)
        }
        guard let keyState = keys.states[message.key] ?? create(feed, message), var partition = partitions[keyState]
        else { return reportMissing(message) }
        let position: Version = apply(feed, to: keyState, after: max(partition.position, feed.base))
        if position != partition.position { context.buffer.write(SplitProgress(position: position), of: keyState) }
        partition.position = position
        partition.questions = feed.questions
        partition.isRelayed = message.isRelayed
        partition.heardAt = now
        partition.reportAt = now
        partitions.updateValue(partition, forKey: keyState)
        keyState.share?.others.tokenCount = feed.otherTokenCount
        keyState.share?.hasPendingEntry = feed.hasPendingEntry
        keyState.share?.keepResults(of: feed.questions)
        deadline = now
    }

    func noteChange(of keyState: KeyState, isOnlyCounts: Bool) {
        guard let partition = partitions[keyState] else { return }
        let time: BootTime = max(now + Self.gatherMilliseconds, isOnlyCounts ? partition.countsDueAt : .distantPast)
        partitions.change(keyState) { $0.reportAt = min($0.reportAt, time) }
        deadline = min(deadline, time)
    }

    func noteUnused(_ keyState: KeyState) {
        if partitions[keyState]?.heardAt ?? now < now - abandonedMilliseconds { forget(keyState) }
    }

    func reportDue() {
        guard deadline <= now else { return }
        deadline = .distantFuture
        for (keyState, partition) in Array(partitions.all) {
            var next: BootTime = partition.reportAt
            if next <= now {
                if context.mayExchange(in: keyState.shard) { report(on: keyState, partition) }
                next = now + silenceMilliseconds
                let countsDueAt: BootTime = now + PartitionLink.countsMilliseconds
                partitions.change(keyState) {
                    $0.reportAt = next
                    $0.countsDueAt = countsDueAt
                }
            }
            deadline = min(deadline, next)
        }
    }

    private func create(_ feed: PartitionMessage.Feed, _ message: PartitionMessage) -> KeyState? {
        guard !feed.isOver, let split = feed.split, split.id == message.splitID,
            !forgotten.contains(where: { $0 == (message.key, split.id) }),
            let keyState = keys.keyState(for: Array(message.key.nameBytes), in: context.shards.shard(of: message.key))
        else { return nil }
        keys.splits.add(keyState, to: split)
        context.buffer.write(split, of: keyState)
        inspector.retention.noteUse(keyState)
        open(keyState, at: .zero)
        return keyState
    }

    private func forget(_ keyState: KeyState) {
        if let id = keyState.share?.split.id { forgotten = forgotten.suffix(Self.forgottenMax) + [(keyState.key, id)] }
        unload(keyState)
        context.buffer.deleteSplit(of: keyState)
        inspector.retention.forget(keyState, unoffered: .superseded)
    }

    /// Applies the changes in `feed` after position `start`, in order, until one has to wait because an earlier event
    /// is still being sent. Returns the position that the partition has reached.
    private func apply(_ feed: PartitionMessage.Feed, to keyState: KeyState, after start: Version) -> Version {
        assert(zip(feed.changes, feed.changes.dropFirst()).allSatisfy { $0.position < $1.position }, "not in order")
        if feed.lastPosition > start, opensNextRunInPlace(feed, of: keyState) {
            inspector.events.endTokensOfOpenRun(of: keyState, context: context)
            inspector.cards.noteNextRunInPlace(of: keyState)
        }
        var position: Version = start
        for (index, change) in feed.changes.enumerated() where change.position > position {
            let isReplaced: Bool = feed.changes[(index + 1)...].contains { $0.record?.hasAudience == false }
            guard apply(change, to: keyState, isReplaced: isReplaced) else { break }
            position = change.position
            if let record = change.record, record.flags.contains(.ofFormerRun),
                keyState.newest?.record.eventID == record.eventID
            {
                inspector.events.markEventsAsOfFormerRun(in: keyState)
            }
        }
        keyState.noteToken(of: feed.instance)
        if keyState.newest?.record.instance == feed.instance {
            // The runs of a late message, or of changes that still wait, do not fit the partition's events.
            remember(runs: position == feed.lastPosition ? feed.runs : nil, usesPut: feed.usesPut, in: keyState)
        }
        return position
    }

    /// Whether another run has taken the place of the partition's, in the same instance.
    private func opensNextRunInPlace(_ feed: PartitionMessage.Feed, of keyState: KeyState) -> Bool {
        guard !keyState.hasEnded, let run = keyState.knownRuns(now: context.now).latest.run else { return false }
        let last: EventRecord? = feed.changes.compactMap(\.record).last { $0.instance == keyState.instance }
        if last?.isOfOtherRun(than: run) == true { return true }
        // Records from before the upgrade name no run.
        guard feed.instance == keyState.instance, let next = feed.runs?.latest.run else { return false }
        return next != run && feed.runs?.finished.contains(run) == true
    }

    /// Stores all that a partition needs of a `RunMemory`: which runs its tokens may name, and whether cards started
    /// after the end wait for the next run.
    private func remember(runs: KnownRuns?, usesPut: Bool, in keyState: KeyState) {
        let known: KnownRuns = keyState.knownRuns(now: context.now)
        let changesRuns: Bool = runs != nil && runs != known
        guard changesRuns || usesPut && !keyState.usesPut else { return }
        var memory: RunMemory = (runs ?? known).memory(of: keyState.instance)
        memory.usesPut = usesPut || keyState.usesPut
        inspector.events.writer.write(runs: memory, of: keyState)
    }

    /// Applies one of the activity's changes to a partition. Returns false if it has to wait. `isReplaced` means that a
    /// later update or end is in the same message.
    private func apply(_ change: ActivityChange, to keyState: KeyState, isReplaced: Bool) -> Bool {
        let app: UInt16 = keyState.account.app
        if change.kind == .revocation {
            let splitAt: WallTime = (keyState.share?.split.id).map(WallTime.init(milliseconds:)) ?? .zero
            let devices: [DeviceName] = change.revokedDevices(app: app).filter {
                !registry.wasErased($0, since: splitAt)
            }
            inspector.cards.requests.revokeUsers(of: devices, in: keyState)
            return true
        }
        guard var event = change.event(for: keyState.key, app: app, now: context.now.wall) else {
            // A start that this partition has sent in the meantime cannot be changed any more.
            _ = try? inspector.cards.schedules.apply(change.schedule(for: keyState.key))
            return true
        }
        let acceptedAt: WallTime = event.acceptedAtMilliseconds ?? .zero
        if change.kind == .repair, !lacks(event, keyState) { return true }
        // This node may have applied an erasure while the start was on its way.
        if registry.erasures.count > 0, let audience = event.audience {
            let all: StartTargets = event.targets ?? StartTargets(audience)
            let kept: [StartTargets.Recipient] = all.recipients.filter {
                !registry.wasErased(DeviceName(app: app, user: $0.user, device: $0.device), since: acceptedAt)
            }
            event.targets = all
            event.targets?.recipients = kept
            if kept.count < all.recipients.count {
                event.audience?.user = []
                event.audience?.device = []
            }
        }
        return publisher.repeatEvent(event, in: keyState, isReplaced: isReplaced)
    }

    private func lacks(_ event: PublishInput, _ keyState: KeyState) -> Bool {
        guard keyState.recent.find(id: event.eventID, instance: event.instance) == nil else { return false }
        guard event.audience == nil else {
            return inspector.cards.queries.status(of: event.eventID, instance: event.instance, in: keyState) == nil
        }
        guard let newest = keyState.newest else { return event.waits(context.now) }
        return newest.isStart || newest.record.acceptedAtMilliseconds < event.acceptedAtMilliseconds ?? .zero
    }

    private func report(on keyState: KeyState, _ partition: Partition) {
        var report = PartitionMessage.Report()
        report.position = partition.position
        report.instance = keyState.newest?.record.instance ?? 0
        report.totals = inspector.totals(of: keyState)
        let results: [EventResult] = inspector.results(of: partition.questions, in: keyState)
        report.results = Dictionary(zip(partition.questions, results)) { first, _ in first }
        for question in partition.questions where question.instance == keyState.instance {
            guard let lost = inspector.cards.lostEvent(question.mark, in: keyState) else { continue }
            let isMissed: Bool = lost.isStart || keyState.subscribers.count(of: keyState.instance) > 0
            if isMissed { report.results[question] = .lost }
        }
        inspector.events.writer.awaitSettlement(of: keyState)
        send(
            PartitionMessage(
                for: keyState.key, splitID: keyState.share?.split.id ?? 0, isRelayed: partition.isRelayed,
                report: report))
    }

    /// Tells the activity that this partition does not exist here. If `message` orders the partition to be forgotten,
    /// nothing is sent until the shard's pending deletions are done; the activity asks again.
    private func reportMissing(_ message: PartitionMessage) {
        guard
            message.feed?.isOver != true
                || !inspector.retention.deleter.isDeleting(in: context.shards.shard(of: message.key))
        else { return }
        send(
            PartitionMessage(
                for: message.key, splitID: message.splitID, isRelayed: message.isRelayed,
                report: PartitionMessage.Report()))
    }

    private func send(_ message: PartitionMessage) {
        let shards: OwnedShards = context.shards
        context.buffer.afterWrites(
            shards.shard(of: message.key),
            .partitionMessage(message.bytes, shard: shards.shard(of: message.key.whole), isRelayed: message.isRelayed))
    }
}
