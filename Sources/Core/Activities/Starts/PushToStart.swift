import CoreTypes
import Delivery

/// Push-to-start: one start per device and instance, sent at most once, its fallback alert, and what is known of it
/// afterwards.
final class PushToStart {
    /// For how long a registration shows that the activity runs, in milliseconds. Few apps report that a user has
    /// closed one, and a start that is wrongly left out would never come.
    private static let runningMilliseconds: Int64 = 600_000
    /// The reason of a start whose token was unregistered before APNs had taken it.
    private static var unregistered: String { "unregistered" }

    private(set) var table = StartTable()
    private(set) var startHistory = StartHistory()
    /// Alerts that ordinary tokens get in the place of a start, until their lanes have settled them.
    private(set) var fallbacks = Fallbacks()

    private let context: OwnerContext
    private let outbox: OwnerOutbox
    private let shards: OwnedShards
    private let buffer: WriteBuffer
    private let keys: KeyStore
    private let registry: DeviceRegistry
    private let tokens: UpdateTokens

    init(
        context: OwnerContext, outbox: OwnerOutbox, shards: OwnedShards, buffer: WriteBuffer, keys: KeyStore,
        registry: DeviceRegistry, tokens: UpdateTokens
    ) {
        self.context = context
        self.outbox = outbox
        self.shards = shards
        self.buffer = buffer
        self.keys = keys
        self.registry = registry
        self.tokens = tokens
    }

    private var now: Moment { context.now }

    /// Starts whose update token is awaited.
    var startsPendingCount: Int { table.awaitedCount }

    /// Whether a lane has a start or a fallback alert.
    var isSending: Bool { table.isSending || !fallbacks.isEmpty }

    /// The shards whose starts are being sent.
    var shardsWithStarts: [UInt16] { table.shardsSending }

    /// Records the producer that created the name, unless one is recorded already.
    func noteCreator(_ name: Name, _ producer: [UInt8]) {
        if keys.setCreator(producer, of: name) { table.noteCreator(of: name) }
    }

    /// Chooses the push-to-start tokens that a start goes to. Writes one row for each target device in the batch that
    /// the offer waits for, so no start is sent without its row. Returns the outcome if no device is left.
    func chooseDevices(for sending: Sending, of name: Name) -> EventOutcome? {
        let record = sending.record
        guard let audience = StartAudience(packed: record.audience) else { return nil }
        var firstFailure: StartState?
        let mayTry = registry.mayTryDevices(name.account.app)
        // Starts that waited were accepted below the limit, so it is checked again. That happens once for all devices:
        // the receipt could not say that some of them were left out.
        let most = sending.startsMax ?? context.settings.startsPerProducerMax
        let isAtLimit = shards.hasReached(most, startCount(of: record.producer, name))
        for device in registry.table.devices(of: audience, app: name.account.app) {
            if let known = table[name]?.place(of: device, record.instance), let state = table[name]?.all[known].state {
                if state == .joined { sending.foundRunning = true }
                firstFailure = firstFailure ?? state
                continue
            }
            if runsAlready(record, on: device, name) {
                sending.foundRunning = true
                if !isAtLimit { putJoined(name, device, record.instance) }
                continue
            }
            if isAtLimit { outbox.counters.startsDropped += 1 }
            guard !isAtLimit, hasRoomForStart(name) else {
                firstFailure = firstFailure ?? .limited
                continue
            }
            let start = makeStart(name, device, audience, record, ifRefused: mayTry)
            if let destination = start.destination {
                let follower = Follower(destination, instance: nil, since: name.offerCount)
                follower.registrant = registry.table.token(destination)?.registrant ?? 0
                sending.devices.append(follower)
            } else {
                firstFailure = firstFailure ?? start.state
            }
            putStart(name, start)
            // A fallback alert rings like a start, so it counts towards the hourly limit and is subject to it.
            if start.state.hasFailed, !isLimited(device, StartTime.number(of: record.producer)),
                sendFallback(name, device, sending, audience)
            {
                countStart(name.shard, device, StartTime.number(of: record.producer))
            }
        }
        outbox.counters.startsSent += UInt64(sending.devices.count)
        if !audience.followsChannel {
            outbox.counters.startsByType.sent(
                sending.devices.count, app: name.account.app, audience.attributesType, now: now)
        }
        guard sending.devices.isEmpty else { return nil }
        return sending.foundRunning ? .superseded : .failed(reason: (firstFailure ?? .tokenless).name)
    }

