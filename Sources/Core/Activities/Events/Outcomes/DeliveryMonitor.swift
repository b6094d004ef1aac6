package import CarillonActivityTypes
package import CarillonDelivery
package import CarillonKeys
package import CarillonPrimitives
import CarillonRows
import LiveActivity
import Wire

/// Tracks which keys are late, have missed an update or have timestamps far in the future.
package final class DeliveryMonitor {
    /// A timestamp more than this many seconds ahead comes from wrong clocks or from a node that sent false data.
    private static let futureSeconds: Int64 = 3_600
    /// The maximum size of `keysInFuture`. An operator needs to know that there are many such keys, not how many.
    private static let keysInFutureMax = 1_000

    /// The keys whose devices lack the newest state, by when that began.
    private var unsent = TimeLine<BootTime, KeyState>()
    package private(set) var misses = Misses()
    /// For each key, the destinations whose pushes are being retried.
    private var stragglers = LargeMap<KeyState, Stragglers>()
    /// Keys whose timestamps were far in the future when they were loaded.
    private var keysInFuture: Set<KeyState> = []

    /// The failure of an activity's starts, if none has found a device. The layer that has the starts sets it.
    package var failureOfStarts: (KeyState) -> EventOutcome? = { _ in nil }

    private let context: OwnerContext
    private let keys: KeyStore
    private let tokens: UpdateTokens

    init(context: OwnerContext, keys: KeyStore, tokens: UpdateTokens) {
        self.context = context
        self.keys = keys
        self.tokens = tokens
    }

    private var now: Moment { context.now }

    // MARK: Misses

    /// How many keys had their last state refused or expired for a device, with no later state accepted by APNs.
    package var missedCount: Int { misses.count }

    /// Activities whose last state found no token to go to.
    package var tokenlessCount: Int { misses.tokenless.keyStates.count }

    /// Updates since when the key counts as late, after one of its events has settled. It stops being late unless a
    /// newer event is pending.
    func noteSettled(_ event: StoredEvent, of keyState: KeyState, _ outcome: EventOutcome) {
        switch keyState.clearUnsent(after: event, outcome) {
        case .unchanged: break
        case .newestIsPending(let since):
            noteUnsent(keyState, since: since)
            keepLateForStragglers(keyState, after: event)
        case .cleared:
            stragglers.removeValue(forKey: keyState)
        }
    }

    package func longestUnsent(atMost count: Int) -> [TimeLine<BootTime, KeyState>.Entry] {
        unsent.earliest(count, scanning: 2_000) { entry in
            entry.item.unsentSinceMilliseconds == entry.time
        }
    }

    package func clearMiss(_ keyState: KeyState, upTo sequence: UInt64) { misses.clear(keyState, upTo: sequence) }

    func renumberMiss(_ former: UInt64, to sequence: UInt64, of keyState: KeyState) {
        misses.renumber(former, to: sequence, of: keyState)
    }

    package func unmarkTokenless(_ keyState: KeyState) {
        if misses.tokenless.contains(keyState), emptyChannelFailure(keyState) == nil {
            misses.unmarkTokenless(keyState)
        }
    }

    // MARK: Empty channels

    /// Nil unless the newest event is an update whose only subscribers are automatic channels on which no card was ever
    /// started. APNs accepts such a broadcast, but it reaches nobody.
    func emptyChannelFailure(_ keyState: KeyState) -> EventOutcome? {
        guard keyState.tokenCount == 0, !keyState.isChannel, !keyState.subscribers.channels.isEmpty,
            keyState.share == nil, keyState.newest?.record.event == .update, keyState.namedChannel == nil
        else { return nil }
        return failureOfStarts(keyState)
    }

    /// Counts the key as tokenless if its channels are empty.
    package func reviewChannels(of keyState: KeyState) {
        if emptyChannelFailure(keyState) != nil { noteTokenless(keyState) }
    }

    /// Call it when a start was accepted. It carries the newest state, so if that had only reached an empty channel, it
    /// has now reached a device.
    package func noteStartAccepted(for keyState: KeyState) {
        guard misses.tokenless.contains(keyState), let newest = keyState.newest, newest.record.event == .update,
            newest.isSettled, !keyState.channels(of: keyState.instance).isEmpty
        else { return }
        misses.unmarkTokenless(keyState)
        guard keyState.recent.outcome(ofSequence: newest.sequence)?.foundNoDevice == true else { return }
        keyState.correctOutcome(of: newest.sequence, .apnsAccepted)
        keys.writer.touchSettlement(keyState)
    }

    // MARK: Retried pushes

    package func hasStragglers(_ keyState: KeyState) -> Bool { stragglers.contains(keyState) }

    /// Whether the key is late only because of some destinations whose pushes are being retried.
    package func hasOvertakenStragglers(_ keyState: KeyState) -> Bool { stragglers[keyState]?.areOvertaken == true }

    package func isRetried(_ destination: Destination, of keyState: KeyState) -> Bool {
        stragglers[keyState]?.since[destination] != nil
    }

    func remove(_ keyState: KeyState) {
        misses.remove(keyState)
        stragglers.removeValue(forKey: keyState)
    }

    // MARK: Late keys

    /// Notes that a key's devices lack its newest state.
    package func noteUnsent(_ keyState: KeyState, since milliseconds: BootTime) {
        guard keyState.markUnsent(since: milliseconds) else { return }
        if unsent.hasDoubled { unsent.keep { $0.item.unsentSinceMilliseconds == $0.time } }
        unsent.append(TimeLine.Entry(item: keyState, time: milliseconds))
    }

    /// Counts a key as late from now on if its newest event is settled but new tokens still lack it. Each response from
    /// APNs restarts that time, so that a stream of registrations does not look like one long delay.
    func noteTokensBehind(_ keyState: KeyState) {
        guard keyState.newest?.isSettled == true, keyState.subscribers.hasTokensBehind(keyState.instance) else {
            return
        }
        noteUnsent(keyState, since: now.boot)
    }

    /// Counts a newly loaded key as late if APNs did not know its channel. Its event is settled, but the devices lack
    /// the state until the channel is back or replaced, which sends it again.
    func noteChannelBehind(_ keyState: KeyState) {
        guard keyState.isChannel, let newest = keyState.newest, !newest.isExpired(now: now),
            keyState.recent.outcome(ofSequence: newest.sequence) == .failed(reason: "ChannelNotRegistered"),
            !keyState.lacksChannel || keys.channels.isAwaited(by: keyState)
        else { return }
        noteUnsent(keyState, since: now.bootTime(ofStored: newest.record.acceptedAtMilliseconds))
    }

    /// How many destinations the key still waits for: those being retried if all others have moved on, or else those
    /// without an outcome for the last offered event. If no event is in flight, it is the number of the key's tokens.
    package func unservedCount(_ keyState: KeyState) -> Int {
        if let found = stragglers[keyState], found.areOvertaken { return found.since.count }
        return keyState.unservedCount
    }

    /// The latest reason why a state of the key was deferred or refused; empty if APNs has accepted one since.
    package func obstacle(_ keyState: KeyState) -> String {
        keyState.deferral ?? stragglers[keyState]?.reason ?? keyState.recent.lastFailure
    }

    /// How long the devices of the worst key have lacked its newest state, in milliseconds; 0 when all have it.
    package func ageOfNewestUnsent(now: Moment) -> Int64 {
        guard let first = lacking(before: now.boot, atMost: 1, now: now).first else { return 0 }
        return now.boot - first.time
    }

    /// Up to `count` keys whose newest state has been unsent since before `limit`, oldest first. Obsolete entries are
    /// dropped on the way: under load nearly all are obsolete, and they must not hide the rest.
    package func lacking(before limit: BootTime, atMost count: Int, now: Moment) -> [TimeLine<BootTime, KeyState>.Entry]
    {
        var found: [TimeLine<BootTime, KeyState>.Entry] = []
        var known: Set<KeyState> = []
        while found.count < count, let first = unsent.first, first.time < limit {
            unsent.removeFirst()
            if confirmUnsent(first, now), known.insert(first.item).inserted { found.append(first) }
        }
        for entry in found { unsent.append(entry) }
        return found
    }

    private func confirmUnsent(_ entry: TimeLine<BootTime, KeyState>.Entry, _ now: Moment) -> Bool {
        let keyState = entry.item
        guard keyState.unsentSinceMilliseconds == entry.time else { return false }
        guard keyState.newest?.isExpired(now: now) != true else {
            context.now = now
            if let sequence = keyState.newest?.record.version.sequence { noteOutcome(keyState, sequence, .expired) }
            keyState.clearUnsent()
            return false
        }
        // A scheduled or paced event is late only from its time on, and one of a paused app from its resume.
        let excused: WallTime? = context.pauses.excusesLatenessUntil(keyState.account.app, now: now.wall)
        let wanted: WallTime = max(
            keyState.newest?.record.notBeforeMilliseconds ?? .distantPast, excused ?? .distantPast,
            keyState.newest?.pacedUntil ?? .distantPast)
        guard wanted > .distantPast else { return true }
        let due = now.boot - (now.wall - wanted.bounded)
        guard due > entry.time else { return true }
        keyState.postponeUnsent(to: due)
        unsent.append(TimeLine.Entry(item: keyState, time: due))
        return false
    }

    /// Records a `Miss` for the key if the event with this sequence has failed or expired, or clears it if APNs
    /// accepted the event. `isRefusal` means that APNs objected to the request, not to its destination.
    func noteOutcome(_ keyState: KeyState, _ sequence: UInt64, _ outcome: EventOutcome, isRefusal: Bool = false) {
        if outcome == .apnsAccepted { return misses.clear(keyState, upTo: sequence) }
        guard outcome.isMiss, sequence >= (misses[keyState]?.sequence ?? 0) else { return }
        if keyState.recent.hasAccepted(where: { $0 >= sequence }) { return }
        // The channels of an earlier run do not get the newest state.
        let hasChannels: Bool = keyState.subscribers.channels.contains {
            $0.instance == keyState.instance || sequence != keyState.newest?.sequence
        }
        // A channel that was created for a start which found no device does not count as a subscriber.
        let hasUsedChannels: Bool = hasChannels && keyState.newest?.isStart == false && !outcome.foundNoDevice
        let hasSubscribers: Bool = keyState.isChannel || keyState.tokenCount > 0 || hasUsedChannels
        // A key whose tokens have simply died has no miss: that happens whenever users close their cards.
        guard isRefusal || outcome.blamesSettings || hasSubscribers
        else {
            return noteTokenless(keyState)
        }
        misses.add(Miss(sequence: sequence, outcome: outcome, at: now.wall), of: keyState)
    }

    /// Records a miss for an accepted event that failed or expired for some devices. One success is enough for the
    /// outcome `apnsAccepted`, which therefore says nothing about the others.
    func notePartialMiss(_ keyState: KeyState, _ event: StoredEvent) {
        guard event.tally.failed > 0 || event.tally.expired > 0, misses[keyState] == nil else { return }
        if keyState.recent.hasAccepted(where: { $0 > event.sequence }) { return }
        let outcome: EventOutcome = event.tally.failed > 0 ? .failed(reason: event.refusal) : .expired
        misses.add(
            Miss(sequence: event.sequence, outcome: outcome, at: now.wall, isPartial: true), of: keyState)
    }

    func noteTokenless(_ keyState: KeyState) {
        // The other parts of a split activity may have tokens.
        guard !keyState.isChannel, keyState.share == nil else { return }
        // If all tokens are quarantined because of wrong settings, keep that miss. It explains why no token is left.
        if misses[keyState]?.outcome.blamesSettings == true, tokens.quarantine.byKey[keyState] != nil { return }
        misses.markTokenless(keyState)
    }

    /// Rebuilds a key's miss from its stored outcome after a failover.
    package func resumeMiss(_ keyState: KeyState) {
        guard let last = keyState.recent.last else { return }
        // An event gets no final outcome if all tokens were already quarantined, so use their refusal as the miss.
        let refusal = last.outcome.isFinal ? nil : tokens.refusalOfAllTokens(of: keyState)
        noteOutcome(keyState, last.sequence, refusal.map { .failed(reason: $0) } ?? last.outcome)
        reviewChannels(of: keyState)
        // The time of the miss is not stored. Use the record's, so that a failover does not make the miss recent again.
        if let accepted = keyState.newest?.record.acceptedAtMilliseconds { misses.backdate(keyState, to: accepted) }
    }

    package func lastOutcome(_ keyState: KeyState) -> EventOutcome? {
        if let miss = misses[keyState] { return miss.outcome }
        guard let outcome = keyState.recent.last?.outcome else { return nil }
        // Hide a failed or expired outcome whose miss was cleared, as when the state has since reached a new token or
        // channel.
        return outcome.isMiss && !misses.tokenless.contains(keyState) ? nil : outcome
    }

    // MARK: Stragglers

    /// Notes that pushes to the report's destination are being retried, or forgets that after a final response.
    func watchStragglers(_ report: LaneReport, _ keyState: KeyState) {
        switch report.outcome {
        case .deferred(let reason):
            let time = now.boot
            stragglers.change(keyState, from: Stragglers()) { $0.add(report.destination, reason: reason, now: time) }
        case .accepted, .failed, .gone, .environmentUnavailable:
            stragglers.change(keyState) { $0.since[report.destination] = nil }
            stragglers.removeValue(forKey: keyState, if: \.since.isEmpty)
        case .superseded, .expired, .unknown, .stale, .overloaded: break
        }
    }

    /// Keeps a key marked as late after `event` has settled, if pushes to some tokens of its instance are still being
    /// retried.
    private func keepLateForStragglers(_ keyState: KeyState, after event: StoredEvent) {
        guard event.tally.superseded > 0, var found = stragglers.removeValue(forKey: keyState) else { return }
        found.since = found.since.filter {
            tokens.active[$0.key]?.keyState == keyState && tokens.active[$0.key]?.instance == event.record.instance
        }
        guard let oldest = found.since.values.min() else { return }
        found.areOvertaken = true
        stragglers.updateValue(found, forKey: keyState)
        noteUnsent(keyState, since: oldest)
    }

    // MARK: Future timestamps

    private func hasFutureTimestamp(_ keyState: KeyState, now: Moment) -> Bool {
        keyState.isUsed && keyState.timestamps.last > now.wallSeconds + Self.futureSeconds
    }

    /// Records the newly loaded keys whose timestamps are far in the future. The timestamps stay in force, because
    /// devices may have received them and would drop any lower one.
    package func noteFutureTimestamps(_ adoptions: [Adoption]) {
        var found: Set<KeyState> = keysInFuture.filter { hasFutureTimestamp($0, now: now) }
        for adoption in adoptions where context.shards.owns(adoption.shard) {
            for keyState in keys.states(in: adoption.shard) where found.count < Self.keysInFutureMax {
                if hasFutureTimestamp(keyState, now: now) { found.insert(keyState) }
            }
        }
        keysInFuture = found
    }

    /// How many loaded keys still have timestamps far in the future, the name of one of them, and how many seconds that
    /// one is ahead; nil if there are none.
    package func timestampsAhead(now: Moment) -> (keyCount: Int, first: String, seconds: Int64)? {
        let found: Set<KeyState> = keysInFuture.filter { hasFutureTimestamp($0, now: now) }
        guard let keyState = found.min() else { return nil }
        return (found.count, keyState.key.name, keyState.timestamps.last - now.wallSeconds)
    }
}

extension EventOutcome {
    fileprivate var isMiss: Bool {
        if case .failed = self { return true }
        return self == .expired
    }
}
