import Delivery
import LiveActivity
import Wire

/// Push-to-start: one start per device and instance, sent at most once, and what is known of it afterwards.
extension OwnerCore {
    /// The push-to-start tokens that a start goes to. Writes one row for each target device in the batch that the offer
    /// waits for, so no start is sent without its row.
    mutating func startDestinations(
        _ slot: Int, _ record: Record, _ ticket: UInt64, now: Moment, into effects: inout [CoreEffect]
    ) -> [Destination] {
        guard let audience = StartAudience(packed: record.audience) else { return [] }
        var destinations: [Destination] = []
        var firstFailure: StartState?
        let mayTry = mayTryDevices(slots[slot].account.app, now: now)
        for name in deviceTable.devices(of: audience, app: slots[slot].account.app) {
            if let known = startIndex(slot, name, record.instance) {
                firstFailure = firstFailure ?? starts[slot]?.all[known].state
                continue
            }
            guard hasRoomForStart(slot) else { continue }
            let start = makeStart(slot, name, audience, record, ifRefused: mayTry, now: now, into: &effects)
            if let destination = start.destination {
                destinations.append(destination)
            } else {
                firstFailure = firstFailure ?? start.state
            }
            putStart(slot, start)
            // A fallback alert rings like a start, so it counts towards the hourly limit and is subject to it.
            if start.state.hasFailed, !isLimited(name, StartTime.number(of: record.producer), now: now),
                sendFallback(slot, name, record, ticket, audience, now: now, into: &effects)
            {
                countStart(slots[slot].shard, name, StartTime.number(of: record.producer), now: now)
            }
        }
        counters.startsSent += UInt64(destinations.count)
        if !audience.followsChannel {
            counters.startsByType.sent(
                destinations.count, app: slots[slot].account.app, audience.attributesType, now: now)
        }
        if destinations.isEmpty {
            // No lane will report on the event, so settle it here.
            let reason = (firstFailure ?? .tokenless).name
            conclude(slot, eventOf: record, .failed(reason: reason), afterWrites: true, into: &effects)
        }
        return destinations
    }

    private mutating func makeStart(
        _ slot: Int, _ name: DeviceName, _ audience: StartAudience, _ record: Record, ifRefused mayTry: Bool,
        now: Moment, into effects: inout [CoreEffect]
    ) -> DeviceStart {
        let producer = StartTime.number(of: record.producer)
        var start = DeviceStart(
            name: name, instance: record.instance, state: .tokenless, sinceMilliseconds: now.wallMilliseconds)
        guard let token = deviceTable.token(of: name, .startToken, audience.attributesType) else { return start }
        if let fault = token.fault, !mayUse(token, ifRefused: mayTry, now: now) {
            start.state = .refused
            start.reason = fault.name
        } else if isLimited(name, producer, now: now) {
            start.state = .limited
            counters.startsLimited += 1
            effects.append(.notice(.startLimited(app: name.app)))
        } else {
            start.state = .sending
            start.destination = token.destination
            start.attributesType = audience.attributesType
            countStart(slots[slot].shard, name, producer, now: now)
        }
        return start
    }

    func startIndex(_ slot: Int, _ name: DeviceName, _ instance: UInt32) -> Int? {
        starts[slot]?.place(of: name, instance)
    }

    private mutating func hasRoomForStart(_ slot: Int) -> Bool {
        guard starts[slot]?.all.count ?? 0 >= settings.startsPerActivityMax else { return true }
        counters.startsDropped += 1
        return false
    }

    private mutating func putStart(_ slot: Int, _ start: DeviceStart) {
        changeStarts(slot) { $0.put(start) }
        writeStart(slot, start)
    }

    /// Changes a name's starts, and updates the counts of pending starts and of the creating producer's dismissals.
    private mutating func changeStarts(_ slot: Int, _ change: (inout StartList) -> Void) {
        let before = starts[slot]?.dismissals ?? 0
        let awaited = starts[slot]?.awaited ?? 0
        change(&starts[slot, default: StartList()])
        startsPendingCount += (starts[slot]?.awaited ?? 0) - awaited
        dismissalsByProducer.add(slots[slot].creator, (starts[slot]?.dismissals ?? 0) - before)
    }

