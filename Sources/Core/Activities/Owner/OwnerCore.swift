package import CarillonActivityTypes
package import CarillonCards
import CarillonCoreTypes
package import CarillonDelivery
import CarillonDevices
import CarillonEvents
import CarillonKeys
import CarillonOperations
package import CarillonPrimitives
import CarillonRows
package import CarillonTransfer
package import Wire

/// The part of a node that serves the shards it owns.
///
/// It gives events their versions and timestamps, decides within the budgets when they are sent, tracks their outcomes,
/// and keeps the tokens. It is a pure state machine that runs on the core thread.
///
/// A turn is any number of calls to `handle`, `ShardLoader.adopt` and `ShardHandoff.relinquish`, followed by one
/// `endTurn`. `takeEffects` then returns what the node must do. A failover works like a restart of one shard: `adopt`
/// loads its rows, and the same rules decide what is sent again.
///
/// Invariants:
/// - The rows of one turn form one batch, which only `endTurn` closes.
/// - An acknowledgment or an offer is emitted only after the rows that it depends on are committed.
/// - No key gets a turn to send while the node lacks a lease, its disk is failing or the lanes are full.
///
/// This type only routes inputs and orders the phases of a turn. Each part changes its own state, and knows only parts
/// that `init` creates before it.
package final class OwnerCore {
    package let loader: ShardLoader
    package let handoff: ShardHandoff
    package let status: OwnerStatus
    package let inspector: KeyInspector
    package let lookup: PhoneLookup
    package let sharing: TokenSharing

    let context: OwnerContext
    let registry: DeviceRegistry
    let events: EventLayer
    let cards: CardLayer
    let fullPhones: FullPhones
    let rivals: RivalFinder
    let devices: DeviceRequests
    let retention: Retention
    let signOuts: SignOutEnforcer
    let publisher: Publisher
    let putHandler: PutHandler
    private let waitingCards: WaitingCards
    let waitingTokens: WaitingTokens
    private let adminEnds: AdminEnds
    private let channelRepairs: ChannelRepairs
    let resumer: Resumer
    let partitions: PartitionLayer
    let partRequests: PartRequests
    let releaser: Releaser
    private let registrar: Registrar
    private let remover: TokenRemover
    private let channels: ChannelUpdater
    private let queries: KeyQueries
    let lister: ActivityLister
    let eraser: UserEraser
    let transfers: Transfers
    var replicaExport: ReplicaExport

    /// Makes a core that owns no shards yet. `shardSeed` is the cluster's seed for hashing keys to shards.
    package init(
        settings: OwnerSettings, admission: AdmissionSettings = AdmissionSettings(),
        shardSeed: (UInt64, UInt64) = (0, 0)
    ) {
        context = OwnerContext(settings: settings, shardSeed: shardSeed)
        registry = DeviceRegistry(context: context)
        devices = DeviceRequests(context: context, registry: registry)
        events = EventLayer(context: context, registry: registry, admission: admission)
        cards = CardLayer(context: context, registry: registry, events: events)
        retention = Retention(context: context, registry: registry, events: events, cards: cards)
        signOuts = SignOutEnforcer(context: context, registry: registry, events: events, cards: cards)
        fullPhones = FullPhones(context: context, registry: registry, events: events, cards: cards.queries)
        rivals = RivalFinder(context: context, events: events, cards: cards)
        let splits = SplitActivities(
            context: context, registry: registry, events: events, cards: cards, retention: retention)
        publisher = Publisher(context: context, events: events, cards: cards, retention: retention, splits: splits)
        let phones = PhoneRules(keys: events.keys, registry: registry, tokens: events.tokens, cards: cards)
        registrar = Registrar(
            context: context, registry: registry, events: events, cards: cards, retention: retention,
            signOuts: signOuts, phones: phones, splits: splits)
        waitingTokens = WaitingTokens(context: context, events: events, signOuts: signOuts, registrar: registrar)
        putHandler = PutHandler(
            context: context, events: events, cards: cards, retention: retention, splits: splits, publisher: publisher,
            waitingTokens: waitingTokens)
        waitingCards = WaitingCards(context: context, events: events, cards: cards, signOuts: signOuts)
        adminEnds = AdminEnds(context: context, events: events, cards: cards, splits: splits, publisher: publisher)
        channelRepairs = ChannelRepairs(context: context, keys: events.keys, publisher: publisher)
        resumer = Resumer(context: context, events: events, cards: cards)
        partitions = PartitionLayer(
            context: context, registry: registry, events: events, cards: cards, retention: retention,
            activities: splits, publisher: publisher)
        partRequests = PartRequests(context: context, registry: registry, events: events, activities: splits)
        releaser = Releaser(context: context, events: events, cards: cards)
        remover = TokenRemover(context: context, registry: registry, events: events, cards: cards, phones: phones)
        channels = ChannelUpdater(context: context, events: events, cards: cards, retention: retention)
        status = OwnerStatus(context: context, registry: registry, events: events, cards: cards)
        inspector = KeyInspector(context: context, registry: registry, events: events, cards: cards)
        queries = KeyQueries(context: context, keys: events.keys, cards: cards, inspector: inspector, splits: splits)
        lister = ActivityLister(context: context, keys: events.keys, cards: cards)
        lookup = PhoneLookup(
            context: context, registry: registry, tokens: events.tokens, cards: cards, inspector: inspector)
        eraser = UserEraser(
            context: context, registry: registry, events: events, cards: cards, retention: retention, signOuts: signOuts
        )
        transfers = Transfers(
            context: context, registry: registry, events: events, cards: cards, retention: retention,
            partitions: partitions)
        handoff = ShardHandoff(
            context: context, events: events, cards: cards, retention: retention, partitions: partitions)
        loader = ShardLoader(
            context: context, registry: registry, events: events, cards: cards, retention: retention,
            partitions: partitions, handoff: handoff)
        sharing = TokenSharing(context: context, registry: registry, tokens: events.tokens)
        let served = Exporter(context: context, registry: registry, events: events, cards: cards)
        replicaExport = ReplicaExport(context: context, registry: registry, keys: events.keys, served: served)
    }

    var now: Moment { context.now }

    /// A counter that rises whenever an erasure of a user is added, loaded or expired on this node.
    package var erasureRevision: Int { registry.erasures.revision }

    /// Sets `DeviceRegistry.committedRow`.
    package func confirmRegistryRows(with committedRow: @escaping (RowContent) -> RowContent?) {
        registry.committedRow = committedRow
    }

    /// Applies one input. Its rows are written at the end of the turn.
    package func handle(_ input: OwnerInput, now: Moment) {
        context.now = now
        switch input {
        case .committed, .report: serve(input)
        default:
            if let origin = callerOfStuckShard(input) { return context.buffer.refuseStuck(origin) }
            if !partRequests.refusesUndirected(input) { serve(input) }
        }
    }

    func serve(_ input: OwnerInput) {
        switch input {
        case .forPart(let request): if partRequests.admits(request) { serve(request) }
        case .partitionMessage(let bytes):
            if !fullPhones.receive(bytes), !rivals.receive(bytes) { partitions.receive(bytes) }
        case .publish(let event): putHandler.publish(event)
        case .put(let input): putHandler.serve(input)
        case .publishToBoth(let channel, let activity):
            publisher.publish(channel, and: activity)
        case .get(let origin, let key, let instance): queries.get(origin, key, instance)
        case .status(let origin, let eventID, let key, let instance): queries.status(origin, eventID, key, instance)
        case .register(let registration): registrar.register(registration)
        case .registerAll(let origin, let key, let batch): registrar.register(batch, for: key, origin: origin)
        case .unregister(let registration, let end): remover.unregister(registration, end)
        case .registerDevice(let registration): cards.recall(from: devices.submit(.register(registration)))
        case .unregisterDevice(let registration): cards.recall(from: devices.submit(.unregister(registration)))
        case .devices(let request): cards.recall(from: devices.submit(.devices(request)))
        case .deviceTokenRefused(let destination, let fault): registry.receiveRefusal(of: destination, fault)
        case .deviceTokenUsed(let destination): registry.noteUse(of: destination)
        case .showActivity(let origin, let key): queries.showActivity(origin, key)
        case .listActivities(let origin, let app, let listing, let scope): lister.serve(origin, app, listing, scope)
        case .forget(let origin, let key): partitions.activities.forget(origin, key.base)
        case .channelChanged(let key, let entry): channels.setChannel(key.base, entry)
        case .cards(let request): waitingCards.serve(request)
        case .schedule(let request): partitions.activities.serve(request)
        case .adminEnd(let request) where request.key.kind == .channel: channelRepairs.end(request)
        case .reset(let request, let skipsEnded) where request.key.kind == .channel:
            channelRepairs.reset(request, skipsEnded: skipsEnded)
        case .adminEnd(let request): adminEnds.serve(request)
        case .reset(let request, let skipsEnded): adminEnds.reset(request, skipsEnded: skipsEnded)
        case .transfer(let request): transfers.serve(request)
        case .committed(let shard, let batch):
            context.buffer.committed(shard, upTo: batch)
            context.commitDelay.noteCommit(of: shard, upTo: batch, now: now.boot)
            transfers.respond()
        case .storeFailed(let batch): context.buffer.storeFailed(batch)
        case .storeRecovered: context.buffer.storeRecovered()
        case .report(let batch): settle(batch)
        case .tick: break
        }
    }

    private func settle(_ batch: [LaneReport]) {
        var next: Int = 0
        while next < batch.count {
            next = events.reports.settleRun(in: batch, from: next) + 1
            var report: LaneReport = batch[next - 1]
            switch report.offer.subject {
            case .event:
                let isInRun: Bool = next < batch.count && batch[next].continuesRun(of: report)
                if !events.reports.settle(&report, isInRun: isInRun) { cards.settle(report) }
            case .dismissal: events.cardRemovals.settle(report)
            case .reminder: cards.settle(report)
            }
        }
    }

    /// Applies phones' reports of the cards that they show. These are routine reports (`isRoutine`), which are not
    /// stored in the device registry.
    package func receive(_ lists: [CardList], now: Moment) {
        context.now = now
        for list in lists { cards.receive(list) }
    }

    /// Applies the producers' reloaded permissions, and retries the events that the previous ones had withheld.
    package func use(_ rights: any CallerRights, now: Moment) {
        context.now = now
        context.setRights(rights)
        events.scheduler.retryWithheld()
    }

    /// Applies changed rows of the device registry, on a node that does not own it. With `isWhole` they replace the
    /// whole table.
    package func observe(registry rows: [RowContent], isWhole: Bool = false) {
        cards.recall(from: registry.observe(rows, isWhole: isWhole, findsLost: cards.isSending))
    }

    /// Responds to an export request from this node's replicas, for a shard that no node can serve.
    package func export(at cursor: ExportCursor, of replicas: some UnservedReplicas, origin: UInt64, now: Moment) {
        context.now = now
        transfers.respond(to: origin, with: replicaExport.page(at: cursor, of: replicas), at: cursor)
    }

    /// The request's origin if it is about a shard that has stopped committing; otherwise nil. Such a request is
    /// refused, because its response would wait in the `CommitQueue` long after the caller has timed out.
    private func callerOfStuckShard(_ input: OwnerInput) -> UInt64? {
        guard context.buffer.hasStuckShards, let (origin, first, second) = subject(of: input) else { return nil }
        return context.buffer.isStuck(first) || context.buffer.isStuck(second ?? first) ? origin : nil
    }

    /// The origin of a request, and the one or two shards that it is about. Nil for an input without a caller or a
    /// specific shard.
    package func subject(of input: OwnerInput) -> (origin: UInt64, first: UInt16, second: UInt16?)? {
        switch input {
        case .forPart(let request): subject(of: request)
        case .publish(let event): (event.origin, context.shards.shard(of: event.key), nil)
        case .put(let input): (input.event.origin, context.shards.shard(of: input.event.key), nil)
        case .publishToBoth(let channel, let activity):
            (channel.origin, context.shards.shard(of: channel.key), context.shards.shard(of: activity.key))
        case .register(let input), .unregister(let input, _): (input.origin, context.shards.shard(of: input.key), nil)
        case .registerDevice(let input), .unregisterDevice(let input): (input.origin, Shard.registry, nil)
        case .registerAll(let origin, let key, _): (origin, context.shards.shard(of: key), nil)
        case .cards(let input): (input.origin, context.shards.shard(of: input.key), nil)
        case .schedule(let input): (input.origin, context.shards.shard(of: input.key), nil)
        case .adminEnd(let input), .reset(let input, _): (input.origin, context.shards.shard(of: input.key), nil)
        case .transfer(let input): (input.origin, input.shard, nil)
        case .devices(let input): (input.origin, Shard.registry, nil)
        case .get(let origin, let key, _), .showActivity(let origin, let key), .forget(let origin, let key):
            (origin, context.shards.shard(of: key), nil)
        case .listActivities(let origin, _, let listing, _): listing.partOf.map { (origin, $0, nil) }
        case .status(let origin, _, let key, _): key.map { (origin, context.shards.shard(of: $0), nil) }
        case .deviceTokenRefused, .deviceTokenUsed, .channelChanged, .committed, .storeFailed, .storeRecovered,
            .report, .tick, .partitionMessage:
            nil
        }
    }
}
