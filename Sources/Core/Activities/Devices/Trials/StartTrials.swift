import CarillonDelivery

/// Limits the starts that go to device tokens that APNs has refused, for one app on this node. Times are in
/// milliseconds since boot.
///
/// Such a token can be tested only with a real start, which cannot be deferred. So the first few starts go as *probes*,
/// and each one that APNs accepts allows two more. If APNs refuses them, trials nearly stop until it accepts some push
/// again, because it penalizes senders of many bad tokens.
package struct StartTrials: Sendable {
    /// The pause before the next probes, after the previous ones were refused.
    private static let pauses: ClosedRange<Int64> = 10_000...60_000
    /// An unused window expires after this time, because old successes say nothing about APNs now.
    private static let idleMilliseconds: Int64 = 60_000
    /// How long a response to a trial is expected.
    private static let responseMilliseconds: Int64 = 2_000
    /// How long a start waits for probes at most.
    package static let waitMilliseconds: Int64 = 10_000

    /// How many more trials are allowed. It can be negative, because a start goes to all of its devices or to none.
    private var window = ProbeWindow(pauses: pauses)
    private var leftAt: Int64 = 0
    private var openAt = Int64.min
    /// How many trials await a response.
    private var awaited = 0
    /// Tokens that were part of a mass refusal and have not been accepted since.
    private(set) var massRefused: Set<Destination> = []

    private func hasOpenWindow(_ now: Int64) -> Bool { window.size > 0 && now - leftAt < Self.idleMilliseconds }

    /// Whether responses are still expected. After `responseMilliseconds` they count as lost.
    private func hasAwaited(_ now: Int64) -> Bool { awaited > 0 && now - leftAt < Self.responseMilliseconds }

    /// Whether the refused tokens of one more start may be tried.
    func isOpen(now: Int64) -> Bool { hasOpenWindow(now) || !hasAwaited(now) && now >= openAt }

    /// Whether the next start for refused tokens should wait for the responses to the probes.
    func isUndecided(now: Int64) -> Bool { !hasOpenWindow(now) && hasAwaited(now) }

    /// Records that a trial is sent.
    mutating func leave(now: Int64) {
        if !hasOpenWindow(now), !hasAwaited(now) {
            window.resetSize()
            awaited = 0
        }
        window.spend(1)
        awaited += 1
        leftAt = now
    }

    /// Records APNs' response to a trial.
    mutating func answered(isTaken: Bool, now: Int64) {
        awaited = max(0, awaited - 1)
        if isTaken {
            window.grow(successes: 1)
            window.resetBackoff()
        } else if window.size <= 0, awaited == 0 {
            openAt = now + window.backOff()
        }
    }

    /// Records that APNs accepted another token of the app, so that the next probes need not wait.
    mutating func noteServed(now: Int64) { openAt = min(openAt, now) }

    // MARK: Status

    mutating func markMassRefused(_ destination: Destination) { massRefused.insert(destination) }

    /// Removes a token from `massRefused`, because it was accepted or is gone.
    mutating func trust(_ destination: Destination) { massRefused.remove(destination) }

    mutating func forgetMassRefusals() { massRefused = [] }
}