    private mutating func writeStart(_ slot: Int, _ start: DeviceStart) {
        write(
            slot, .start, DeviceRows.startKey(Array(slots[slot].key.nameBytes), start.name),
            DeviceRows.startValue(start))
    }

    private mutating func setStart(
        _ slot: Int, _ place: Int, _ state: StartState, reason: String = "", now: Moment
    ) {
        guard var start = starts[slot]?.all[place] else { return }
        start.state = state
        start.reason = reason
        start.sinceMilliseconds = now.wallMilliseconds
        changeStarts(slot) { $0.change(place, to: start) }
        writeStart(slot, start)
        if state.awaitsToken { awaitToken(slot, start) }
    }

    private mutating func awaitToken(_ slot: Int, _ start: DeviceStart) {
        startWaits.append(
            StartTimeLine.Entry(
                slot: slot, name: start.name, instance: start.instance, milliseconds: start.sinceMilliseconds))
    }

    /// Removes and returns a name's starts. Deleting their rows is up to the caller.
    mutating func takeStarts(_ slot: Int) -> [DeviceStart] {
        guard let list = starts.removeValue(forKey: slot) else { return [] }
        dismissalsByProducer.add(slots[slot].creator, -list.dismissals)
        startsPendingCount -= list.awaited
        return list.all
    }

    // MARK: Outcomes of starts

    /// Records APNs' answer to a start.
    mutating func noteStart(
        _ report: LaneReport, _ slot: Int, now: Moment, into effects: inout [CoreEffect]
    ) {
        guard let place = starts[slot]?.placeOfStart(where: { $0.destination == report.destination }),
            let start = starts[slot]?.all[place], start.state == .sending
        else { return }
        switch report.outcome {
        case .accepted:
            let follows = startRecord(slot, report.sequence).flatMap { StartAudience(packed: $0.audience) }
            setStart(slot, place, follows?.followsChannel == true ? .channel : .pending, now: now)
        case .unknown: setStart(slot, place, .unknown, now: now)
        case .failed(_, let reason), .gone(_, let reason, _):
            setStart(slot, place, .refused, reason: reason, now: now)
            guard let record = startRecord(slot, report.sequence), let audience = StartAudience(packed: record.audience)
            else { return }
            // The start already counted towards the hourly limit, so its fallback does not.
            _ = sendFallback(slot, start.name, record, report.ticket, audience, now: now, into: &effects)
        case .expired, .superseded: setStart(slot, place, .refused, reason: "expired", now: now)
        case .stale, .overloaded, .deferred: break
        }
    }

    /// The start's record, as long as it is kept: until a newer event has come and the start was settled.
    private func startRecord(_ slot: Int, _ sequence: UInt64) -> Record? {
        let active = slots[slot].active.event(of: sequence)?.sequence ?? sequence
        if let record = slots[slot].record, record.version.sequence == active, record.event == .start { return record }
        guard let place = importants[slot], place.record.version.sequence == active, place.record.event == .start
        else { return nil }
        return place.record
    }

    /// The update token has come: the start is no longer awaited.
    mutating func joinStart(_ slot: Int, _ instance: UInt32, _ name: DeviceName, now: Moment) {
        guard name.isNamed else { return }
        let place = starts[slot]?.placeOfStart { start in
            start.instance == instance && start.name.device == name.device
                && (name.user.isEmpty || start.name.user == name.user)
                && (start.state.awaitsToken || start.state == .overdue || start.state == .sending)
        }
        if let place { setStart(slot, place, .joined, now: now) }
    }

