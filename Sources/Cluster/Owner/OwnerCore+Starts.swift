import Delivery
import LiveActivity
import Wire

/// Push-to-start: one start per device and instance, sent at most once, and what is known of it afterwards.
extension OwnerCore {
    /// Chooses the push-to-start tokens that a start goes to. Writes one row for each target device in the batch that
    /// the offer waits for, so no start is sent without its row.
    func chooseDevices(for sending: Sending, of name: Name) {
        let record = sending.record
        guard let audience = StartAudience(packed: record.audience) else { return }
        var firstFailure: StartState?
        let mayTry = mayTryDevices(name.account.app)
        // Starts that waited were accepted below the limit, so it is checked again. That happens once for all devices:
        // the receipt could not say that some of them were left out.
        let most = sending.startsMax ?? settings.startsPerProducerMax
        let isAtLimit = hasReached(most, startCount(of: record.producer, name))
        for device in deviceTable.devices(of: audience, app: name.account.app) {
            if let known = startIndex(name, device, record.instance), let state = starts[name]?.all[known].state {
                if state == .joined { sending.foundRunning = true }
                firstFailure = firstFailure ?? state
                continue
            }
            if runsAlready(record, on: device, name) {
                sending.foundRunning = true
                if !isAtLimit { putJoined(name, device, record.instance) }
                continue
            }
            if isAtLimit { counters.startsDropped += 1 }
            guard !isAtLimit, hasRoomForStart(name) else {
                firstFailure = firstFailure ?? .limited
                continue
            }
            let start = makeStart(name, device, audience, record, ifRefused: mayTry)
            if let destination = start.destination {
                let follower = Follower(destination, instance: nil, since: name.offerCount)
                follower.registrant = deviceTable.token(destination)?.registrant ?? 0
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
        counters.startsSent += UInt64(sending.devices.count)
        if !audience.followsChannel {
            counters.startsByType.sent(
                sending.devices.count, app: name.account.app, audience.attributesType, now: now)
        }
        if sending.devices.isEmpty {
            // No lane will report on the event, so settle it here.
            let reason = (firstFailure ?? .tokenless).name
            conclude(sending, of: name, sending.foundRunning ? .superseded : .failed(reason: reason), afterWrites: true)
        }
    }

    /// For how long a registration shows that the activity runs, in milliseconds. Few apps report that a user has
    /// closed one, and a start that is wrongly left out would never come.
    private static let runningMilliseconds: Int64 = 600_000

    /// Whether the app has begun the instance itself on the device. A token that came after the start without naming
    /// its instance proves nothing: it may be a late one of the instance before.
    private func runsAlready(_ start: Record, on device: DeviceName, _ name: Name) -> Bool {
        // An app may register its token without naming the user.
        [device.user, []].contains { user in
            let owner = TokenOwner(name: name, instance: start.instance, user: user, device: device.device)
            guard let token = tokens.owners[owner].flatMap({ tokens[$0] }),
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
        guard let token = deviceTable.startToken(of: device, for: audience.attributesType) else { return start }
        if let fault = token.fault, !mayUse(token, ifRefused: mayTry) {
            start.state = .refused
            start.reason = fault.name
        } else if isLimited(device, producer) {
            start.state = .limited
            counters.startsLimited += 1
            effects.append(.notice(.startLimited(app: device.app)))
        } else {
            start.state = .sending
            start.destination = token.destination
            start.attributesType = audience.attributesType
            countStart(name.shard, device, producer)
        }
        return start
    }

    func startIndex(_ name: Name, _ device: DeviceName, _ instance: UInt32) -> Int? {
        starts[name]?.place(of: device, instance)
    }

    /// The number of starts that count against a producer's limit: those remembered with the names of the name's
    /// creator, or those that the producer has sent in the last hour, whichever are more.
    func startCount(of producer: [UInt8], _ name: Name?) -> Int {
        max(startsByProducer[name?.creator ?? producer], startTimeCounts[StartTime.number(of: producer)] ?? 0)
    }

    private func hasRoomForStart(_ name: Name) -> Bool {
        guard starts[name]?.all.count ?? 0 >= settings.startsPerActivityMax else { return true }
        counters.startsDropped += 1
        return false
    }

    private func putStart(_ name: Name, _ start: DeviceStart) {
        if let place = starts[name]?.place(of: start.name), let former = starts[name]?.all[place] {
            endSending(former, name)
        }
        if start.state == .sending, let token = start.destination { startingNames[token, default: []].append(name) }
        changeStarts(name) { $0.put(start) }
        writeStart(name, start)
    }

    /// Takes a start out of `startingNames`, because it is about to change or to go.
    private func endSending(_ start: DeviceStart, _ name: Name) {
        guard start.state == .sending, let token = start.destination, var names = startingNames[token],
            let place = names.firstIndex(of: name)
        else { return }
        names.remove(at: place)
        startingNames[token] = names.isEmpty ? nil : names
    }

    /// Stops the starts and fallback alerts that are still being tried for a token that was unregistered. Its user may
    /// have signed out.
    func recallStarts(from token: Destination) {
        for fallback in fallbacks.remove(token) {
            afterWrites(fallback.name.shard, .offer(PushItem(recalling: fallback.item.ticket, upTo: .max), [token]))
        }
        for name in startingNames[token] ?? [] {
            for sending in name.unsettled { recall(sending, from: token, name) }
            review(name)
        }
    }

    private func recall(_ start: Sending, from token: Destination, _ name: Name) {
        for device in start.devices where device.destination == token && !device.hasLeft {
            // Otherwise the report of its lane says whether it has arrived.
            if device.underWay == nil, let (place, _) = startUnderWay(start, on: device, name) {
                setStart(name, place, .refused, reason: Self.unregistered)
            }
            recall(from: device, of: name)
            name.dismiss(device, now: now)
        }
    }

    /// The reason of a start whose token was unregistered before APNs had taken it.
    private static var unregistered: String { "unregistered" }

    /// Changes a name's starts, and updates the counts of pending starts and of what its producer holds.
    private func changeStarts(_ name: Name, _ change: (inout StartList) -> Void) {
        let before = starts[name]?.dismissals ?? 0
        let (awaited, count) = (starts[name]?.awaited ?? 0, starts[name]?.all.count ?? 0)
        change(&starts[name, default: StartList()])
        startsByProducer.add(name.creator, (starts[name]?.all.count ?? 0) - count)
        startsPendingCount += (starts[name]?.awaited ?? 0) - awaited
        dismissalsByProducer.add(name.creator, (starts[name]?.dismissals ?? 0) - before)
    }

    private func writeStart(_ name: Name, _ start: DeviceStart) {
        write(
            name, .start, DeviceRows.startKey(name.rowKey, start.name),
            DeviceRows.startValue(start))
    }

    private func setStart(
        _ name: Name, _ place: Int, _ state: StartState, reason: String = ""
    ) {
        guard var start = starts[name]?.all[place] else { return }
        endSending(start, name)
        start.state = state
        start.reason = reason
        start.sinceMilliseconds = now.wallMilliseconds
        changeStarts(name) { $0.change(place, to: start) }
        writeStart(name, start)
        if state.awaitsToken { awaitToken(name, start) }
    }

    private func awaitToken(_ name: Name, _ start: DeviceStart) {
        let since = start.sinceMilliseconds
        startWaits.append(
            .init(name: (name, start.name, start.instance, since), milliseconds: now.bootMilliseconds(ofStored: since)))
    }

    /// Removes and returns a name's starts. Deleting their rows is up to the caller.
    func takeStarts(_ name: Name) -> [DeviceStart] {
        guard let list = starts.removeValue(forKey: name) else { return [] }
        dismissalsByProducer.add(name.creator, -list.dismissals)
        startsByProducer.add(name.creator, -list.all.count)
        startsPendingCount -= list.awaited
        for start in list.all { endSending(start, name) }
        return list.all
    }

    /// Deletes the rows of the starts that were being sent, which then do not count towards the hourly limit either.
    func removeStartsUnderWay(_ name: Name) {
        for start in starts[name]?.all ?? [] where start.state == .sending {
            endSending(start, name)
            write(name, .start, DeviceRows.startKey(name.rowKey, start.name), nil)
            guard let place = startTimes[start.name]?.lastIndex(where: { $0.shard == name.shard }),
                let time = startTimes[start.name]?.remove(at: place)
            else { continue }
            if startTimes[start.name]?.isEmpty == true { startTimes[start.name] = nil }
            uncount([time])
            writeTimes(name.shard, start.name)
        }
        changeStarts(name) { $0.removeUnderWay() }
    }

    // MARK: Outcomes of starts

    /// Records APNs' answer to a start.
    func noteStart(_ report: LaneReport, on device: Follower, _ sending: Sending, _ name: Name) {
        guard let (place, start) = startUnderWay(sending, on: device, name),
            let audience = StartAudience(packed: sending.record.audience)
        else { return }
        switch report.outcome {
        case .accepted: setStart(name, place, audience.followsChannel ? .channel : .pending)
        case .unknown:
            setStart(name, place, .unknown)
            if mutant == .fallbackAfterLostAnswer { _ = sendFallback(name, start.name, sending, audience) }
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
                if outcome == .superseded { recall(from: device, of: name) }
            } else if let (place, _) = startUnderWay(sending, on: device, name) {
                setStart(name, place, .refused, reason: "expired")
            }
        }
    }

    private func startUnderWay(_ sending: Sending, on device: Follower, _ name: Name) -> (
        place: Int, start: DeviceStart
    )? {
        guard let place = starts[name]?.placeOfStart(where: { $0.destination == device.destination }),
            let start = starts[name]?.all[place], start.state == .sending,
            start.instance == sending.record.instance
        else { return nil }
        return (place, start)
    }

    /// The update token has come: the start is no longer awaited. If the token is certainly of this instance, a start
    /// that has not arrived yet would begin a second activity, so it is recalled.
    func joinStart(_ token: TokenEntry, _ input: RegisterInput) {
        let (name, instance, device) = (token.name, token.instance, input.deviceName)
        guard device.isNamed else { return }
        if input.instance != nil, instance > 1, name.mayYetStart(instance) { token.forestallsStart = true }
        let place = starts[name]?.placeOfStart { start in
            start.instance == instance && device.mayMean(start.name)
                && (start.state.awaitsToken || start.state == .overdue || start.state == .sending)
        }
        guard let place, let start = starts[name]?.all[place] else { return }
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
        guard let name = known?.name ?? index[input.key.base] else { return }
        // An app may report a dismissal hours after the end, so an unknown token need not be of the newest instance.
        guard let instance = known?.instance ?? input.instance ?? (name.instance == 1 ? 1 : nil) else { return }
        var device = input.deviceName
        if let known, !known.device.isEmpty {
            device.device = known.device
            if !known.user.isEmpty { device.user = known.user }
        }
        guard device.isNamed, device.isShort else { return }
        let state: StartState = end == .dismissed ? .dismissed : .ended
        var place = startIndex(name, device, instance)
        if place == nil, device.user.isEmpty {
            place = starts[name]?.placeOfStart { $0.instance == instance && device.mayMean($0.name) }
        }
        if let place { return setStart(name, place, state) }
        // Only dismissals of the current instance are ever looked up.
        guard end == .dismissed, instance == name.instance, hasRoomForStart(name) else { return }
        guard mayNoteDismissal(name, input, hadToken: known != nil) else { return counters.startsDropped += 1 }
        putStart(
            name, DeviceStart(name: device, instance: instance, state: state, sinceMilliseconds: now.wallMilliseconds))
    }

    /// Bounds dismissals, which are kept as long as the name. One that replaces a token counts against the token limit.
    /// Those of unknown devices have their own limit, because a producer could invent any number.
    private func mayNoteDismissal(_ name: Name, _ input: RegisterInput, hadToken: Bool) -> Bool {
        noteCreator(name, input.producer)
        let creator = name.creator
        // A dismissal that was turned into an end is still remembered.
        guard !hasReached(input.tokensMax, startsByProducer[creator]) else { return false }
        let count = dismissalsByProducer[creator]
        guard hadToken else { return count < settings.unknownDeviceDismissalsMax }
        return !hasReached(input.tokensMax, tokensByProducer[creator] + count)
    }

    /// Whether the user took this instance off the screen of a device that the start is for.
    func wasDismissed(_ name: Name, _ event: PublishInput) -> Bool {
        guard let audience = event.audience, let list = starts[name], list.dismissals > 0 else { return false }
        return deviceTable.devices(of: audience, app: name.account.app).contains { device in
            list.place(of: device, name.instance).map { list.all[$0].state == .dismissed } ?? false
        }
    }

    /// Whether no device is known to have had the newest instance, and no start is on its way to one.
    func reachedNobody(_ name: Name) -> Bool {
        guard name.tokenCount == 0, !name.unsettled.contains(where: \.isStart) else { return false }
        return (starts[name]?.all ?? []).allSatisfy { $0.instance != name.instance || $0.state.hasFailed }
    }

    /// Reports starts whose update token is overdue, and drops start times older than an hour.
    func watchStarts() {
        while let first = startWaits.first,
            first.milliseconds + settings.startTokenWaitMilliseconds <= now.bootMilliseconds
        {
            startWaits.removeFirst()
            let (name, device, instance, since) = first.name
            guard let place = startIndex(name, device, instance), let start = starts[name]?.all[place],
                start.state.awaitsToken, start.sinceMilliseconds == since
            else { continue }
            setStart(name, place, .overdue)
            counters.startsOverdue += 1
            counters.startsByType.overdue(app: device.app, start.attributesType, now: now)
            let waited = now.bootMilliseconds - first.milliseconds
            effects.append(.notice(.startOverdue(app: device.app, waitedMilliseconds: waited)))
        }
        while let first = startHours.first, first.milliseconds + Self.hour <= now.bootMilliseconds {
            startHours.removeFirst()
            let (device, since) = first.name
            dropOldTimes(device)
            // The time still counts if the wall clock was set back, or is behind that of the former owner.
            if now.isWithin(Self.hour, ofStored: since) { watchHour(of: device, since: since) }
        }
    }

    private func watchHour(of device: DeviceName, since: Int64) {
        startHours.append(.init(name: (device, since), milliseconds: now.bootMilliseconds(ofStored: since)))
    }

    // MARK: The limit of a device

    private static var hour: Int64 { 3_600_000 }

    /// Whether the device has reached its hourly limit. Starts are counted per producer, so that one cannot use up
    /// another's allowance, and per owner. With several producers or owners a device may get more in total.
    private func isLimited(_ device: DeviceName, _ producer: UInt32) -> Bool {
        let recent = (startTimes[device] ?? []).count { time in
            (time.producer == producer || time.producer == 0) && now.isWithin(Self.hour, ofStored: time.milliseconds)
        }
        return recent >= min(settings.startsPerDeviceHourMax, DeviceRows.timesMax)
    }

    private func countStart(_ shard: UInt16, _ device: DeviceName, _ producer: UInt32) {
        dropOldTimes(device)
        startTimes[device, default: []].append(
            StartTime(shard: shard, milliseconds: now.wallMilliseconds, producer: producer))
        startTimeCounts[producer, default: 0] += 1
        writeTimes(shard, device)
        watchHour(of: device, since: now.wallMilliseconds)
    }

    private func dropOldTimes(_ device: DeviceName) {
        guard let times = startTimes[device] else { return }
        let old = times.filter { !now.isWithin(Self.hour, ofStored: $0.milliseconds) }
        guard !old.isEmpty else { return }
        let kept = times.filter { now.isWithin(Self.hour, ofStored: $0.milliseconds) }
        startTimes[device] = kept.isEmpty ? nil : kept
        uncount(old)
        for shard in Set(old.map(\.shard)).sorted() { writeTimes(shard, device) }
    }

    func uncount(_ times: [StartTime]) {
        for time in times {
            let left = startTimeCounts[time.producer, default: 1] - 1
            startTimeCounts[time.producer] = left > 0 ? left : nil
        }
    }

    /// A shard's row holds the times of its own starts.
    private func writeTimes(_ shard: UInt16, _ device: DeviceName) {
        let times = (startTimes[device] ?? []).filter { $0.shard == shard }
        if times.isEmpty {
            shards[Int(shard)].startedDevices.remove(device)
        } else {
            shards[Int(shard)].startedDevices.insert(device)
        }
        write(
            shard, .startTimes, DeviceRows.timesKey(device, app: settings.apps[Int(device.app)]),
            times.isEmpty ? nil : DeviceRows.timesValue(times))
    }

    // MARK: After a take-over

    /// Restores the starts. One whose intent is stored may have been sent, and is not sent again. `isWhole` means that
    /// no rows are missing, so starts without a name belong to a forgotten name and can be deleted.
    func resumeStarts(_ rows: StagedRows, isWhole: Bool) -> Int {
        var touched: Set<Name> = []
        var ownerless: [[UInt8]: Remains] = [:]
        var count = 0
        for row in rows.starts {
            guard let name = name(stored: row.activity, in: row.shard) else {
                ownerless[row.activity, default: Remains(rowKey: row.activity, shard: row.shard)].starts.append(
                    row.start)
                continue
            }
            var start = row.start
            start.name.app = name.account.app
            if mutant == .startSentAgain, start.state == .sending { continue }
            if start.state == .sending {
                start.state = .unknown
                writeStart(name, start)
            }
            changeStarts(name) { $0.put(start) }
            touched.insert(name)
            count += 1
            if start.state.awaitsToken { awaitToken(name, start) }
        }
        for name in touched {
            starts[name]?.sort { Self.isBefore($0.sinceMilliseconds, $0.name, $1.sinceMilliseconds, $1.name) }
        }
        resumeTimes(rows)
        guard isWhole else { return count }
        // The former owner stopped before it had finished deleting these starts.
        for key in ownerless.keys.sorted(by: { $0.lexicographicallyPrecedes($1) }) {
            scheduleDeletion(ownerless[key]!)
        }
        return count
    }

    private func resumeTimes(_ rows: StagedRows) {
        for row in rows.startTimes {
            for time in row.times {
                startTimes[row.name, default: []].append(time)
                startTimeCounts[time.producer, default: 0] += 1
                shards[Int(time.shard)].startedDevices.insert(row.name)
                watchHour(of: row.name, since: time.milliseconds)
            }
        }
    }

    /// A deterministic order: by time, then by name.
    private static func isBefore(_ left: Int64, _ device: DeviceName, _ right: Int64, _ other: DeviceName) -> Bool {
        guard left == right else { return left < right }
        guard device.app == other.app else { return device.app < other.app }
        guard device.user == other.user else { return device.user.lexicographicallyPrecedes(other.user) }
        return device.device.lexicographicallyPrecedes(other.device)
    }
}
