package import CarillonDelivery
package import CarillonPrimitives

/// Schedules retries of one app's tokens that APNs has refused.
///
/// A token waits in one of three kinds of queue:
/// - `hopeful` holds tokens that may well be valid, because the app's settings have changed or APNs had accepted them
///   before. A few are tried soon as probes (`scouts`). If APNs accepts them, the rest follow in batches that double in
///   size.
/// - `waiting` holds tokens that are probably invalid. They are tried rarely, and only a few times.
/// - `dying` holds tokens that were just reported dead. They are forgotten after a minute, unless they turn out to be
///   part of a *mass refusal*: so many deaths at once that a fault at APNs is the likelier cause.
///
/// Entries are not removed when a token leaves quarantine, so the caller must check each token that it takes.
package struct TokenTrials: Sendable {
    private struct Entry {
        var destination: Destination
        /// In `waiting`, when the token is to be tried. In `hopeful` and `dying`, when it is to be given up as dead.
        var dueAt: BootTime
    }

    /// How many refused tokens are tried in the first batch, as probes.
    static let scouts = ProbeWindow.initialSize
    /// The maximum number of tokens tried within a second.
    static let batchMax = ProbeWindow.sizeMax
    /// The shortest and longest pause between batches of probes while APNs refuses them, in milliseconds.
    package static let pauses: ClosedRange<Int64> = 10_000...600_000
    /// How long a probably invalid token waits for its next try, in milliseconds, indexed by the number of earlier
    /// tries.
    static let retryDelays: [Int64] = [5, 20, 80, 320].map { $0 * 60_000 }
    /// For how long after a token is reported dead further deaths and accepted pushes are counted, to detect that many
    /// tokens die at once.
    static let countMilliseconds: Int64 = 1_000
    /// How long a dead token is kept, in case so many others die with it that a fault at APNs is likelier.
    static let pollMilliseconds: Int64 = 60_000
    /// How long dead tokens are kept and retried when many have died at once (a mass refusal).
    package static let deadMilliseconds: Int64 = 30 * 60_000
    /// The fewest tokens that must die together to count as a mass refusal, that is, a likely fault at APNs.
    package static let deathsMin = 3

    private var hopeful = FIFO<Entry>()
    private var waiting = [FIFO<Entry>](repeating: FIFO(), count: retryDelays.count)
    private var dying = FIFO<Entry>()
    /// Device tokens that were refused together with many others, until `takeMassRefused` hands them over. They are not
    /// retried here, because only their next start can test them.
    private var massRefused: [Destination] = []
    /// The tokens that died since `deathsSince`.
    private var latest: [Destination] = []
    private var nextAt = BootTime.distantPast
    private var nextWaitingAt = BootTime.distantPast
    private var window = ProbeWindow(pauses: pauses)
    /// How many retried tokens APNs has accepted and refused since the last batch was sent.
    private var taken = 0
    private var refused = 0
    /// When the current count of dead tokens (`deaths`) and accepted pushes (`served`) began; nil while none is
    /// running.
    private var deathsSince: BootTime?
    private var deaths = 0
    private var served = 0
    /// How many tokens have died since APNs last accepted a push, over any length of time.
    private var deathsInARow = 0
    private var manyDiedAt: BootTime?
    /// How many retried tokens APNs has refused again since it last accepted a push.
    private var refusedInARow = 0

    package init() {}

    // MARK: Refused tokens

    /// Queues a refused token that may well be valid, to be retried until `end`. If the queue was empty, the first
    /// probes are sent after `wait` milliseconds.
    package mutating func retrySoon(
        _ destination: Destination, after wait: Int64, now: BootTime, until end: BootTime = .distantFuture
    ) {
        if hopeful.isEmpty {
            // If probes have just been refused, keep the window, so that the pause goes on growing.
            if now >= nextAt { window = ProbeWindow(pauses: Self.pauses) }
            nextAt = max(nextAt, now + wait)
        }
        hopeful.append(Entry(destination: destination, dueAt: end))
    }

    /// Queues a probably invalid token for an occasional retry, unless its `tries` are used up. It was refused `age`
    /// milliseconds ago.
    package mutating func wait(for destination: Destination, tries: Int, age: Int64, now: BootTime) {
        guard tries < waiting.count else { return }
        waiting[tries].append(Entry(destination: destination, dueAt: now + max(0, Self.retryDelays[tries] - age)))
    }

    /// How many retries are queued. The count includes obsolete entries, of tokens that have since left the quarantine
    /// or were queued again.
    package var queuedCount: Int { waiting.reduce(hopeful.count) { $0 + $1.count } }

    /// Removes obsolete entries from `hopeful` and `waiting`: those of tokens for which `waits` is false, and all but a
    /// token's last entry in each queue.
    package mutating func dropObsolete(where waits: (Destination) -> Bool) {
        func thinned(_ queue: FIFO<Entry>) -> FIFO<Entry> {
            var seen: Set<Destination> = []
            var kept = FIFO<Entry>()
            let last = queue.all.reversed().filter { waits($0.destination) && seen.insert($0.destination).inserted }
            for entry in last.reversed() { kept.append(entry) }
            return kept
        }
        hopeful = thinned(hopeful)
        waiting = waiting.map(thinned)
    }

    /// Records whether APNs accepted (`isTaken`) a retried token. Returns true for a success that ends a backoff, or
    /// that brings forward the retries of other recently refused tokens.
    package mutating func tried(isTaken: Bool, now: BootTime) -> Bool {
        guard isTaken else {
            refused += 1
            refusedInARow += 1
            return false
        }
        taken += 1
        nextAt = min(nextAt, now + 1_000)
        defer { window.resetBackoff() }
        // Other recently refused tokens, including earlier probes, may be valid too, so move them to `hopeful`.
        let isFirst = window.isBackingOff || !waiting[0].isEmpty || !waiting[1].isEmpty
        for level in 0..<2 {
            while let entry = waiting[level].removeFirst() {
                hopeful.append(Entry(destination: entry.destination, dueAt: .distantFuture))
            }
        }
        return isFirst
    }

    /// Whether `takeDue`, `judgeDeaths` or `takeDead` has work to do.
    package func isDue(now: BootTime) -> Bool {
        if let first = dying.first, first.dueAt <= now { return true }
        if let since = deathsSince, now - since >= Self.countMilliseconds { return true }
        if !dying.isEmpty, haveOnlyDied || areStillDying(now: now) { return true }
        if let first = hopeful.first, now >= min(nextAt, first.dueAt) { return true }
        return now >= nextWaitingAt && waiting.contains { $0.first.map { $0.dueAt <= now } ?? false }
    }

    /// Removes and returns the refused tokens to retry now. Those for which `waits` is false are dropped instead.
    package mutating func takeDue(now: BootTime, where waits: (Destination) -> Bool) -> [Destination] {
        var due = takeWaiting(now, where: waits)
        guard now >= nextAt, !hopeful.isEmpty else { return due }
        if taken > 0 {
            if taken >= refused { window.double() }
            nextAt = now + 1_000
        } else {
            if refused > 0 { window.resetSize() }
            nextAt = now + window.backOff()
        }
        taken = 0
        refused = 0
        var capacity = window.size
        while capacity > 0, let next = hopeful.removeFirst() {
            guard waits(next.destination) else { continue }
            due.append(next.destination)
            capacity -= 1
        }
        return due
    }

    /// Removes and returns the due tokens in `waiting`, at most `scouts` a minute, because APNs treats a sender of many
    /// bad tokens as an attacker.
    private mutating func takeWaiting(_ now: BootTime, where waits: (Destination) -> Bool) -> [Destination] {
        var due: [Destination] = []
        guard now >= nextWaitingAt else { return due }
        for level in waiting.indices {
            while due.count < Self.scouts, let first = waiting[level].first, first.dueAt <= now {
                waiting[level].removeFirst()
                if waits(first.destination) { due.append(first.destination) }
            }
        }
        if !due.isEmpty { nextWaitingAt = now + 60_000 }
        return due
    }

    // MARK: Dead tokens

    /// Whether many tokens died at once (a mass refusal) within the last `deadMilliseconds`.
    package func haveManyDied(now: BootTime) -> Bool { manyDiedAt.map { now - $0 < Self.deadMilliseconds } ?? false }

    /// Whether APNs has refused at least `scouts` retried tokens since it last accepted any push. This tells a new
    /// owner that APNs is still refusing tokens en masse.
    package var areAllScoutsRefused: Bool { refusedInARow >= Self.scouts }

    /// Records that APNs reported an update token dead, or refused a device token.
    package mutating func died(_ destination: Destination, now: BootTime) {
        if deathsSince == nil {
            deathsSince = now
            deaths = 0
            served = 0
            latest = []
        }
        latest.append(destination)
        deaths += 1
        deathsInARow += 1
        dying.append(Entry(destination: destination, dueAt: now + Self.pollMilliseconds))
    }

    /// Records that APNs accepted a push for any token.
    package mutating func noteServed(now: BootTime) {
        deathsInARow = 0
        refusedInARow = 0
        if let since = deathsSince, now - since < Self.countMilliseconds { served += 1 }
    }

    /// Whether at least `deathsMin` tokens died within a minute, with no accepted push in between. This detects a mass
    /// refusal under light traffic.
    private var haveOnlyDied: Bool { deathsInARow >= Self.deathsMin && dying.count >= Self.deathsMin }

    /// Whether there was a mass refusal within the last minute. Further deaths count as part of it.
    private func areStillDying(now: BootTime) -> Bool { manyDiedAt.map { now - $0 < Self.pollMilliseconds } ?? false }

    /// Checks for a mass refusal: most responses within `countMilliseconds` reported dead tokens, or several in a row
    /// did. All tokens that died within the last minute are then kept for a retry. Returns true only when a new mass
    /// refusal begins.
    package mutating func judgeDeaths(now: BootTime) -> Bool {
        var areMany = haveOnlyDied || deathsInARow > Self.deathsMin && areStillDying(now: now)
        if let since = deathsSince, now - since >= Self.countMilliseconds {
            deathsSince = nil
            areMany = areMany || deaths >= Self.deathsMin && deaths > served
            if served == 0, !areMany { presumeMassRefusal(now: now) }
        }
        guard !dying.isEmpty, areMany || areStillDying(now: now) else { return false }
        defer { if areMany { manyDiedAt = now } }
        let isNews = !haveManyDied(now: now)
        while let entry = dying.removeFirst() {
            guard entry.destination.kind == .token else {
                massRefused.append(entry.destination)
                continue
            }
            retrySoon(entry.destination, after: Self.pauses.lowerBound, now: now, until: now + Self.deadMilliseconds)
        }
        return isNews
    }

    /// Queues the tokens in `latest` for a retry when a few have died and no push was accepted. Under light traffic, a
    /// mass refusal would look no different.
    ///
    /// Update tokens are retried until their minute in `dying` is over. A device token can be tried only with its next
    /// start.
    private mutating func presumeMassRefusal(now: BootTime) {
        for destination in latest {
            guard destination.kind == .token else {
                massRefused.append(destination)
                continue
            }
            retrySoon(destination, after: Self.pauses.lowerBound, now: now, until: now + Self.deadMilliseconds)
        }
    }

    /// Returns the device tokens that were found, since the last call, to have been refused together with many others.
    package mutating func takeMassRefused() -> [Destination] {
        defer { massRefused = [] }
        return massRefused
    }

    /// Removes and returns up to `batchMax` dead tokens whose grace period is over, for the caller to forget.
    package mutating func takeDead(now: BootTime) -> [Destination] {
        var dead: [Destination] = []
        while dead.count < Self.batchMax, let first = dying.first, first.dueAt <= now {
            dead.append(first.destination)
            dying.removeFirst()
        }
        while dead.count < Self.batchMax, let first = hopeful.first, first.dueAt <= now {
            dead.append(first.destination)
            hopeful.removeFirst()
        }
        return dead
    }
}