    /// Records the app's report that the activity is over on a device, which a dead token alone would not prove.
    /// `known` is the entry of the token just removed; nil if the token was quarantined or unknown.
    mutating func noteEnd(
        _ end: ActivityEnd, _ input: RegisterInput, _ known: TokenEntry?, hadToken: Bool, now: Moment
    ) {
        guard let slot = known?.slot ?? index[input.key.base] else { return }
        let instance = known?.instance ?? input.instance ?? slots[slot].instance
        var name = input.name
        if let known, !known.device.isEmpty { (name.user, name.device) = (known.user, known.device) }
        guard name.isNamed, name.isShort else { return }
        let state: StartState = end == .dismissed ? .dismissed : .ended
        if let place = startIndex(slot, name, instance) { return setStart(slot, place, state, now: now) }
        // Only dismissals of the current instance are ever looked up.
        guard end == .dismissed, instance == slots[slot].instance, hasRoomForStart(slot) else { return }
        guard mayNoteDismissal(slot, input, hadToken: hadToken) else { return counters.startsDropped += 1 }
        putStart(
            slot, DeviceStart(name: name, instance: instance, state: state, sinceMilliseconds: now.wallMilliseconds))
    }

    /// Bounds dismissals, which are kept as long as the name. One that replaces a token counts against the token limit.
    /// Those of unknown devices have their own limit, because a producer could invent any number.
    private func mayNoteDismissal(_ slot: Int, _ input: RegisterInput, hadToken: Bool) -> Bool {
        let creator = slots[slot].creator
        let count = dismissalsByProducer[creator]
        guard hadToken else { return count < settings.unknownDeviceDismissalsMax }
        return !hasReached(input.tokensMax, tokensByProducer[creator] + count)
    }

    /// Whether the user took this instance off the screen of a device that the start is for.
    func wasDismissed(_ slot: Int, _ event: PublishInput) -> Bool {
        guard let audience = event.audience, let list = starts[slot], list.dismissals > 0 else { return false }
        return deviceTable.devices(of: audience, app: slots[slot].account.app).contains { name in
            list.place(of: name, slots[slot].instance).map { list.all[$0].state == .dismissed } ?? false
        }
    }

    /// Reports starts whose update token is overdue, and drops start times older than an hour.
    mutating func watchStarts(now: Moment, into effects: inout [CoreEffect]) {
        while let first = startWaits.first,
            first.milliseconds + settings.startTokenWaitMilliseconds <= now.wallMilliseconds
        {
            startWaits.removeFirst()
            guard let place = startIndex(first.slot, first.name, first.instance),
                let start = starts[first.slot]?.all[place], start.state.awaitsToken,
                start.sinceMilliseconds == first.milliseconds
            else { continue }
            setStart(first.slot, place, .overdue, now: now)
            counters.startsOverdue += 1
            counters.startsByType.overdue(app: first.name.app, start.attributesType, now: now)
            let waited = now.wallMilliseconds - first.milliseconds
            effects.append(.notice(.startOverdue(app: first.name.app, waitedMilliseconds: waited)))
        }
        while let first = startHours.first, first.milliseconds + Self.hour <= now.wallMilliseconds {
            startHours.removeFirst()
            dropOldTimes(first.name, now: now)
        }
    }

    // MARK: The limit of a device

    private static var hour: Int64 { 3_600_000 }

    /// Whether the device has reached its hourly limit. Starts are counted per producer, so that one cannot use up
    /// another's allowance, and per owner. With several producers or owners a device may get more in total.
    private func isLimited(_ name: DeviceName, _ producer: UInt32, now: Moment) -> Bool {
        let recent = (startTimes[name] ?? []).count { time in
            (time.producer == producer || time.producer == 0) && now.isWithin(Self.hour, ofStored: time.milliseconds)
        }
        return recent >= min(settings.startsPerDeviceHourMax, DeviceRows.timesMax)
    }

    private mutating func countStart(_ shard: UInt16, _ name: DeviceName, _ producer: UInt32, now: Moment) {
        dropOldTimes(name, now: now)
        startTimes[name, default: []].append(
            StartTime(shard: shard, milliseconds: now.wallMilliseconds, producer: producer))
        writeTimes(shard, name)
        startHours.append(
            StartTimeLine.Entry(slot: 0, name: name, instance: 0, milliseconds: now.wallMilliseconds))
    }

