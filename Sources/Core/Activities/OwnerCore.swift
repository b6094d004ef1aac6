import CoreTypes
package import Delivery
package import Primitives
import Wire

/// The part of a node that serves the shards it owns: gives events their versions and stamps, decides with the budgets
/// when they leave, follows what becomes of them, and keeps tokens. Pure: time comes in, effects go out. Runs on the
/// core thread.
///
/// One turn is any number of `handle`, `adopt` and `relinquish` calls and one `endTurn`, which closes the turn's batch
/// of rows; `takeEffects` then says what is to be done. A take-over works like a restart of one shard: `adopt` loads
/// its rows, and the same rules decide what is sent again.
///
/// This type only routes inputs and orders the steps of a turn. Each part changes its own state, and knows only parts
/// that `init` makes before it.
package final class OwnerCore {
    let context: OwnerContext
    let outbox: OwnerOutbox
    let shards: OwnedShards
    let buffer: WriteBuffer
    let keys: KeyStore
    let registry: DeviceRegistry
    let tokens: UpdateTokens
    let starts: PushToStart
    let scheduler: SendScheduler
    let settler: Settler
    let dispatcher: Dispatcher
    let retention: Retention
    let publisher: Publisher
    let registrar: Registrar
    let rejections: TokenRejections
    let handoff: ShardHandoff
    let reports: ReportHandler
    let loader: ShardLoader
    let transfers: Transfers = Transfers()
    let inspector: KeyInspector
    private lazy var eraser: UserEraser = UserEraser(
        shards: shards, registry: registry, tokens: tokens, signOuts: registrar.signOuts, starts: starts,
        retention: retention)

    /// Makes a core that owns nothing. `shardSeed` is the cluster's.
    package init(
        settings: OwnerSettings, admission: AdmissionSettings = AdmissionSettings(),
        shardSeed: (UInt64, UInt64) = (0, 0)
    ) {
        context = OwnerContext(settings: settings)
        outbox = OwnerOutbox(context: context)
        shards = OwnedShards(seed: shardSeed)
        buffer = WriteBuffer(context: context, outbox: outbox, shards: shards)
        keys = KeyStore(context: context, outbox: outbox, shards: shards)
        let access = RightsCheck(context: context)
        let unread = UnreadRows()
        registry = DeviceRegistry(context: context, outbox: outbox, shards: shards, buffer: buffer, unread: unread)
        tokens = UpdateTokens(context: context, buffer: buffer, registry: registry)
        let monitor = DeliveryMonitor(context: context, shards: shards, keys: keys, tokens: tokens)
        scheduler = SendScheduler(context: context, access: access, admission: admission)
        settler = Settler(
            context: context, outbox: outbox, buffer: buffer, tokens: tokens, monitor: monitor, scheduler: scheduler)
        starts = PushToStart(
            context: context, outbox: outbox, shards: shards, buffer: buffer, keys: keys, access: access,
            registry: registry, tokens: tokens, monitor: monitor, scheduler: scheduler, settler: settler)
        let conflation = Conflation(context: context, outbox: outbox, buffer: buffer, settler: settler)
        let deduplication = Deduplication(context: context, shards: shards, starts: starts.records)
        dispatcher = Dispatcher(
            context: context, outbox: outbox, shards: shards, buffer: buffer, keys: keys, access: access,
            monitor: monitor, starts: starts, scheduler: scheduler, settler: settler, conflation: conflation,
            registry: registry)
        retention = Retention(
            context: context, outbox: outbox, shards: shards, buffer: buffer, keys: keys, access: access,
            registry: registry, tokens: tokens, monitor: monitor, starts: starts, scheduler: scheduler, settler: settler
        )
        publisher = Publisher(
            context: context, outbox: outbox, shards: shards, buffer: buffer, keys: keys, access: access,
            monitor: monitor, starts: starts, scheduler: scheduler, settler: settler, conflation: conflation,
            deduplication: deduplication, retention: retention)
        registrar = Registrar(
            context: context, outbox: outbox, shards: shards, buffer: buffer, keys: keys, access: access,
            registry: registry, tokens: tokens, starts: starts, settler: settler, retention: retention)
        rejections = TokenRejections(
            context: context, outbox: outbox, buffer: buffer, keys: keys, registry: registry, tokens: tokens,
            settler: settler)
        handoff = ShardHandoff(
            context: context, outbox: outbox, shards: shards, buffer: buffer, unread: unread, tokens: tokens,
            starts: starts, settler: settler, retention: retention)
        reports = ReportHandler(
            context: context, outbox: outbox, buffer: buffer, keys: keys, tokens: tokens, monitor: monitor,
            starts: starts, settler: settler, rejections: rejections, handoff: handoff)
        loader = ShardLoader(
            context: context, outbox: outbox, shards: shards, buffer: buffer, keys: keys, access: access,
            unread: unread, registry: registry, tokens: tokens, monitor: monitor, starts: starts, scheduler: scheduler,
            settler: settler, retention: retention, rejections: rejections, handoff: handoff)
        inspector = KeyInspector(
            context: context, outbox: outbox, shards: shards, buffer: buffer, keys: keys, access: access,
            registry: registry, tokens: tokens, monitor: monitor, starts: starts, scheduler: scheduler)
    }

    private var now: Moment { context.now }

    /// A node may begin anew within its process, and names, their tokens and their starts hold each other.
    deinit {
        tokens.active.dissolve()
        for name in keys.names.slots { name?.vacate() }
    }

    /// Grows whenever this node learns of an erasure.
    package var erasureRevision: Int { registry.erasures.revision }

    /// Takes one input.
    package func handle(_ input: OwnerInput, now: Moment) {
        context.now = now
        if let origin = callerOfStuckShard(input) { return buffer.refuseStuck(origin) }
        switch input {
        case .publish(let event): publisher.publish(event)
        case .publishToBoth(let channel, let activity):
            publisher.publish(channel, and: activity)
        case .get(let origin, let key, let instance): inspector.get(origin, key, instance)
        case .status(let origin, let eventID, let key, let instance): inspector.status(origin, eventID, key, instance)
        case .register(let registration): registrar.register(registration)
        case .registerAll(let origin, let key, let batch): registrar.register(batch, for: key, origin: origin)
        case .unregister(let registration, let end): registrar.unregister(registration, end)
        case .registerDevice(let registration): registrar.devices.submit(.register(registration))
        case .unregisterDevice(let registration): registrar.devices.submit(.unregister(registration))
        case .devices(let request): registrar.devices.submit(.devices(request))
        case .deviceTokenRefused(let destination, let fault): registry.hearRefusal(of: destination, fault)
        case .deviceTokenUsed(let destination): registry.noteUse(of: destination)
        case .showActivity(let origin, let key): inspector.showActivity(origin, key)
        case .forget(let origin, let key): retention.forget(origin, key.base)
        case .channelChanged(let key, let entry): setChannel(key.base, entry)
        case .transfer(let request): transfers.serve(request, in: self)
        case .committed(let shard, let batch):
            buffer.committed(shard, upTo: batch)
            transfers.respond(in: self)
        case .storeFailed(let batch): buffer.storeFailed(batch)
        case .storeRecovered: buffer.storeRecovered()
        case .report(let batch):
            for report in batch {
                switch report.offer.subject {
                case .event: reports.settle(report)
                case .dismissal: registrar.signOuts.ends.settle(report)
                }
            }
        case .tick: break
        }
    }

    /// Ends a turn: releases what is due and closes the batch. Call it after the inputs of every turn, and when
    /// `nextDeadline` passes.
    package func endTurn(now: Moment) {
        context.now = now
        buffer.watchForStuckShards()
        registrar.devices.endTurn()
        handoff.endTurn()
        rejections.tryTokens()
        registry.renewUsedTokens()
        registrar.signOuts.endTurn()
        if !buffer.storeIsFailing { eraser.step(now: now.bootMilliseconds) }
        starts.reconciler.followRegistry()
        if dispatcher.mayRelease { publisher.endIdleInstances() }
        dispatcher.releaseDue()
        if dispatcher.mayRelease { settler.settleExpired() }
        retention.forgetUnused()
        retention.withdrawForgotten()
        starts.endTurn(mayRelease: dispatcher.mayRelease)
        keys.repeatLostChannels()
        retention.deleteRemains()
        registry.endTurn()
        tokens.freeSome()
        buffer.closeBatch()
        transfers.endTurn(in: self)
    }

    /// When a turn is due even if nothing happens, in milliseconds since boot.
    package var nextDeadline: Int64? {
        if registrar.devices.hasWork || registrar.signOuts.hasWork { return now.bootMilliseconds }
        guard !registry.hasMoreToFree, !tokens.active.hasMoreToFree, !handoff.hasRecalled,
            !starts.reconciler.isBehindRegistry
        else { return now.bootMilliseconds + 1 }
        let next = min(
            dispatcher.mayRelease ? scheduler.admission.nextDeadline ?? .max : .max, retention.remainsDeadline ?? .max,
            dispatcher.mayRelease ? min(retention.idleEnds.deadline(now: now), starts.eventFallbacks.deadline) : .max,
            buffer.settlementDeadline, registrar.signOuts.ends.deadline,
            dispatcher.mayRelease ? min(starts.reconciler.deadline, starts.channels.deadline) : .max,
            starts.records.flushAt, buffer.storeIsFailing ? .max : max(eraser.deadline, now.bootMilliseconds))
        return next == .max ? nil : next
    }

    private func setChannel(_ key: Key, _ entry: ChannelEntry?) {
        let isRevised = keys.channels[key].map { $0.revision != entry?.revision } ?? false
        let doubted = keys.channels.watch.doubtedChannels(of: key)
        let wasDeleted = entry == nil && keys.channels[key]?.state == .deleting
        keys.setChannel(key, to: entry)
        starts.channels.channelChanged(key, isRevised: isRevised)
        if wasDeleted { shards.noteDeletedChannel(key) }
        guard let name = keys.names[key] else { return }
        // A new channel of this name has other followers, and begins afresh.
        guard !wasDeleted else { return retention.forget(name, unoffered: .failed(reason: "channel-deleted")) }
        let app = name.account.app
        name.charge(to: keys.channels.account(of: key, app: app))
        let destinations = keys.channels.destinations(of: key, app: app)
        name.setChannels(destinations, isRevised: isRevised, doubted: doubted, now: now)
        if context.mutant == .newChannelLacksNothing {
            for channel in name.owed { channel.skip(upTo: name.lastSequence) }
        }
        // A channel that has left the catalogue has no followers to be late for.
        if entry == nil { name.clearUnsent() }
        settler.review(name)
    }

    /// The caller of a request about a stuck shard. Its answer would stay in the gate long after the caller has left.
    private func callerOfStuckShard(_ input: OwnerInput) -> UInt64? {
        guard buffer.hasStuckShards, let (origin, first, second) = subject(of: input) else { return nil }
        return buffer.isStuck(first) || buffer.isStuck(second ?? first) ? origin : nil
    }

    /// The caller of a request, and the one or two shards that it is about.
    package func subject(of input: OwnerInput) -> (origin: UInt64, first: UInt16, second: UInt16?)? {
        switch input {
        case .publish(let event): (event.origin, shards.shard(of: event.key), nil)
        case .publishToBoth(let channel, let activity):
            (channel.origin, shards.shard(of: channel.key), shards.shard(of: activity.key))
        case .register(let input), .unregister(let input, _): (input.origin, shards.shard(of: input.key), nil)
        case .registerDevice(let input), .unregisterDevice(let input): (input.origin, Shard.registry, nil)
        case .registerAll(let origin, let key, _): (origin, shards.shard(of: key), nil)
        case .transfer(let input): (input.origin, input.shard, nil)
        case .devices(let input): (input.origin, Shard.registry, nil)
        case .get(let origin, let key, _), .showActivity(let origin, let key), .forget(let origin, let key):
            (origin, shards.shard(of: key), nil)
        case .status(let origin, _, let key, _): key.map { (origin, shards.shard(of: $0), nil) }
        case .deviceTokenRefused, .deviceTokenUsed, .channelChanged, .committed, .storeFailed, .storeRecovered,
            .report, .tick:
            nil
        }
    }
}