    /// Whether the app has begun the instance itself on the device. A token that came after the start without naming
    /// its instance proves nothing: it may be a late one of the instance before.
    private func runsAlready(_ start: Record, on device: DeviceName, _ name: Name) -> Bool {
        // An app may register its token without naming the user.
        [device.user, []].contains { user in
            let owner = TokenOwner(name: name, instance: start.instance, user: user, device: device.device)
            guard let token = tokens.active[owner],
                start.acceptedAtMilliseconds - token.registeredAtMilliseconds < Self.runningMilliseconds
            else { return false }
            // A token can only precede the first event of a later instance by naming it, which a restart can see too.
            return start.instance == 1 || token.forestallsStart
                || token.followsSinceMilliseconds < start.acceptedAtMilliseconds
        }
    }

    private func putJoined(_ name: Name, _ device: DeviceName, _ instance: UInt32) {
        guard hasRoomForStart(name) else { return }
        let since = now.wallMilliseconds
        putStart(name, DeviceStart(name: device, instance: instance, state: .joined, sinceMilliseconds: since))
    }

    private func makeStart(
        _ name: Name, _ device: DeviceName, _ audience: StartAudience, _ record: Record, ifRefused mayTry: Bool
    ) -> DeviceStart {
        let producer = StartTime.number(of: record.producer)
        var start = DeviceStart(
            name: device, instance: record.instance, state: .tokenless, sinceMilliseconds: now.wallMilliseconds)
        guard let token = registry.table.startToken(of: device, for: audience.attributesType) else { return start }
        if let fault = token.fault, !registry.mayUse(token, ifRefused: mayTry) {
            start.state = .refused
            start.reason = fault.name
        } else if isLimited(device, producer) {
            start.state = .limited
            outbox.counters.startsLimited += 1
            outbox.emit(.notice(.startLimited(app: device.app)))
        } else {
            start.state = .sending
            start.destination = token.destination
            start.attributesType = audience.attributesType
            countStart(name.shard, device, producer)
        }
        return start
    }

    /// The number of starts that count against a producer's limit: those remembered with the names of the name's
    /// creator, or those that the producer has sent in the last hour, whichever are more.
    func startCount(of producer: [UInt8], _ name: Name?) -> Int {
        max(table.countsByCreator[name?.creator ?? producer], startHistory.count(of: StartTime.number(of: producer)))
    }

    private func hasRoomForStart(_ name: Name) -> Bool {
        guard table[name]?.all.count ?? 0 >= context.settings.startsPerActivityMax else { return true }
        outbox.counters.startsDropped += 1
        return false
    }

    private func putStart(_ name: Name, _ start: DeviceStart) {
        table.put(start, of: name)
        writeStart(name, start)
    }

    /// Stops the starts and fallback alerts that are still being tried for a token that was unregistered. Its user may
    /// have signed out.
    func recallStarts(from token: Destination, changed: (Name) -> Void) {
        for fallback in fallbacks.remove(token) {
            buffer.afterWrites(
                fallback.name.shard, .offer(PushItem(recalling: fallback.item.ticket, upTo: .max), [token]))
        }
        for name in table.names(sendingTo: token) {
            for sending in name.unsettled { recall(sending, from: token, name) }
            changed(name)
        }
    }

    private func recall(_ start: Sending, from token: Destination, _ name: Name) {
        for device in start.devices where device.destination == token && !device.hasLeft {
            // Otherwise the report of its lane says whether it has arrived.
            if device.underWay == nil, let (place, _) = startUnderWay(start, on: device, name) {
                setStart(name, place, .refused, reason: Self.unregistered)
            }
            buffer.recall(from: device, of: name)
            name.dismiss(device, now: now)
        }
    }

