import CarillonDelivery
import CarillonPrimitives

/// Keeps the node's time steady when the machine's wall clock jumps.
///
/// The wall clock is trusted while it advances with the boot clock. A jump between the two means that the wall clock
/// was set, or that the machine was paused with its boot clock stopped. The node then keeps the offset from before the
/// jump, and has no lease until the coordinator accepts the new time by granting one.
struct NodeClock: Sendable {
    /// How the wall clock has changed relative to the boot clock.
    enum Change: Hashable {
        case none
        /// The wall clock has moved a little, in milliseconds.
        case moved(Int64)
        /// The wall clock has jumped by this many milliseconds.
        case stepped(Int64)
    }

    /// Changes of the offset up to this many milliseconds are noise from reading two clocks.
    private static let jitterMilliseconds: Int64 = 20

    /// The trusted time minus the boot clock, in milliseconds; nil before the first `read`.
    private(set) var right: Int64?
    /// The machine's wall clock minus the boot clock, in milliseconds.
    private var shown: Int64 = 0
    /// Whether a lease was granted since startup, the last clock jump and the last refusal because of this clock.
    private(set) var isProven = false
    /// A step of the wall clock that the coordinator has not accepted yet.
    private(set) var step: ClockStep?
    private let isCareless: Bool

    /// `isCareless` injects the fault `clockStepIgnored`: the wall clock is always trusted.
    init(isCareless: Bool) { self.isCareless = isCareless }

    /// Compares the machine's clocks. Call it before `now` is used for anything else.
    mutating func read(_ now: Moment) -> Change {
        let before = shown
        shown = now.clockMilliseconds
        guard let right, !isCareless else {
            self.right = shown
            return .none
        }
        // After a step, compare with the previous reading, so that the same step is not reported again.
        let move = shown &- (step == nil ? right : before)
        if move.magnitude > SendingLease.stepMilliseconds.magnitude {
            isProven = false
            step = ClockStep(milliseconds: shown &- right, noticedAtBootMilliseconds: now.bootMilliseconds)
            return .stepped(move)
        }
        guard step == nil, move.magnitude > Self.jitterMilliseconds.magnitude else { return .none }
        self.right = shown
        return .moved(move)
    }

    /// Trusts the current wall clock because the coordinator granted a lease. Returns the step that this resolves.
    mutating func prove() -> ClockStep? {
        defer { step = nil }
        if step != nil { right = shown }
        isProven = true
        return step
    }

    /// Records that a coordinator found the wall clock wrong, so that it does not win a tie under the next coordinator.
    mutating func disprove() { isProven = false }

    /// `now` with the trusted time in place of the machine's wall clock.
    func corrected(_ now: Moment) -> Moment {
        Moment(
            wallMilliseconds: now.bootMilliseconds &+ (right ?? now.clockMilliseconds),
            bootMilliseconds: now.bootMilliseconds)
    }

    /// `now` with the machine's own wall clock, for peers that check this node's clock.
    func uncorrected(_ now: Moment) -> Moment {
        Moment(wallMilliseconds: now.bootMilliseconds &+ shown, bootMilliseconds: now.bootMilliseconds)
    }
}

/// A step of this machine's wall clock that the coordinator has not judged yet.
package struct ClockStep: Hashable, Sendable {
    /// How far the wall clock is ahead of the time before the step, in milliseconds; negative: behind.
    package var milliseconds: Int64
    /// When it was noticed, in milliseconds since boot.
    package var noticedAtBootMilliseconds: Int64
}
