import Codes
import CoreTypes
package import Delivery
import LiveActivity
package import Wire

/// The part of a node that serves the shards it owns: gives events their versions and stamps, decides with the budgets
/// when they leave, follows what becomes of them, and keeps tokens. Pure: time comes in, effects go out. Runs on the
/// core thread.
///
/// One turn is any number of `handle`, `adopt` and `relinquish` calls and one `endTurn`, which closes the turn's batch
/// of rows; `takeEffects` then says what is to be done. A take-over works like a restart of one shard: `adopt` loads
/// its rows, and the same rules decide what is sent again.
///
/// Each folder beside this file has the tables of one subject, which keep their own indexes and counts, and the
/// extensions that join them with rows, budgets and answers.
package final class OwnerCore {
    /// The settings at startup, with the apps as last reloaded.
    package internal(set) var settings: OwnerSettings
    /// Counts since the start.
    package internal(set) var counters = OwnerCounters()
    /// Whether names may be released to lanes: false while the node has no lease. The lanes themselves hold back
    /// records that were released earlier.
    package var maySend = true
    /// How many nodes share the shards, including nodes that are down.
    package var membersCount = 1
    /// Whether this node has received the device registry. Starts wait until it has.
    package var knowsDevices = true
    /// The time before which all registrations of devices have reached this node, in milliseconds since 1970. A later
    /// start that finds no token waits for it to advance.
    package var devicesKnownUntil = Int64.max
    /// Whether released records still wait for room in the lanes' mailboxes. Further events then wait here and
    /// conflate.
    package var lanesAreFull = false

    /// The time of the input that is being handled.
    var now = Moment(wallMilliseconds: 0, bootMilliseconds: 0)
    /// What the caller has not taken yet.
    package internal(set) var effects: [OwnerEffect] = []
    /// `settings.mutant`, which is read on the way of every event.
    let mutant: Mutant?
    package internal(set) var appIndex: [String: UInt16]

    // MARK: Moves/: adopting and handing over

    var shardSeed: (UInt64, UInt64)
    var shards = [ShardPlace](repeating: ShardPlace(), count: Int(Shard.registry) + 1)
    var unread = UnreadRows()
    /// The names whose records were recalled for a hand-over since the last turn ended.
    var recalledNames: [Name] = []
    /// How many `LastReceipts` were given in this turn.
    var lastReceiptsCount = 0
    /// Records accepted before this time (milliseconds since 1970) come from a backup. They are not sent again, because
    /// devices may show newer ones.
    package var retiresBefore = Int64.min

    // MARK: Lifetimes/: making and forgetting

    var names = NameTable()
    var channels = KnownChannels()
    /// When names may be old enough to be forgotten.
    var aging = TimeLine<Name>()
    var deletions = Deletions()
    /// The tickets of names that were forgotten in this turn, if lanes may have their offers.
    var forgottenTickets: [UInt64] = []

    // MARK: Events/: publishing, storing, releasing and settling

    var openBatch = OpenBatch()
    var gate = Gate()
    var admission: Admission
    var expiries = Expiries()
    var isStopping = false
    /// True while disk writes fail. Events are refused meanwhile.
    var storeIsFailing = false
    /// The callers' current rights (nil allows everything), and when they took effect, in milliseconds since boot.
    var rights: (any CallerRights)?
    var rightsSince = Int64.min
    /// Names with an event held back because its producer lacks the right to publish it, and when the hold began.
    var withheld: [Name: Int64] = [:]
    /// A reused buffer for the tickets that Admit releases.
    private var released: [UInt64] = []

    // MARK: Tokens/: update tokens

    var tokens = TokenTable()
    var quarantine = Quarantine()
    /// The retry schedule of refused tokens, by app.
    var trials: [UInt16: TokenTrials] = [:]

    // MARK: Starts/: the registry of devices, and push-to-start

    var deviceTable = DeviceTable()
    /// What has been read of the registry ahead of its adoption.
    var nextRegistry: DeviceTable?
    /// Tables that are not used any more. Freeing a million tokens in one turn would take a second.
    var formerRegistries: [DeviceTable] = []
    var unusedDeviceTokens: UnusedDeviceTokens
    /// Limits how many refused device tokens the next starts may try, by app.
    var startTrials: [UInt16: StartTrials] = [:]
    var starts = StartTable()
    var startHistory = StartHistory()
    /// Names whose start waits for the tokens of devices, and the next look at them, in milliseconds since boot.
    var startsAwaitingDevices: Set<Name> = []
    var devicesLookAt = Int64.min
    /// Alerts that ordinary tokens get in the place of a start, until their lanes have settled them.
    var fallbacks = Fallbacks()

    // MARK: Status/: what operators are told

    /// The names whose devices lack the newest state, by when that began.
    var unsent = TimeLine<Name>()
    var misses = Misses()
    /// The destinations whose pushes are being retried, by name.
    var stragglers = LargeMap<Name, Stragglers>()
    /// Names whose stamps were far in the future at take-over.
    var futureStamped: Set<Name> = []

    /// Makes a core that owns nothing. `shardSeed` is the cluster's.
    package init(
        settings: OwnerSettings, admission: AdmissionSettings = AdmissionSettings(),
        shardSeed: (UInt64, UInt64) = (0, 0)
    ) {
        self.settings = settings
        self.shardSeed = shardSeed
        mutant = settings.mutant
        unusedDeviceTokens = UnusedDeviceTokens(keepMilliseconds: settings.deviceTokenKeepMilliseconds)
        var admission = admission
        // Leave room for every name, even adopted ones beyond `keysMax`, so that a release request never fails.
        admission.ticketsMax = Int(Int32.max)
        self.admission = Admission(settings: admission)
        appIndex = Dictionary(
            zip(settings.apps, (0..<settings.apps.count).map { UInt16(truncatingIfNeeded: $0) }),
            uniquingKeysWith: { first, _ in first })
    }

    /// A node may begin anew within its process, and names, their tokens and their starts hold each other.
    deinit {
        tokens.dissolve()
        for name in names.slots { name?.vacate() }
    }

    /// Sets the seed that hashes keys to shards, for a node that started without the cluster's charter. Ignored once a
    /// shard is owned.
    package func setShardSeed(_ seed: (UInt64, UInt64)) {
        guard !shards.contains(where: \.isOwned) else { return }
        shardSeed = seed
    }

    /// The shard of a key.
    package func shard(of key: Key) -> UInt16 { Wire.shard(of: key, seed: shardSeed) }

    /// Whether the shard is served here.
    package func owns(_ shard: UInt16) -> Bool { Int(shard) < shards.count && shards[Int(shard)].isOwned }

    // MARK: Turns

    /// Takes one input.
    package func handle(_ input: OwnerInput, now: Moment) {
        self.now = now
        if let origin = callerOfStuckShard(input) { return refuseStuck(origin) }
        switch input {
        case .publish(let publish): self.publish(publish)
        case .publishToBoth(let channel, let activity):
            publish(channel, and: activity)
        case .get(let origin, let key, let instance): get(origin, key, instance)
        case .status(let origin, let eventID, let key, let instance): status(origin, eventID, key, instance)
        case .register(let registration): register(registration)
        case .unregister(let registration, let end): unregister(registration, end)
        case .registerDevice(let registration): registerDevice(registration)
        case .unregisterDevice(let registration): unregisterDevice(registration)
        case .deviceTokenRefused(let destination, let fault): hearRefusal(of: destination, fault)
        case .deviceTokenUsed(let destination): noteUse(of: destination)
        case .showActivity(let origin, let key): showActivity(origin, key)
        case .forget(let origin, let key): forget(origin, key.base)
        case .channelChanged(let key, let entry): setChannel(key.base, entry)
        case .committed(let shard, let batch): committed(shard, upTo: batch)
        case .storeFailed(let batch): storeFailed(batch)
        case .storeRecovered: storeIsFailing = false
        case .report(let reports): for report in reports { settle(report) }
        case .tick: break
        }
    }

    /// Ends a turn: releases what is due and closes the batch. Call it after the inputs of every turn, and when
    /// `nextDeadline` passes.
    package func endTurn(now: Moment) {
        self.now = now
        gate.watch(now: now.bootMilliseconds)
        lastReceiptsCount = 0
        putRecalledBack()
        tryTokens()
        resumeStartsAwaitingDevices()
        releaseDue()
        if mayRelease { settleExpired() }
        forgetUnused()
        withdrawForgotten()
        if mayRelease { offerFallbacksAgain() }
        watchStarts()
        for key in channels.watch.takeReminders(now: now.bootMilliseconds) { effects.append(.channelLost(key)) }
        deleteRemains()
        freeFormerRegistries()
        tokens.freeSome()
        closeBatch()
    }

    /// Appends what is to be done, in order, and forgets it.
    package func takeEffects(into taken: inout [OwnerEffect]) {
        guard !taken.isEmpty else { return swap(&taken, &effects) }
        taken += effects
        effects.removeAll(keepingCapacity: true)
    }

    /// When a turn is due even if nothing happens, in milliseconds since boot.
    package var nextDeadline: Int64? {
        guard formerRegistries.isEmpty, !tokens.hasMoreToFree, recalledNames.isEmpty else {
            return now.bootMilliseconds + 1
        }
        let next = min(
            mayRelease ? admission.nextDeadline ?? .max : .max, remainsDeadline ?? .max, openBatch.settlementsAt,
            startsAwaitingDevices.isEmpty ? .max : max(devicesLookAt, now.bootMilliseconds + 1))
        return next == .max ? nil : next
    }

    /// Admit also pauses when too many effects wait for replication. Events keep conflating meanwhile.
    private var mayRelease: Bool {
        maySend && !lanesAreFull && !storeIsFailing && backlog < settings.pendingOffersMax + settings.pendingRepliesMax
    }

    private func releaseDue() {
        guard mayRelease else { return }
        var due = released
        released = []
        admission.release(now: now, atMost: settings.releasesPerTurn, into: &due)
        for ticket in due { if let name = names[ticket: ticket] { takeTurn(name) } }
        due.removeAll(keepingCapacity: true)
        released = due
    }

    // MARK: Status

    /// Names in memory.
    package var keyCount: Int { names.count }
    /// Registered update tokens.
    package var tokenCount: Int { tokens.count }
    /// Push-to-start and ordinary tokens of devices.
    package var deviceTokenCount: Int { deviceTable.count }
    /// Update tokens in quarantine, without those that APNs calls dead.
    package var quarantinedCount: Int { quarantine.count - deadKeptCount }
    /// Update tokens that are kept for a while although APNs calls them dead.
    package var deadKeptCount: Int { quarantine.deadCounts.values.reduce(0, +) }
    /// How many update tokens an app has, and how many of them APNs refuses, without those that it calls dead.
    package func tokenCounts(app: UInt16) -> (all: Int, refused: Int) {
        let refused = quarantine.refusedCounts[app] ?? 0
        return (refused + (tokens.counts.byApp[app] ?? 0), refused)
    }
    /// Starts whose update token is awaited.
    package var startsPendingCount: Int { starts.awaitedCount }
    /// The channels of the cluster, by the name of their app.
    package var channelCounts: [String: Int] { channels.countsByApp }
    /// Shards that are served here, the registry among them.
    package var shardCount: Int { shards.count { $0.isOwned } }
    /// Names that wait for Admit.
    package var waitingCount: Int { admission.waitingCount }
    /// What Admit counted.
    package var admissionCounters: AdmissionCounters { admission.counters }
    /// Effects that wait for disk and copies.
    package var heldBackCount: Int { gate.count }
    /// Those of them that count against the limits of the whole node and the producers' credit. What waits for stuck
    /// shards is left out, because refusing or slowing others would not make it less.
    package var backlog: Int { gate.count - min(gate.stuckCount, settings.stuckEffectsMax) }

    // MARK: Channels

    private func setChannel(_ key: Key, _ entry: ChannelEntry?) {
        let isRevised = channels[key].map { $0.revision != entry?.revision } ?? false
        let doubted = channels.watch.doubtedChannels(of: key)
        let wasDeleted = entry == nil && channels[key]?.state == .deleting
        channels.set(key, to: entry, now: now.bootMilliseconds)
        if wasDeleted, case let shard = shard(of: key), owns(shard), !serves(shard) {
            shards[Int(shard)].deletedChannels.append(key)
        }
        guard let name = names[key] else { return }
        // A new channel of this name has other followers, and begins afresh.
        guard !wasDeleted else { return forget(name, unoffered: .failed(reason: "channel-deleted")) }
        let app = name.account.app
        name.account = channels.account(of: key, app: app)
        let destinations = channels.destinations(of: key, app: app)
        name.setChannels(destinations, isRevised: isRevised, doubted: doubted, now: now)
        if mutant == .newChannelLacksNothing { for channel in name.owed { channel.has = name.lastSequence } }
        // A channel that has left the catalogue has no followers to be late for.
        if entry == nil { name.unsentSinceMilliseconds = nil }
        review(name)
    }

    // MARK: Answers

    func refuse(_ origin: UInt64, _ code: Code, _ detail: String = "", at place: String = "") {
        counters.refused += 1
        if code == .overloaded { counters.overloaded += 1 }
        let wait = code == .shardMoves ? settings.moveRetryMilliseconds : settings.overloadRetryMilliseconds
        // The limits of a producer that are checked here count what is stored, so waiting does not help.
        let retry = code.retryable && code != .producerLimit ? wait : nil
        effects.append(.reply(origin: origin, .refused(Fault(code, detail, at: place), retryMilliseconds: retry)))
    }

    /// Refuses without a retry time, because only a higher limit or a deletion makes room.
    func refuseAtLimit(_ origin: UInt64, _ subject: String, _ limit: String, setting: String) {
        counters.refused += 1
        counters.overloaded += 1
        let fault = Fault(.overloaded, "\(subject) has reached its limit of \(limit); raise limits.\(setting)")
        effects.append(.reply(origin: origin, .refused(fault, retryMilliseconds: nil)))
    }

    func refuseAtKeyLimit(_ origin: UInt64) {
        refuseAtLimit(origin, "this node", "\(settings.keysMax) channels and activities", setting: "keys")
    }

    func refuseNotStored(_ origin: UInt64) {
        refuse(origin, .notStored, "disk writes are failing")
    }

    /// The caller of a request about a stuck shard. Its answer would stay in the gate long after the caller has left.
    private func callerOfStuckShard(_ input: OwnerInput) -> UInt64? {
        guard gate.stuckCount > 0, let (origin, first, second) = subject(of: input) else { return nil }
        return gate.isStuck(first) || gate.isStuck(second ?? first) ? origin : nil
    }

    /// The code is the one with which the gateway gives a request up, because the same holds: an earlier attempt may
    /// have been accepted.
    func refuseStuck(_ origin: UInt64) {
        guard !storeIsFailing else { return refuseNotStored(origin) }
        refuse(origin, .noAnswer, "too few replicas of the shard are confirming writes; run `carillon status`")
    }

    package func refuseMoved(_ origin: UInt64) {
        refuse(origin, .shardMoves)
    }

    /// Answers once everything written of the shard so far is committed.
    func answerAfterWrites(_ shard: UInt16, _ origin: UInt64, _ reply: Reply) {
        afterWrites(shard, .reply(origin: origin, reply))
    }
}

extension OwnerCore {
    /// The number of the batch that the current turn writes.
    package var batchNumber: UInt64 { openBatch.number }

    package func raiseBatchNumber(to least: UInt64) { openBatch.raiseNumber(to: least) }

    /// Whether the channel exists and takes events.
    package func hasChannel(_ key: Key) -> Bool { channels[key.base]?.takesEvents == true }

    /// Whether the events of some key go to this APNs channel.
    package func servesChannel(_ channel: Destination) -> Bool { channels.serves(channel) }

    /// Notes whether the cluster has a channel whose app is not configured here.
    package func noteUnconfiguredChannel(_ key: Key, exists: Bool) { unread.noteChannel(key, exists: exists) }

    /// The effects that wait for a commit of the shard.
    package func heldEffects(of shard: UInt16) -> [OwnerEffect] { Array(gate.effects(of: shard)) }

    /// The token that this node would use for a device.
    package func deviceToken(of name: DeviceName, _ kind: Destination.Kind, attributesType: [UInt8]) -> Destination? {
        deviceTable.token(of: name, kind, attributesType)?.destination
    }
}
