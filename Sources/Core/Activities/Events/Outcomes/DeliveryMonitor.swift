package import ActivityTypes
import Delivery
package import Keys
package import Primitives
import Rows
import Wire

/// Tracks which keys are late, have missed an update or have timestamps far in the future.
package final class DeliveryMonitor {
    /// A stamp more than this many seconds ahead comes from wrong clocks or from a node that sent false data.
    private static let futureSeconds: Int64 = 3_600
    /// Most such names that are remembered: an operator needs to know that it is many, not how many.
    private static let futureStampedMax = 1_000

    /// The names whose devices lack the newest state, by when that began.
    private var unsent = TimeLine<Name>()
    package private(set) var misses = Misses()
    /// The destinations whose pushes are being retried, by name.
    private var stragglers = LargeMap<Name, Stragglers>()
    /// Names whose stamps were far in the future at take-over.
    private var futureStamped: Set<Name> = []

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

    /// Names whose last state was refused or has expired for a device, and of which APNs has taken none since.
    package var missedCount: Int { misses.count }

    /// Activities whose last state found no token to go to.
    package var tokenlessCount: Int { misses.tokenless.names.count }

    /// Ends or restarts a key's delay after one of its events is settled.
    func noteSettled(_ sending: Sending, of name: Name, _ outcome: EventOutcome) {
        switch name.clearUnsent(after: sending, outcome) {
        case .unchanged: break
        case .newestIsPending(let since):
            noteUnsent(name, since: since)
            keepLateForStragglers(name, after: sending)
        case .cleared:
            stragglers.removeValue(forKey: name)
        }
    }

    package func longestUnsent(atMost count: Int) -> [TimeLine<Name>.Entry] {
        unsent.earliest(count, lookingAt: 2_000) { entry in
            entry.name.unsentSinceMilliseconds == entry.milliseconds
        }
    }

    package func clearMiss(_ name: Name, upTo sequence: UInt64) { misses.clear(name, upTo: sequence) }

    func renumberMiss(_ former: UInt64, to sequence: UInt64, of name: Name) {
        misses.renumber(former, to: sequence, of: name)
    }

    package func unmarkTokenless(_ name: Name) { misses.unmarkTokenless(name) }

    func remove(_ name: Name) {
        misses.remove(name)
        stragglers.removeValue(forKey: name)
    }

    // MARK: Late keys

    /// Notes that a name's devices lack its newest state.
    func noteUnsent(_ name: Name, since milliseconds: Int64) {
        guard name.markUnsent(since: milliseconds) else { return }
        if unsent.hasDoubled { unsent.keep { $0.name.unsentSinceMilliseconds == $0.milliseconds } }
        unsent.append(TimeLine.Entry(name: name, milliseconds: milliseconds))
    }

    /// Counts a settled name as unsent from now on if new tokens still lack its state. Each answer begins the wait
    /// anew, so that a stream of registrations does not look like one long delay.
    func noteTokensBehind(_ name: Name) {
        guard name.newest?.isSettled == true, name.followers.hasTokensBehind(name.instance) else { return }
        noteUnsent(name, since: now.bootMilliseconds)
    }

    /// Counts an adopted name as unsent if APNs did not know its channel. Its event is settled, but the devices lack
    /// the state until the channel is back or replaced, which sends it again.
    func noteChannelBehind(_ name: Name) {
        guard name.isChannel, let newest = name.newest, !newest.isExpired(now: now),
            name.recent.outcome(ofSequence: newest.sequence) == .failed(reason: "ChannelNotRegistered"),
            !name.lacksChannel || keys.channels.isAwaited(by: name)
        else { return }
        noteUnsent(name, since: now.bootMilliseconds(ofStored: newest.record.acceptedAtMilliseconds))
    }

    /// How many destinations have no outcome for the last offered event; all followers if no event is in flight.
    package func unservedCount(_ name: Name) -> Int {
        if let found = stragglers[name], found.areOvertaken { return found.since.count }
        return name.unservedCount
    }

    /// The latest reason why a state of the name was deferred or refused; empty if APNs has accepted one since.
    package func obstacle(_ name: Name) -> String {
        name.deferral ?? stragglers[name]?.reason ?? name.recent.lastFailure
    }

    /// How long the devices of the worst key have lacked its newest state, in milliseconds; 0 when all have it.
    package func ageOfNewestUnsent(now: Moment) -> Int64 {
        guard let first = lacking(before: now.bootMilliseconds, atMost: 1, now: now).first else { return 0 }
        return now.bootMilliseconds - first.milliseconds
    }

    /// Up to `count` names whose newest state has been unsent since before `limit`, oldest first. Obsolete entries are
    /// dropped on the way: under load nearly all are obsolete, and they must not hide the rest.
    package func lacking(before limit: Int64, atMost count: Int, now: Moment) -> [TimeLine<Name>.Entry] {
        var found: [TimeLine<Name>.Entry] = []
        var known: Set<Name> = []
        while found.count < count, let first = unsent.first, first.milliseconds < limit {
            unsent.removeFirst()
            if confirmUnsent(first, now), known.insert(first.name).inserted { found.append(first) }
        }
        for entry in found { unsent.append(entry) }
        return found
    }

    private func confirmUnsent(_ entry: TimeLine<Name>.Entry, _ now: Moment) -> Bool {
        let name = entry.name
        guard name.unsentSinceMilliseconds == entry.milliseconds else { return false }
        guard name.newest?.isExpired(now: now) != true else {
            context.now = now
            if let sequence = name.newest?.record.version.sequence { noteOutcome(name, sequence, .expired) }
            name.clearUnsent()
            return false
        }
        // An event with `not_before_ms` is late only from that time on.
        guard let wanted = name.newest?.record.notBeforeMilliseconds else { return true }
        let due = now.bootMilliseconds - (now.wallMilliseconds - Moment.bounded(milliseconds: wanted))
        guard due > entry.milliseconds else { return true }
        name.postponeUnsent(to: due)
        unsent.append(TimeLine.Entry(name: name, milliseconds: due))
        return false
    }

    /// `isRefusal` says that APNs objected to the request, and not to its destination.
    func noteOutcome(_ name: Name, _ sequence: UInt64, _ outcome: EventOutcome, isRefusal: Bool = false) {
        if outcome == .apnsAccepted { return misses.clear(name, upTo: sequence) }
        guard outcome.isMiss, sequence >= (misses[name]?.sequence ?? 0) else { return }
        if name.recent.hasAccepted(where: { $0 >= sequence }) { return }
        // The channel of a start that found no device has no subscribers.
        let hasSubscribers =
            name.isChannel || name.tokenCount > 0 || !name.followers.channels.isEmpty && name.newest?.isStart == false
        // Tokens die whenever users close activities, and then no phone shows anything wrong.
        guard isRefusal || outcome.blamesSettings || hasSubscribers
        else {
            return noteTokenless(name)
        }
        misses.add(Miss(sequence: sequence, outcome: outcome, at: now.wallMilliseconds), of: name)
    }

    /// An event counts as accepted when APNs took it for one device, which says nothing of the others.
    func notePartialMiss(_ name: Name, _ event: Sending) {
        guard event.tally.failed > 0 || event.tally.expired > 0, misses[name] == nil else { return }
        if name.recent.hasAccepted(where: { $0 > event.sequence }) { return }
        let outcome: EventOutcome = event.tally.failed > 0 ? .failed(reason: event.refusal) : .expired
        misses.add(
            Miss(sequence: event.sequence, outcome: outcome, at: now.wallMilliseconds, isPartial: true), of: name)
    }

    func noteTokenless(_ name: Name) {
        guard !name.isChannel else { return }
        // Later states find no token because APNs has refused them all, so that refusal is still the reason.
        if misses[name]?.outcome.blamesSettings == true, tokens.quarantine.byName[name] != nil { return }
        misses.markTokenless(name)
    }

    /// Rebuilds a name's miss from its stored outcome after a take-over.
    package func resumeMiss(_ name: Name) {
        guard let last = name.recent.last else { return }
        // An event that has found all tokens refused has no outcome, and their refusal is still the reason.
        let refusal = last.outcome.isFinal ? nil : tokens.refusalOfAllTokens(of: name)
        noteOutcome(name, last.sequence, refusal.map { .failed(reason: $0) } ?? last.outcome)
        // The time of the miss is not stored. Use the record's, so that a take-over does not make the miss recent
        // again.
        if let accepted = name.newest?.record.acceptedAtMilliseconds { misses.backdate(name, to: accepted) }
    }

    package func lastOutcome(_ name: Name) -> EventOutcome? {
        if let miss = misses[name] { return miss.outcome }
        guard let outcome = name.recent.last?.outcome else { return nil }
        // An event's outcome stays a miss even if its state later reaches a new token or channel, so do not show it
        // then.
        return outcome.isMiss && !misses.tokenless.contains(name) ? nil : outcome
    }

    // MARK: Stragglers

    /// Adds a report's destination to the name's stragglers, or removes it.
    func watchStragglers(_ report: LaneReport, _ name: Name) {
        switch report.outcome {
        case .deferred(let reason):
            let time = now.bootMilliseconds
            stragglers.change(name, from: Stragglers()) { $0.add(report.destination, reason: reason, now: time) }
        case .accepted, .failed, .gone, .environmentUnavailable:
            stragglers.change(name) { $0.since[report.destination] = nil }
            stragglers.removeValue(forKey: name, if: \.since.isEmpty)
        case .superseded, .expired, .unknown, .stale, .overloaded: break
        }
    }

    /// Keeps a name late after `event` has concluded, for the stragglers that still follow it.
    private func keepLateForStragglers(_ name: Name, after event: Sending) {
        guard event.tally.superseded > 0, var found = stragglers.removeValue(forKey: name) else { return }
        found.since = found.since.filter {
            tokens.active[$0.key]?.name == name && tokens.active[$0.key]?.instance == event.record.instance
        }
        guard let oldest = found.since.values.min() else { return }
        found.areOvertaken = true
        stragglers.updateValue(found, forKey: name)
        noteUnsent(name, since: oldest)
    }

    // MARK: Future timestamps

    private func hasFutureStamp(_ name: Name, now: Moment) -> Bool {
        name.isUsed && name.timestamps.last > now.wallSeconds + Self.futureSeconds
    }

    /// Records adopted names whose stamps are far in the future. The stamps stay in force, because devices may have
    /// received them and would drop any lower one.
    package func noteFutureStamps(_ adoptions: [Adoption]) {
        var found: Set<Name> = futureStamped.filter { hasFutureStamp($0, now: now) }
        for adoption in adoptions where context.shards.owns(adoption.shard) {
            for name in keys.names(in: adoption.shard) where found.count < Self.futureStampedMax {
                if hasFutureStamp(name, now: now) { found.insert(name) }
            }
        }
        futureStamped = found
    }

    /// How many adopted names still have stamps far in the future, with one example and its lead; nil if there are
    /// none.
    package func stampsAhead(now: Moment) -> (names: Int, first: String, seconds: Int64)? {
        let found: Set<Name> = futureStamped.filter { hasFutureStamp($0, now: now) }
        guard let name = found.min() else { return nil }
        return (found.count, name.key.name, name.timestamps.last - now.wallSeconds)
    }
}

extension EventOutcome {
    fileprivate var isMiss: Bool {
        if case .failed = self { return true }
        return self == .expired
    }
}
