import CarillonPrimitives

/// When to broadcast an instance's state again, for cards that joined its channel too late to get it.
///
/// A phone subscribes when its start arrives: some seconds after APNs has accepted it, or when an offline phone
/// returns. Nothing tells Carillon of that moment. Times are in milliseconds on one clock that never steps.
struct BroadcastSchedule: Hashable {
    /// How long a start may take to reach an online phone: five seconds, and a margin.
    static let arrivalMilliseconds: Int64 = 6_000
    /// How long after a broadcast its repeat follows. It also covers the starts that APNs accepts in the next seconds.
    private static let delayMilliseconds: Int64 = 9_000
    /// The pause between repeats of an end. A card ends within ten minutes even if one of them is lost.
    private static let endPauseMilliseconds: Int64 = 240_000

    /// When the next repeat is due; nil if none is needed.
    private(set) var dueAt: BootTime?
    /// When APNs stops trying to deliver the last of the starts.
    private(set) var startsExpireAt: BootTime = .distantPast
    private var lastStartAt: BootTime = .distantPast
    /// Until when starts that lack the newest state may arrive at online phones.
    private var outdatedUntil: BootTime = .distantPast
    /// Until when the starts of a fan-out may arrive, as opposed to those of late followers.
    private var fanOutUntil: BootTime = .distantPast
    /// Whether the next repeat is for a fan-out, and so for much of the audience. One for late followers must not use
    /// up everybody's budget of priority 10.
    private(set) var servesFanOut: Bool = false

    /// Notes a start on the channel that APNs has accepted, or may have. `isOutdated` means that a newer state than its
    /// own was already broadcast.
    mutating func noteStart(expiresAt: BootTime, isOutdated: Bool, isLate: Bool = false, now: BootTime) {
        lastStartAt = now
        startsExpireAt = max(startsExpireAt, expiresAt)
        if !isLate { fanOutUntil = now + Self.arrivalMilliseconds }
        guard isOutdated else { return }
        servesFanOut = servesFanOut || !isLate
        outdatedUntil = now + Self.arrivalMilliseconds
        dueAt = min(dueAt ?? .distantFuture, now + Self.delayMilliseconds)
    }

    /// Notes the first broadcast of a new state, which makes a repeat of the previous one needless.
    mutating func noteBroadcast(isEnd: Bool, now: BootTime) {
        servesFanOut = now < fanOutUntil
        outdatedUntil = lastStartAt + Self.arrivalMilliseconds
        dueAt = now < outdatedUntil ? now + Self.delayMilliseconds : repeatForOfflinePhones(isEnd: isEnd, now: now)
    }

    mutating func noteRepeat(isEnd: Bool, now: BootTime) {
        servesFanOut = servesFanOut && now < min(fanOutUntil, outdatedUntil)
        dueAt = now < outdatedUntil ? outdatedUntil : repeatForOfflinePhones(isEnd: isEnd, now: now)
    }

    mutating func postpone(to time: BootTime) { dueAt = dueAt.map { max($0, time) } }

    /// Notes that a repeat was not sent after all.
    mutating func retry(at time: BootTime) { dueAt = min(dueAt ?? .distantFuture, time) }

    mutating func stop() { dueAt = nil }

    /// A card that missed an update gets the next one, but nothing follows an end. So an end is repeated for as long as
    /// APNs may deliver a stored start.
    private func repeatForOfflinePhones(isEnd: Bool, now: BootTime) -> BootTime? {
        guard isEnd, now < startsExpireAt + Self.arrivalMilliseconds else { return nil }
        return min(now + Self.endPauseMilliseconds, startsExpireAt + Self.arrivalMilliseconds)
    }
}