    private func writeStart(_ name: Name, _ start: DeviceStart) {
        buffer.write(name, .start, DeviceRows.startKey(name.rowKey, start.name), DeviceRows.startValue(start))
    }

    private func setStart(_ name: Name, _ place: Int, _ state: StartState, reason: String = "") {
        guard var start = table[name]?.all[place] else { return }
        (start.state, start.reason, start.sinceMilliseconds) = (state, reason, now.wallMilliseconds)
        putStart(name, start)
        table.watchForToken(of: start, name, now: now)
    }

    /// Deletes the rows of the starts that were being sent, which then do not count towards the hourly limit either.
    func removeStartsUnderWay(_ name: Name) {
        for start in table.takeUnderWay(of: name) {
            buffer.write(name, .start, DeviceRows.startKey(name.rowKey, start.name), nil)
            if startHistory.removeLast(of: start.name, in: name.shard) { writeTimes(name.shard, start.name) }
        }
    }

    /// Records APNs' answer to a start.
    func noteStart(_ report: LaneReport, on device: Follower, _ sending: Sending, _ name: Name) {
        guard let (place, start) = startUnderWay(sending, on: device, name),
            let audience = StartAudience(packed: sending.record.audience)
        else { return }
        switch report.outcome {
        case .accepted: setStart(name, place, audience.followsChannel ? .channel : .pending)
        case .unknown:
            setStart(name, place, .unknown)
            if context.mutant == .fallbackAfterLostAnswer { _ = sendFallback(name, start.name, sending, audience) }
        case .failed(_, let reason), .gone(_, let reason, _):
            setStart(name, place, .refused, reason: reason)
            // The start already counted towards the hourly limit, so its fallback does not.
            _ = sendFallback(name, start.name, sending, audience)
        case .expired, .superseded, .stale, .overloaded:
            guard !device.lacks(sending) else { return }
            setStart(name, place, .refused, reason: device.hasLeft ? Self.unregistered : "expired")
        case .deferred: break
        }
    }

    /// Records that a start will not be offered again to the devices whose lanes gave it back. A superseded start is
    /// recalled from the others, where it could begin an activity beside that of the next instance.
    func giveUpStarts(of sending: Sending, _ name: Name, as outcome: EventOutcome) {
        for device in sending.devices where device.lacks(sending) {
            if device.hasUnderWay(sending) {
                if outcome == .superseded { buffer.recall(from: device, of: name) }
            } else if let (place, _) = startUnderWay(sending, on: device, name) {
                setStart(name, place, .refused, reason: "expired")
            }
        }
    }

    private func startUnderWay(_ sending: Sending, on device: Follower, _ name: Name) -> (
        place: Int, start: DeviceStart
    )? {
        guard let place = table[name]?.placeOfStart(where: { $0.destination == device.destination }),
            let start = table[name]?.all[place], start.state == .sending,
            start.instance == sending.record.instance
        else { return nil }
        return (place, start)
    }

    /// The update token has come: the start is no longer awaited. If the token is certainly of this instance, a start
    /// that has not arrived yet would begin a second activity, so it is recalled.
    func joinStart(_ token: TokenEntry, of instance: UInt32, _ input: RegisterInput) {
        let (name, device) = (token.name, input.deviceName)
        guard device.isNamed else { return }
        if input.instance != nil, instance > 1, name.mayYetStart(instance) { token.forestallsStart = true }
        let place = table[name]?.placeOfStart { start in
            start.instance == instance && device.mayMean(start.name)
                && (start.state.awaitsToken || start.state == .overdue || start.state == .sending)
        }
        guard let place, let start = table[name]?.all[place] else { return }
        setStart(name, place, .joined)
        guard start.state == .sending, input.instance != nil || instance == 1, let destination = start.destination
        else { return }
        // A request that is out already is still answered, and that answer counts for the receipt.
        for sending in name.unsettled where sending.isStart && sending.record.instance == instance {
            sending.foundRunning = true
            recall(sending, from: destination, name)
        }
    }

