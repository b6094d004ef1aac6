package import CarillonActivityTypes
import CarillonCoordination
package import CarillonCoreTypes
import CarillonDelivery
package import CarillonOwner
package import CarillonPrimitives
import CarillonReplication
package import Codes
package import Wire

/// The core of a node: it joins membership, consensus, placement, replication and the keys that the node owns. It is
/// pure (time comes in, effects go out) and runs on the core thread. `NodeRun` lists its parts.
///
/// One turn is any number of `handle` calls and one `endTurn`, which closes the turn's batch: all its rows become
/// durable together. `takeEffects` says what is to be done. At startup, call `restore` for every stored row and then
/// `finishRestore`. Docs/Internals/Cluster.md says how the parts work together.
///
/// Invariants, all of them asserted:
/// - No message goes to a peer before the generation, the number of this run of the process, is durable.
/// - The node takes no part in consensus or replication, and asks for no lease, until its data directory is confirmed.
/// - A request for a key is routed to this node only while it owns the shard, has finished the failover, is not handing
///   the shard off and holds a lease.
/// - Below `FeatureLevel.floor` the owner writes no row.
/// - A run that has ended ignores all further input.
package final class NodeCore {
    private enum Lifecycle {
        /// Stored rows are being read.
        case loading(StoreLoader)
        /// The node must not start, and has written nothing.
        case refused
        case running(NodeRun)
        /// The data directory is an old copy, or peers know a later run (process start) of this node. Input is ignored,
        /// but the status can still be read.
        case ended(NodeRun)
    }

    /// The settings at startup. `owner.settings` also has the apps that were added since.
    package let settings: NodeCoreSettings
    /// The node's name, zone, weight and addresses.
    package let description: NodeDescription
    /// The part that serves the shards this node owns.
    package let owner: OwnerCore
    package private(set) var memory = MemoryWatch()
    let log: ClusterLog
    private let outbox: Outbox
    private let seed: UInt64
    private var lifecycle: Lifecycle = .loading(StoreLoader())

    /// Makes an empty core. `restore` is allowed until `finishRestore`, which must be called before anything else.
    package init(settings: NodeCoreSettings, description: NodeDescription, random: UInt64) {
        self.settings = settings
        self.description = description
        seed = random
        owner = OwnerCore(settings: settings.core, admission: settings.admission)
        owner.featureLevel = .oldest
        log = ClusterLog(entriesKept: settings.logEntriesKept, floor: settings.coordinator.floor)
        outbox = Outbox(settings)
    }

    /// The parts of the current run; nil unless the node has started.
    var run: NodeRun? {
        switch lifecycle {
        case .loading, .refused: nil
        case .running(let run), .ended(let run): run
        }
    }

    /// The cluster's feature level, which limits the rows and messages that nodes may write and send. A new cluster
    /// reaches its level before any request can be routed to a shard.
    package var featureLevel: FeatureLevel { owner.featureLevel }

    /// The level that the data directory's format must cover. A node outside a cluster has no older data to roll back
    /// to, so it begins at the floor.
    package var storedLevel: FeatureLevel { log.bootstrapConfig == nil ? .floor : featureLevel }

    /// Whether this node serves nothing, because an older release holds the cluster below `FeatureLevel.floor`.
    package var isHeldBelowFloor: Bool { log.hasShardsBelowFloor }

    /// The names of the members that keep the feature level from rising.
    package var membersHoldingLevel: [String] {
        guard featureLevel < .newest else { return [] }
        return log.state.present.map(\.member).filter { FeatureLevel(meshMinor: $0.minor) <= featureLevel }.map(\.name)
    }

    /// Counts of cluster events since the node started.
    package var counters: NodeCounters { outbox.counters }

    /// The number of effects that wait for the disk or for replication.
    package var heldBackCount: Int { owner.heldBackCount + outbox.disk.heldCount }

    // MARK: Startup and settings

    /// Reads one stored row. Rows may come in any order.
    package func restore(kind: UInt8, key: [UInt8], value: [UInt8]) {
        if case .loading(let store) = lifecycle { store.restore(kind: kind, key: key, value: value) }
    }

    /// Ends the restore. `randomBytes` (at least 64) supply the identity of a new node, and of the cluster if this node
    /// creates one. The node's generation, which numbers the runs of its process, always grows and is durable before
    /// the first packet leaves. Corrupt rows are skipped, and a fault is returned for each.
    ///
    /// If `id` is nil afterwards, the node must not start: the returned fault says why, and nothing is written.
    package func finishRestore(randomBytes: [UInt8], now: Moment) -> [Fault] {
        guard case .loading(let store) = lifecycle else { return [] }
        switch store.nextIdentity(randomBytes: randomBytes, now: now) {
        case .failure(let fault):
            lifecycle = .refused
            return [fault]
        case .success(let identity):
            outbox.counters.spoiltRows = UInt64(store.faults.count)
            lifecycle = .running(
                NodeRun(
                    settings: settings, description: description, identity: identity, store: store, owner: owner,
                    log: log, outbox: outbox, seed: seed, randomBytes: randomBytes, now: now))
            return store.faults
        }
    }

    /// Sets the permissions that `OwnerCore` checks callers' requests against. Until the first call, everything is
    /// allowed.
    package func use(_ rights: any CallerRights, now: Moment) { owner.use(rights, now: now) }

    /// Applies the app settings in `new`, and starts serving the stored data of apps that were added. `new.apps` must
    /// begin with the apps known so far, in the same order.
    package func useApps(of new: OwnerSettings, now: Moment) {
        if case .running(let run) = lifecycle { run.inputs.useApps(of: new, now: now) }
    }

    // MARK: Turns

    /// Whether offers are still waiting for room in the sending threads' mailboxes. No keys are released meanwhile.
    package var lanesAreFull: Bool {
        get { owner.lanesAreFull }
        set { owner.lanesAreFull = newValue }
    }

    /// Handles one input.
    package func handle(_ input: NodeInput, now: Moment) {
        guard case .running(let run) = lifecycle else { return }
        assert(!run.directory.isOver, "a run that has ended handles an input")
        switch input {
        case .control(_, let header), .replication(_, let header): receiveRoom(in: header, now: now)
        default: break
        }
        run.inputs.handle(input, now: now)
        if run.directory.isOver { lifecycle = .ended(run) }
    }

    /// Records how much memory the process uses and may use, in bytes. Call it several times a second.
    package func noteMemory(used: Int, limit: Int, now: Moment) {
        let load = MemoryLoad(used: used, failoverReserve: failoverReserve, limit: limit)
        memory.measure(load, now: now.boot)
        owner.memoryRoom = memory.room
    }

    private func receiveRoom(in header: MeshHeader, now: Moment) {
        guard header.cluster == log.bootstrapConfig?.cluster, log.state.members[header.sender]?.isRemoved == false,
            memory.receive(header.roomMebibytes, from: header.sender, now: now.boot)
        else { return }
        owner.memoryRoom = memory.room
    }

    /// Ends a turn: runs the timers, releases the keys that are due, sends changes to replicas and closes the turn's
    /// batch. Call it after the inputs of every turn, and when `nextDeadline` passes.
    package func endTurn(now: Moment) { if case .running(let run) = lifecycle { run.turns.endTurn(now: now) } }

    /// Appends the pending effects to `taken` in order, and clears them.
    package func takeEffects(into taken: inout [NodeEffect]) {
        assert(
            outbox.disk.durableBatch > 0 || !outbox.effects.contains(where: \.isMessage),
            "the generation is not durable")
        assert(
            isDirectoryConfirmed || !outbox.effects.contains(where: \.needsConfirmedDirectory),
            "the data directory is not confirmed for \(outbox.effects.filter(\.needsConfirmedDirectory))")
        outbox.takeEffects(into: &taken)
    }

    /// When a turn is due even if nothing happens.
    package var nextDeadline: BootTime? {
        var next = BootTime.distantFuture
        forEachDeadline { _, deadline in next = min(next, deadline ?? .distantFuture) }
        return next == .distantFuture ? nil : next
    }

    /// The names of the core's parts whose deadlines have passed. One that is listed turn after turn keeps the core
    /// thread spinning.
    package func overdueParts(now: Moment) -> [String] {
        var parts: [String] = []
        forEachDeadline { part, deadline in if deadline ?? .distantFuture <= now.boot { parts.append("\(part)") } }
        return parts
    }

    private func forEachDeadline(_ consider: (StaticString, BootTime?) -> Void) {
        if case .running(let run) = lifecycle { run.turns.forEachDeadline(consider) }
    }

    // MARK: Routing

    /// The shard of a key; nil while the node belongs to no cluster.
    package func shard(of key: Key) -> UInt16? { log.shard(of: key) }

    /// Where to send a request about a key.
    package func route(_ key: Key, now: Moment) -> Routing {
        let way: Routing = run?.router.route(key, now: now) ?? RequestRouter.beforeJoining
        assert(way != .here || mayServe(shard(of: key), now: now), "a key is routed to a node that may not serve it")
        return way
    }

    /// Where to send a query for a key's status. Unlike other requests, it cannot wait for the key's shard to be
    /// loaded.
    package func routeQuery(_ key: Key, now: Moment) -> Routing {
        run?.router.routeQuery(key, now: now) ?? RequestRouter.beforeJoining
    }

    /// Where to send a request about a shard.
    package func route(shard: UInt16, now: Moment) -> Routing {
        let way: Routing = run?.router.routeRequest(shard: shard, now: now) ?? RequestRouter.beforeJoining
        assert(way != .here || mayServe(shard, now: now), "a shard is routed to a node that may not serve it")
        return way
    }

    /// Where to ask for a page of an export. Unlike other requests it needs no working disks.
    package func routeExport(at cursor: ExportCursor, now: Moment) -> Routing {
        run?.router.routeExport(at: cursor, now: now) ?? RequestRouter.beforeJoining
    }

    /// Where to send a request about the tokens of devices: to the registry's owner.
    package func routeRegistry(now: Moment) -> Routing {
        run?.router.routeRegistry(now: now) ?? RequestRouter.beforeJoining
    }

    /// Where to send a request for the coordinator, such as one about channels.
    package func routeCoordinator() -> Routing { run?.router.routeCoordinator() ?? .nowhere(Fault(.noCoordinator)) }

    /// Where to send an admin's removal of a member or acceptance of a loss. These work below the floor too, because
    /// the cluster may need them to reach it.
    package func routeRepair() -> Routing { run?.router.routeRepair() ?? .nowhere(Fault(.noCoordinator)) }

    /// The `shardMoves` fault, with `detail`, for a request whose shard is not served. If there has been no coordinator
    /// for 3 s, it adds that failover is blocked.
    package func unserved(_ detail: String, now: Moment) -> Fault {
        run?.router.unserved(detail, now: now) ?? Fault(.shardMoves, detail)
    }

    /// The most milliseconds that a peer's data message can have been on its way.
    package func age(ofMessage header: MeshHeader, now: Moment) -> Int64 {
        run?.links.age(ofMessage: header, now: now) ?? Int64(Int32.max)
    }

    /// Whether this node has lost any of the shards in a Raft entry after `index`, even if it has them again.
    package func hasLost(anyOf shards: @autoclosure () -> [UInt16], after index: UInt64) -> Bool {
        log.losses.includeAny(of: shards(), after: index)
    }

    /// Whether `key` names a channel that this node knows and that accepts events.
    package func hasChannel(_ key: Key) -> Bool { owner.hasChannel(key) }

    /// Whether this node knows that APNs has no channel for `key`, and refuses to create one.
    package func hasLostChannel(_ key: Key) -> Bool { owner.hasLostChannel(key) }

    /// Whether this node knows a channel of the app whose events go to this APNs channel ID.
    package func servesChannel(id: [UInt8], app: UInt16) -> Bool {
        owner.servesChannel(Destination(kind: .channel, app: app, address: id))
    }
}
