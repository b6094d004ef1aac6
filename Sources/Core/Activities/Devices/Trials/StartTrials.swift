import CarillonDelivery
import CarillonPrimitives

/// Limits the starts that go to device tokens that APNs has refused, for one app on this node.
///
/// Such a token can be tested only with a real start, which cannot be deferred. So the first few starts go as *probes*,
/// and each one that APNs accepts allows two more. If APNs refuses them, trials nearly stop until it accepts some push
/// again, because it penalizes senders of many bad tokens.
package struct StartTrials: Sendable {
    /// The shortest and longest pause before refused tokens are tried again after failed trials, in milliseconds.
    private static let pauses: ClosedRange<Int64> = 10_000...60_000
    /// The allowance in `window` expires when no trial was sent for this long, because old successes say nothing about
    /// APNs now.
    private static let idleMilliseconds: Int64 = 60_000
    /// How long to wait for APNs' response to a trial before it counts as lost.
    private static let responseMilliseconds: Int64 = 2_000
    /// The longest that a start for refused tokens waits for APNs' responses to earlier trials.
    package static let waitMilliseconds: Int64 = 10_000

    /// How many more trials are allowed. It can be negative, because a start goes to all of its devices or to none.
    private var window = ProbeWindow(pauses: pauses)
    private var leftAt: BootTime = .zero
    private var openAt = BootTime.distantPast
    /// How many trials await a response.
    private var awaited = 0
    /// The device tokens that APNs refused together with many others, and has not accepted since.
    private(set) var massRefused: Set<Destination> = []

    private func hasOpenWindow(_ now: BootTime) -> Bool { window.size > 0 && now - leftAt < Self.idleMilliseconds }

    /// Whether responses to trials are still expected. They count as lost `responseMilliseconds` after the last trial.
    private func hasAwaited(_ now: BootTime) -> Bool { awaited > 0 && now - leftAt < Self.responseMilliseconds }

    /// Whether the refused tokens of one more start may be tried.
    func isOpen(now: BootTime) -> Bool { hasOpenWindow(now) || !hasAwaited(now) && now >= openAt }

    /// Whether the next start for refused tokens should wait, because no more trials are allowed until APNs has
    /// responded to the earlier ones.
    func isUndecided(now: BootTime) -> Bool { !hasOpenWindow(now) && hasAwaited(now) }

    /// Records that a start is being sent to a refused token.
    mutating func leave(now: BootTime) {
        if !hasOpenWindow(now), !hasAwaited(now) {
            window.resetSize()
            awaited = 0
        }
        window.spend(1)
        awaited += 1
        leftAt = now
    }

    /// Records APNs' response to a start for a refused token. `isTaken` says whether APNs accepted it.
    mutating func answered(isTaken: Bool, now: BootTime) {
        awaited = max(0, awaited - 1)
        if isTaken {
            window.grow(successes: 1)
            window.resetBackoff()
        } else if window.size <= 0, awaited == 0 {
            openAt = now + window.backOff()
        }
    }

    /// Records that APNs accepted another token of the app, so that the next probes need not wait.
    mutating func noteServed(now: BootTime) { openAt = min(openAt, now) }

    // MARK: Status

    mutating func markMassRefused(_ destination: Destination) { massRefused.insert(destination) }

    /// Removes a token from `massRefused`, because it was accepted or is gone.
    mutating func trust(_ destination: Destination) { massRefused.remove(destination) }

    mutating func forgetMassRefusals() { massRefused = [] }
}