    /// Records the app's report that the activity is over on a device, which a dead token alone would not prove.
    /// `known` is the owner of the token just removed; nil if the token was unknown.
    func noteEnd(_ end: ActivityEnd, _ input: RegisterInput, _ known: TokenOwner?) {
        guard let name = known?.name ?? keys.names[input.key] else { return }
        // An app may report a dismissal hours after the end, so an unknown token need not be of the newest instance.
        guard let instance = known?.instance ?? input.instance ?? (name.instance == 1 ? 1 : nil) else { return }
        var device = input.deviceName
        if let known, !known.device.isEmpty {
            device.device = known.device
            if !known.user.isEmpty { device.user = known.user }
        }
        guard device.isNamed, device.isShort else { return }
        let state: StartState = end == .dismissed ? .dismissed : .ended
        var place = table[name]?.place(of: device, instance)
        if place == nil, device.user.isEmpty {
            place = table[name]?.placeOfStart { $0.instance == instance && device.mayMean($0.name) }
        }
        if let place { return setStart(name, place, state) }
        // Only dismissals of the current instance are ever looked up.
        guard end == .dismissed, instance == name.instance, hasRoomForStart(name) else { return }
        guard mayNoteDismissal(name, input, hadToken: known != nil) else { return outbox.counters.startsDropped += 1 }
        putStart(
            name, DeviceStart(name: device, instance: instance, state: state, sinceMilliseconds: now.wallMilliseconds))
    }

    /// Bounds dismissals, which are kept as long as the name. One that replaces a token counts against the token limit.
    /// Those of unknown devices have their own limit, because a producer could invent any number.
    private func mayNoteDismissal(_ name: Name, _ input: RegisterInput, hadToken: Bool) -> Bool {
        noteCreator(name, input.producer)
        let creator = name.creator
        // A dismissal that was turned into an end is still remembered.
        guard !shards.hasReached(input.tokensMax, table.countsByCreator[creator]) else { return false }
        let count = table.dismissalsByCreator[creator]
        guard hadToken else { return count < context.settings.unknownDeviceDismissalsMax }
        return !shards.hasReached(input.tokensMax, tokens.tokenCount(of: creator) + count)
    }

    /// Whether the user took this instance off the screen of a device that the start is for.
    func wasDismissed(_ name: Name, _ event: PublishInput) -> Bool {
        guard let audience = event.audience, let list = table[name], list.dismissals > 0 else { return false }
        return registry.table.devices(of: audience, app: name.account.app).contains { device in
            list.place(of: device, name.instance).map { list.all[$0].state == .dismissed } ?? false
        }
    }

    /// Whether no device is known to have had the newest instance, and no start is on its way to one.
    func reachedNobody(_ name: Name) -> Bool {
        guard name.tokenCount == 0, !name.unsettled.contains(where: \.isStart) else { return false }
        return (table[name]?.all ?? []).allSatisfy { $0.instance != name.instance || $0.state.hasFailed }
    }

    /// Reports starts whose update token is overdue, and drops start times older than an hour.
    func watchStarts() {
        while let (name, place, waited) = table.takeOverdue(
            after: context.settings.startTokenWaitMilliseconds, now: now)
        {
            guard let start = table[name]?.all[place] else { continue }
            setStart(name, place, .overdue)
            outbox.counters.startsOverdue += 1
            outbox.counters.startsByType.overdue(app: start.name.app, start.attributesType, now: now)
            outbox.emit(.notice(.startOverdue(app: start.name.app, waitedMilliseconds: waited)))
        }
        while let device = startHistory.takeDue(now: now) { dropOldTimes(device) }
    }

    /// Whether the device has reached its hourly limit. Starts are counted per producer, so that one cannot use up
    /// another's allowance, and per owner. With several producers or owners a device may get more in total.
    private func isLimited(_ device: DeviceName, _ producer: UInt32) -> Bool {
        startHistory.count(of: producer, on: device, now: now)
            >= min(context.settings.startsPerDeviceHourMax, DeviceRows.timesMax)
    }

