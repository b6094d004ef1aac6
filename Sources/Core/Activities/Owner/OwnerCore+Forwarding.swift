package import CarillonActivityTypes
package import CarillonCards
package import CarillonCoreTypes
package import CarillonDelivery
import CarillonDevices
import CarillonEvents
import CarillonKeys
import CarillonOperations
package import CarillonPrimitives
import CarillonRows
package import Wire

/// What the node may read and set in the lower layers. Each member is documented at the declaration that it forwards
/// to.
extension OwnerCore {
    // MARK: OwnerContext

    package var settings: OwnerSettings { _read { yield context.settings } }
    package var pauses: PauseRules { _read { yield context.pauses } }
    package func setPauses(_ new: [AppPause]) { context.setPauses(new) }
    package var maySend: Bool {
        get { context.maySend }
        set { context.maySend = newValue }
    }
    package var inputReadAt: BootTime {
        get { context.inputReadAt }
        set { context.inputReadAt = newValue }
    }
    package var knowsDevices: Bool {
        get { context.knowsDevices }
        set { context.knowsDevices = newValue }
    }
    package var devicesKnownUntil: WallTime {
        get { context.devicesKnownUntil }
        set { context.devicesKnownUntil = newValue }
    }
    package var featureLevel: FeatureLevel {
        get { context.featureLevel }
        set { context.featureLevel = newValue }
    }
    package var memoryRoom: MemoryRoom {
        get { context.memoryRoom }
        set { context.memoryRoom = newValue }
    }
    package var lanesAreFull: Bool {
        get { context.lanesAreFull }
        set { context.lanesAreFull = newValue }
    }
    package var lanesAreBehind: Bool {
        get { events.scheduler.lanesAreBehind }
        set { events.scheduler.lanesAreBehind = newValue }
    }
    package var needsShortTurns: Bool { context.commitDelay.needsShortTurns(now: context.now.boot) }

    /// The last batch in which this node wrote rows of the device registry.
    package var registryBatch: UInt64 { context.shards[Shard.registry].written }
    package var retiresBefore: WallTime {
        get { context.retiresBefore }
        set { context.retiresBefore = newValue }
    }
    package var shardsByOwner: () -> [[UInt16]] {
        get { context.shardsByOwner }
        set { context.shardsByOwner = newValue }
    }
    package var appIndex: [String: UInt16] { _read { yield context.appIndex } }
    package var startWindowPercent: Int { context.commitDelay.windowPercent(now: context.now.boot) }
    package var commitWaitMilliseconds: Int64 { context.commitDelay.lastMilliseconds }

    // MARK: OwnerOutbox

    package var counters: OwnerCounters { _read { yield context.outbox.counters } }
    package var effects: [OwnerEffect] { _read { yield context.outbox.effects } }
    package func takeEffects(into taken: inout [OwnerEffect]) { context.outbox.takeEffects(into: &taken) }
    package func refuseMoved(_ origin: UInt64) { context.outbox.refuseMoved(origin) }

    // MARK: OwnedShards

    package var membersCount: Int {
        get { context.shards.membersCount }
        set { context.shards.membersCount = newValue }
    }
    package func setShardSeed(_ seed: (UInt64, UInt64)) { context.shards.setShardSeed(seed) }
    package func shard(of key: Key) -> UInt16 { context.shards.shard(of: key) }
    package func owns(_ shard: UInt16) -> Bool { context.shards.owns(shard) }
    package func serves(_ shard: UInt16) -> Bool { context.shards.serves(shard) }
    package func renew(_ shard: UInt16, epoch: UInt64, replicaCount: Int) {
        context.shards.renew(shard, epoch: epoch, replicaCount: replicaCount)
    }
    package func releases(_ shard: UInt16) -> Bool { context.shards.releases(shard) }
    package func keyCount(of shard: UInt16) -> Int { owns(shard) ? events.keys.states(in: shard).count : 0 }

    // MARK: WriteBuffer

    package var heldBackCount: Int { context.buffer.heldBackCount }
    package var backlog: Int { context.buffer.backlog }
    package var batchNumber: UInt64 { context.buffer.batchNumber }
    package func raiseBatchNumber(to least: UInt64) { context.buffer.raiseBatchNumber(to: least) }
    package func heldEffects(of shard: UInt16) -> [OwnerEffect] { context.buffer.heldEffects(of: shard) }
    package func prepareToStop() { events.writer.prepareToStop() }

    // MARK: Keys, devices and cards

    package func findOwners(with find: @escaping () -> OwnerDirectory) { rivals.findOwners = find }
    package func split(of activity: Key) -> AudienceSplit? { events.keys.split(of: activity) }
    package func home(of device: DeviceName, token: [UInt8]) -> UInt32 { registry.table.home(of: device, token: token) }
    package func legacyHome(of device: DeviceName) -> UInt32 { registry.table.legacyHome(of: device) }
    package func mayTakeOverGuest(_ device: DeviceName) -> Bool { registry.table.mayTakeOverGuest(device) }
    package func token(_ token: Destination, of activity: Key) -> HeldToken? { partRequests.token(token, of: activity) }
    package func knows(_ device: DeviceName) -> Bool { registry.table.slot(of: device) != nil }
    package func hasDevices(matching pattern: DeviceName) -> Bool {
        registry.table.devices(matching: pattern).contains(where: knows)
    }
    package func hasUpdateTokens(matching pattern: DeviceName) -> Bool {
        !events.tokens.active.tokens(matching: pattern).isEmpty
    }
    package func hasChannel(_ key: Key) -> Bool { events.keys.hasChannel(key) }
    package func hasLostChannel(_ key: Key) -> Bool { events.keys.channels[key.base]?.state == .failed }
    package func servesChannel(_ channel: Destination) -> Bool { events.keys.servesChannel(channel) }
    package func listUnconfirmedRegistryRows() -> [RowContent] { registry.listUnconfirmedRows() }
    package func isRoutine(_ list: CardList) -> Bool {
        cards.isRoutine(list) && !fullPhones.mustStore(list)
            && !registry.table.changesSeveralCards(list.cards, of: list.device)
    }

    /// Notes the apps whose pushes are waiting for the `SendBudget`, so that their keys report that as the reason for
    /// their delay.
    package func noteBudgetExhausted(apps: Set<UInt16>) { events.scheduler.exhaustedApps = apps }
}
