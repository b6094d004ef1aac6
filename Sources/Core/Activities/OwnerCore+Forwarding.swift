package import CoreTypes
package import Delivery
package import Primitives
package import Wire

/// What other modules may ask of the parts. Each member is documented in the part that it forwards to.
extension OwnerCore {
    // MARK: OwnerContext

    package var settings: OwnerSettings { _read { yield context.settings } }
    package var maySend: Bool {
        get { context.maySend }
        set { context.maySend = newValue }
    }
    package var knowsDevices: Bool {
        get { context.knowsDevices }
        set { context.knowsDevices = newValue }
    }
    package var devicesKnownUntil: Int64 {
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
    package var appIndex: [String: UInt16] { _read { yield context.appIndex } }

    // MARK: OwnerOutbox

    package var counters: OwnerCounters { _read { yield outbox.counters } }
    package var effects: [OwnerEffect] { _read { yield outbox.effects } }
    package func takeEffects(into taken: inout [OwnerEffect]) { outbox.takeEffects(into: &taken) }
    package func refuseMoved(_ origin: UInt64) { outbox.refuseMoved(origin) }

    // MARK: OwnedShards

    package var membersCount: Int {
        get { shards.membersCount }
        set { shards.membersCount = newValue }
    }
    package func setShardSeed(_ seed: (UInt64, UInt64)) { shards.setShardSeed(seed) }
    package func shard(of key: Key) -> UInt16 { shards.shard(of: key) }
    package func owns(_ shard: UInt16) -> Bool { shards.owns(shard) }
    package var shardCount: Int { shards.shardCount }
    package func serves(_ shard: UInt16) -> Bool { shards.serves(shard) }
    package func renew(_ shard: UInt16, epoch: UInt64, copies: Int) {
        shards.renew(shard, epoch: epoch, copies: copies)
    }
    package func releases(_ shard: UInt16) -> Bool { shards.releases(shard) }
    package func nameCount(of shard: UInt16) -> Int { shards.nameCount(of: shard) }

    // MARK: WriteBuffer

    package var heldBackCount: Int { buffer.heldBackCount }
    package var backlog: Int { buffer.backlog }
    package var batchNumber: UInt64 { buffer.batchNumber }
    package func raiseBatchNumber(to least: UInt64) { buffer.raiseBatchNumber(to: least) }
    package func heldEffects(of shard: UInt16) -> [OwnerEffect] { buffer.heldEffects(of: shard) }
    package func prepareToStop() { buffer.prepareToStop() }

    // MARK: KeyStore

    package var keyCount: Int { keys.keyCount }
    package var channelCounts: [String: Int] { keys.channelCounts }
    package func hasChannel(_ key: Key) -> Bool { keys.hasChannel(key) }
    package func servesChannel(_ channel: Destination) -> Bool { keys.servesChannel(channel) }
    package func traceID(eventMark: UInt64, ticket: UInt64) -> TraceID? {
        keys.traceID(eventMark: eventMark, ticket: ticket)
    }
    package func key(ofTicket ticket: UInt64) -> Key? { keys.key(ofTicket: ticket) }
    package func channelTroubles(now: Moment) -> [ChannelTroubles] { keys.channelTroubles(now: now) }
    package func newestRecord(of key: Key) -> Record? { keys.newestRecord(of: key) }

    // MARK: RightsCheck

    package func withheldEvents(longerThan milliseconds: Int64, now: Moment) -> [WithheldEvents] {
        inspector.access.withheldEvents(longerThan: milliseconds, now: now)
    }

    // MARK: DeviceRegistry

    package var deviceTokenCount: Int { registry.deviceTokenCount }
    package func deviceToken(of name: DeviceName, _ kind: Destination.Kind, attributesType: [UInt8]) -> Destination? {
        registry.deviceToken(of: name, kind, attributesType: attributesType)
    }
    package func listUnconfirmedRegistryRows() -> [RowContent] { registry.listUnconfirmedRows() }

    // MARK: UpdateTokens

    package var tokenCount: Int { tokens.tokenCount }
    package var quarantinedCount: Int { tokens.quarantinedCount }
    package var deadKeptCount: Int { tokens.deadKeptCount }
    package func tokenCounts(app: UInt16) -> (all: Int, refused: Int) { tokens.tokenCounts(app: app) }

    // MARK: DeliveryMonitor

    package func ageOfNewestUnsent(now: Moment) -> Int64 { inspector.monitor.ageOfNewestUnsent(now: now) }
    package var missedCount: Int { inspector.monitor.missedCount }
    package var tokenlessCount: Int { inspector.monitor.tokenlessCount }
    package func stampsAhead(now: Moment) -> (names: Int, first: String, seconds: Int64)? {
        inspector.monitor.stampsAhead(now: now)
    }

    // MARK: PushToStart

    package var startsPendingCount: Int { starts.records.awaitedCount }
    package var shardsWithStarts: [UInt16] { starts.sender.shards }

    // MARK: SendScheduler

    package var waitingCount: Int { scheduler.waitingCount }
    package var admissionCounters: AdmissionCounters { scheduler.admissionCounters }

    // MARK: Dispatcher

    package func use(_ rights: any CallerRights, now: Moment) { dispatcher.use(rights, now: now) }

    // MARK: Registrar

    package func observe(registry rows: [RowContent], isWhole: Bool = false) {
        registrar.observe(registry: rows, isWhole: isWhole)
    }

    // MARK: TokenRejections

    package func startTokensDoubted(app: UInt16, now: Moment) -> Int {
        rejections.startTokensDoubted(app: app, now: now)
    }
    package func tokensDoubted(app: UInt16, now: Moment) -> Int { rejections.tokensDoubted(app: app, now: now) }

    // MARK: ShardHandoff

    package func relinquish(_ numbers: [UInt16]) { handoff.relinquish(numbers) }
    @discardableResult package func pause(_ shard: UInt16) -> Bool { handoff.pause(shard) }
    package func isQuiet(_ shard: UInt16) -> Bool { handoff.isQuiet(shard) }
    package func isSendingFragile(in shard: UInt16) -> Bool { handoff.isSendingFragile(in: shard) }
    package func awaitsRecalled(in shard: UInt16) -> Bool { handoff.awaitsRecalled(in: shard) }
    package func passOnAlerts(of shard: UInt16) -> Bool { handoff.passOnAlerts(of: shard) }

    // MARK: ShardLoader

    package var retiresBefore: Int64 {
        get { loader.retiresBefore }
        set { loader.retiresBefore = newValue }
    }
    package func noteUnconfiguredChannel(_ key: Key, exists: Bool) {
        loader.noteUnconfiguredChannel(key, exists: exists)
    }
    package func adopt(_ adoptions: [Adoption], now: Moment) -> RecoverySummary { loader.adopt(adoptions, now: now) }
    package func beginAdopting(_ adoption: Adoption, now: Moment) { loader.beginAdopting(adoption, now: now) }
    package var rowsTooNew: Int { loader.rowsTooNew }
    package func readAhead(tokens rows: ArraySlice<RowContent>, of shard: UInt16) -> [RowContent] {
        loader.readAhead(tokens: rows, of: shard)
    }
    package func useApps(of new: OwnerSettings, now: Moment) { loader.useApps(of: new, now: now) }
    package func appsWithoutSettings(now: Moment) -> [UnknownApp] { loader.appsWithoutSettings(now: now) }
    package func adoptUnread(firstApp: Int, now: Moment) { loader.adoptUnread(firstApp: firstApp, now: now) }

    // MARK: KeyInspector

    package func lateStates(longerThan milliseconds: Int64, now: Moment) -> [LateStates] {
        inspector.lateStates(longerThan: milliseconds, now: now)
    }
    package func recentMisses(atMost count: Int, now: Moment) -> (count: Int, rows: [NameRow]) {
        inspector.recentMisses(atMost: count, now: now)
    }
    package func tokenlessNames(atMost count: Int, now: Moment) -> [NameRow] {
        inspector.tokenlessNames(atMost: count, now: now)
    }
    package var fillings: [(setting: String, count: Int, most: Int)] { inspector.fillings }
    package func worstNames(atMost count: Int, now: Moment) -> [NameRow] {
        inspector.worstNames(atMost: count, now: now)
    }
    package func names(
        holding text: [UInt8], from first: Int, atMost count: Int, now: Moment
    ) -> (rows: [NameRow], next: Int?) { inspector.names(holding: text, from: first, atMost: count, now: now) }
    package func names(called text: String, now: Moment) -> [NameRow] { inspector.names(called: text, now: now) }
    package func startCounts(of key: Key) -> [String: Int] { inspector.startCounts(of: key) }
    package func followerPage(
        of key: Key, holding text: [UInt8], from first: Int, atMost count: Int
    ) -> (rows: [ActivityToken], next: Int?) {
        inspector.followerPage(of: key, holding: text, from: first, atMost: count)
    }
    package func view(of key: Key, now: Moment) -> NameView? { inspector.view(of: key, now: now) }
    package func startsOnUnknownChannel(_ key: Key) -> Bool { inspector.startsOnUnknownChannel(key) }
    package func tokenFault(of key: Key) -> TokenFault? { inspector.tokenFault(of: key) }

    // MARK: PhoneLookup

    package func phones(_ text: String, now: Moment) -> (rows: [PhoneRow], isWhole: Bool) {
        PhoneLookup(
            context: context, shards: shards, registry: registry, tokens: tokens, starts: starts, inspector: inspector
        ).phones(text, now: now)
    }
}