    private func countStart(_ shard: UInt16, _ device: DeviceName, _ producer: UInt32) {
        dropOldTimes(device)
        startHistory.add(
            StartTime(shard: shard, milliseconds: now.wallMilliseconds, producer: producer), of: device, now: now)
        writeTimes(shard, device)
    }

    private func dropOldTimes(_ device: DeviceName) {
        for shard in startHistory.dropOld(of: device, now: now) { writeTimes(shard, device) }
    }

    /// A shard's row holds the times of its own starts.
    private func writeTimes(_ shard: UInt16, _ device: DeviceName) {
        let times = startHistory.times(of: device, in: shard)
        buffer.write(
            shard, .startTimes, DeviceRows.timesKey(device, app: context.settings.apps[Int(device.app)]),
            times.isEmpty ? nil : DeviceRows.timesValue(times))
    }

    /// Restores the starts. One whose intent is stored may have been sent, and is not sent again. `isWhole` means that
    /// no rows are missing, so starts without a name belong to a forgotten name and can be deleted.
    func resumeStarts(_ rows: StagedRows, isWhole: Bool) -> (count: Int, orphans: [Remains]) {
        var touched: Set<Name> = []
        var ownerless: [[UInt8]: Remains] = [:]
        var count = 0
        for row in rows.starts {
            guard let name = keys.name(stored: row.activity, in: row.shard) else {
                ownerless[row.activity, default: Remains(rowKey: row.activity, shard: row.shard)].starts.append(
                    row.start)
                continue
            }
            var start = row.start
            start.name.app = name.account.app
            if context.mutant == .startSentAgain, start.state == .sending { continue }
            if start.state == .sending {
                start.state = .unknown
                writeStart(name, start)
            }
            table.put(start, of: name)
            touched.insert(name)
            count += 1
            table.watchForToken(of: start, name, now: now)
        }
        for name in touched { table.sort(name) }
        for row in rows.startTimes {
            for time in row.times { startHistory.add(time, of: row.name, now: now) }
        }
        guard isWhole else { return (count, []) }
        // The former owner stopped before it had finished deleting these starts.
        return (count, ownerless.sorted { $0.key.lexicographicallyPrecedes($1.key) }.map(\.value))
    }

    /// Removes and returns a key's starts. The caller deletes their rows.
    func take(_ name: Name) -> [DeviceStart] { table.take(name) }

    func countUndeleted(_ change: Int, of creator: [UInt8]) { table.countUndeleted(change, of: creator) }

    func unloadHistory(of shard: UInt16) { startHistory.letGo(of: shard) }

    // MARK: Fallback alerts

    /// Returns whether there was anything to send and anywhere to send it.
    private func sendFallback(_ name: Name, _ device: DeviceName, _ sending: Sending, _ audience: StartAudience) -> Bool
    {
        guard audience.fallback, let token = registry.table.token(of: device, .ordinaryToken, []),
            let payload = FallbackPayload(start: Array(sending.record.payload)),
            registry.mayUse(token, ifRefused: registry.mayTryDevices(device.app))
        else { return false }
        outbox.counters.fallbacks += 1
        var item = PushItem(
            sending, of: name, payload: payload.bytes, layout: payload.layout,
            storedSeconds: context.settings.storedSeconds)
        item.registrant = token.registrant
        // No newer event will replace a fallback, so it needs an expiry to end its lane's retries.
        if item.expiresAtMilliseconds == nil {
            item.expiresAtMilliseconds = (item.stampSeconds + context.settings.storedSeconds) * 1000
        }
        fallbacks.add(item, token.destination, name)
        // Wait for the rows that record the failed start, so that a restart does not send the alert again.
        buffer.afterWrites(name.shard, .offer(item, [token.destination]))
        return true
    }

    /// Offers fallbacks again that their lanes had no room for.
    func offerFallbacksAgain() {
        for fallback in fallbacks.takeDue(now: now.bootMilliseconds) {
            buffer.afterWrites(
                fallback.name.shard, .offer(fallback.item, [fallback.destination]))
        }
    }

    func settleFallback(_ report: LaneReport) { fallbacks.settle(report) }

    func dropUnservedFallbacks() { fallbacks.dropUnserved() }
}