    private mutating func dropOldTimes(_ name: DeviceName, now: Moment) {
        guard let times = startTimes[name] else { return }
        let old = times.filter { !now.isWithin(Self.hour, ofStored: $0.milliseconds) }
        guard !old.isEmpty else { return }
        let kept = times.filter { now.isWithin(Self.hour, ofStored: $0.milliseconds) }
        startTimes[name] = kept.isEmpty ? nil : kept
        for shard in Set(old.map(\.shard)).sorted() { writeTimes(shard, name) }
    }

    /// A shard's row holds the times of its own starts.
    private mutating func writeTimes(_ shard: UInt16, _ name: DeviceName) {
        let times = (startTimes[name] ?? []).filter { $0.shard == shard }
        write(
            shard, .startTimes, DeviceRows.timesKey(name, app: settings.apps[Int(name.app)]),
            times.isEmpty ? nil : DeviceRows.timesValue(times))
    }

    // MARK: After a take-over

    /// Restores the starts. One whose intent is stored may have been sent, and is not sent again. `isWhole` means that
    /// no rows are missing, so starts without a name belong to a forgotten name and can be deleted.
    mutating func resumeStarts(_ rows: StagedRows, isWhole: Bool, into effects: inout [CoreEffect]) -> Int {
        var waiting: [StartTimeLine.Entry] = []
        var touched: Set<Int> = []
        var ownerless: [[UInt8]: Remains] = [:]
        var count = 0
        for row in rows.starts {
            guard let slot = slot(ofName: row.activity, in: row.shard) else {
                ownerless[row.activity, default: Remains(name: row.activity, shard: row.shard)].starts.append(row.start)
                continue
            }
            var start = row.start
            start.name.app = slots[slot].account.app
            if settings.mutant == .startSentAgain, start.state == .sending { continue }
            if start.state == .sending {
                start.state = .unknown
                writeStart(slot, start)
            }
            changeStarts(slot) { $0.put(start) }
            touched.insert(slot)
            count += 1
            guard start.state.awaitsToken else { continue }
            waiting.append(
                StartTimeLine.Entry(
                    slot: slot, name: start.name, instance: start.instance, milliseconds: start.sinceMilliseconds))
        }
        for slot in touched {
            starts[slot]?.sort { Self.isBefore($0.sinceMilliseconds, $0.name, $1.sinceMilliseconds, $1.name) }
        }
        startWaits.merge(waiting) { Self.isBefore($0.milliseconds, $0.name, $1.milliseconds, $1.name) }
        resumeTimes(rows)
        guard isWhole else { return count }
        // The former owner stopped before it had finished deleting these starts.
        for name in ownerless.keys.sorted(by: { $0.lexicographicallyPrecedes($1) }) {
            scheduleDeletion(ownerless[name]!, into: &effects)
        }
        return count
    }

    private mutating func resumeTimes(_ rows: StagedRows) {
        var hours: [StartTimeLine.Entry] = []
        for row in rows.startTimes {
            for time in row.times {
                startTimes[row.name, default: []].append(time)
                hours.append(
                    StartTimeLine.Entry(slot: 0, name: row.name, instance: 0, milliseconds: time.milliseconds))
            }
        }
        startHours.merge(hours) { Self.isBefore($0.milliseconds, $0.name, $1.milliseconds, $1.name) }
    }

    /// A deterministic order: by time, then by name.
    private static func isBefore(_ left: Int64, _ name: DeviceName, _ right: Int64, _ other: DeviceName) -> Bool {
        guard left == right else { return left < right }
        guard name.app == other.app else { return name.app < other.app }
        guard name.user == other.user else { return name.user.lexicographicallyPrecedes(other.user) }
        return name.device.lexicographicallyPrecedes(other.device)
    }
}
