package import CarillonDelivery
import CarillonPrimitives

/// Schedules retries of one app's tokens that APNs has refused. Times are in milliseconds since boot.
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
        /// When the token is tried, in `waiting`; when it is given up, in `hopeful` and `dying`.
        var dueAt: Int64
    }

    /// How many tokens the first batch tries.
    static let scouts = ProbeWindow.initialSize
    /// The maximum number of tokens tried within a second.
    static let batchMax = ProbeWindow.sizeMax
    /// The pause before the next probes, after the previous ones were refused.
    package static let pauses: ClosedRange<Int64> = 10_000...600_000
    /// The wait before a token that is not hopeful is tried, by number of earlier tries.
    static let retryDelays: [Int64] = [5, 20, 80, 320].map { $0 * 60_000 }
    /// The window after a token's death in which deaths and successes are counted.
    static let countMilliseconds: Int64 = 1_000
    /// How long a dead token is kept in case it turns out to be part of a mass refusal.
    static let lookMilliseconds: Int64 = 60_000
    /// How long the dead tokens of a mass refusal are kept.
    package static let deadMilliseconds: Int64 = 30 * 60_000
    /// The fewest deaths that count as a mass refusal.
    package static let deathsMin = 3

    private var hopeful = FIFO<Entry>()
    private var waiting = [FIFO<Entry>](repeating: FIFO(), count: retryDelays.count)
    private var dying = FIFO<Entry>()
    /// Device tokens from a mass refusal. They are not scheduled here, because only their next start can test them.
    private var massRefused: [Destination] = []
    /// The tokens that died since `deathsSince`.
    private var latest: [Destination] = []
    private var nextAt = Int64.min
    private var nextWaitingAt = Int64.min
    private var window = ProbeWindow(pauses: pauses)
    /// How many trials APNs has accepted and refused since the last batch was sent.
    private var taken = 0
    private var refused = 0
    /// The start of the counting window, if one is open, and the responses counted in it.
    private var deathsSince: Int64?
    private var deaths = 0
    private var served = 0
    /// Deaths since APNs last accepted a push, however slowly they come.
    private var deathsInARow = 0
    private var manyDiedAt: Int64?
    /// Tokens on trial that were refused since APNs last accepted a push.
    private var refusedInARow = 0

    package init() {}

    // MARK: Refused tokens

    /// Queues a token that may well be valid. The first probes are sent after `wait`.
    package mutating func retrySoon(_ destination: Destination, after wait: Int64, now: Int64, until end: Int64 = .max)
    {
        if hopeful.isEmpty {
            // If probes have just been refused, keep the window, so that the pause goes on growing.
            if now >= nextAt { window = ProbeWindow(pauses: Self.pauses) }
            nextAt = max(nextAt, now + wait)
        }
        hopeful.append(Entry(destination: destination, dueAt: end))
    }

    /// Queues a token that was refused `age` ago and is probably invalid.
    package mutating func wait(for destination: Destination, tries: Int, age: Int64, now: Int64) {
        guard tries < waiting.count else { return }
        waiting[tries].append(Entry(destination: destination, dueAt: now + max(0, Self.retryDelays[tries] - age)))
    }

    /// How many entries wait for a trial. Tokens that have left the quarantine, or have entered it again, are among
    /// them.
    package var queuedCount: Int { waiting.reduce(hopeful.count) { $0 + $1.count } }

    /// Keeps only the last entry in each queue of each token for which `waits` is true.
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

    /// Records APNs' response for a token on trial. Returns whether it is the first success after refusals.
    package mutating func tried(isTaken: Bool, now: Int64) -> Bool {
        guard isTaken else {
            refused += 1
            refusedInARow += 1
            return false
        }
        taken += 1
        nextAt = min(nextAt, now + 1_000)
        defer { window.resetBackoff() }
        // Tokens refused at about the same time, including earlier probes, become hopeful too.
        let isFirst = window.isBackingOff || !waiting[0].isEmpty || !waiting[1].isEmpty
        for level in 0..<2 {
            while let entry = waiting[level].removeFirst() {
                hopeful.append(Entry(destination: entry.destination, dueAt: .max))
            }
        }
        return isFirst
    }

    /// Whether any token is due to be tried, judged or forgotten.
    package func isDue(now: Int64) -> Bool {
        if let first = dying.first, first.dueAt <= now { return true }
        if let since = deathsSince, now - since >= Self.countMilliseconds { return true }
        if !dying.isEmpty, haveOnlyDied || areStillDying(now: now) { return true }
        if let first = hopeful.first, now >= min(nextAt, first.dueAt) { return true }
        return now >= nextWaitingAt && waiting.contains { $0.first.map { $0.dueAt <= now } ?? false }
    }

    /// The tokens to try now. Those for which `waits` is false are dropped.
    package mutating func takeDue(now: Int64, where waits: (Destination) -> Bool) -> [Destination] {
        var due = takeWaiting(now, where: waits)
        guard now >= nextAt, !hopeful.isEmpty else { return due }
        if taken > 0 {
            if taken >= refused { window.double() }
            nextAt = now + 1_000
        } else {
            if refused > 0 { window.resetSize() }
            nextAt = now + window.backOff()
        }
        (taken, refused) = (0, 0)
        var capacity = window.size
        while capacity > 0, let next = hopeful.removeFirst() {
            guard waits(next.destination) else { continue }
            due.append(next.destination)
            capacity -= 1
        }
        return due
    }

    /// Takes only a few tokens a minute, because APNs treats a sender of many bad tokens as an attacker.
    private mutating func takeWaiting(_ now: Int64, where waits: (Destination) -> Bool) -> [Destination] {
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

    /// Whether most tokens that were sent to died lately.
    package func haveManyDied(now: Int64) -> Bool { manyDiedAt.map { now - $0 < Self.deadMilliseconds } ?? false }

    /// Whether APNs refuses the probes and accepts no other token. This shows a new owner that a mass refusal goes on.
    package var areAllScoutsRefused: Bool { refusedInARow >= Self.scouts }

    /// Records that APNs reported an update token dead, or refused a device token.
    package mutating func died(_ destination: Destination, now: Int64) {
        if deathsSince == nil { (deathsSince, deaths, served, latest) = (now, 0, 0, []) }
        latest.append(destination)
        deaths += 1
        deathsInARow += 1
        dying.append(Entry(destination: destination, dueAt: now + Self.lookMilliseconds))
    }

    /// Records that APNs accepted a push for any token.
    package mutating func noteServed(now: Int64) {
        (deathsInARow, refusedInARow) = (0, 0)
        if let since = deathsSince, now - since < Self.countMilliseconds { served += 1 }
    }

    /// Detects a mass refusal under light traffic: several deaths within a minute and no success in between.
    private var haveOnlyDied: Bool { deathsInARow >= Self.deathsMin && dying.count >= Self.deathsMin }

    /// Whether there was a mass refusal within the last minute. Further deaths count as part of it.
    private func areStillDying(now: Int64) -> Bool { manyDiedAt.map { now - $0 < Self.lookMilliseconds } ?? false }

    /// Detects a mass refusal: most responses in the counting window were deaths, or several in a row were. All tokens
    /// that died within the last minute then get another chance. Returns whether the mass refusal is new.
    package mutating func judgeDeaths(now: Int64) -> Bool {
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

    /// Treats a few deaths with no success as a possible mass refusal, since light traffic would show no more than
    /// that.
    ///
    /// Update tokens are retried until their minute in `dying` is over. A device token can be tried only with its next
    /// start.
    private mutating func presumeMassRefusal(now: Int64) {
        for destination in latest {
            guard destination.kind == .token else {
                massRefused.append(destination)
                continue
            }
            retrySoon(destination, after: Self.pauses.lowerBound, now: now, until: now + Self.deadMilliseconds)
        }
    }

    /// The tokens of devices that died with many others since the last call.
    package mutating func takeMassRefused() -> [Destination] {
        defer { massRefused = [] }
        return massRefused
    }

    /// Dead tokens that are to be forgotten now.
    package mutating func takeDead(now: Int64) -> [Destination] {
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
