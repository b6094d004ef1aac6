import CarillonCoreTypes
import CarillonDelivery
package import CarillonPrimitives

/// Keeps the node's time steady when the machine's wall clock jumps.
///
/// The wall clock is trusted while it advances with the boot clock. A jump between the two means that the wall clock
/// was set, or that the machine was paused with its boot clock stopped. The node then keeps the offset from before the
/// jump, and has no lease until the coordinator accepts the new time by granting one.
struct NodeClock: Sendable {
    /// How the wall clock has changed relative to the boot clock.
    enum Change: Hashable {
        case none
        /// The wall clock has moved against the boot clock by this many milliseconds, which is too little for a jump.
        case moved(Int64)
        /// The wall clock has jumped by this many milliseconds.
        case stepped(Int64)
    }

    /// A change between the wall clock and the boot clock of up to this many milliseconds is noise from reading them.
    private static let jitterMilliseconds: Int64 = 20

    /// The trusted time minus the boot clock, in milliseconds; nil before the first `read`.
    private(set) var right: Int64?
    /// The machine's wall clock minus the boot clock, in milliseconds.
    private var shown: Int64 = 0
    /// Whether a lease was granted since the latest of: startup, a clock jump, and a refusal for a wrong clock.
    private(set) var isProven = false
    /// The jump of the wall clock that the coordinator has not accepted yet; nil if there is none.
    private(set) var step: ClockStep?
    private let mutant: Mutant?

    init(mutant: Mutant? = nil) { self.mutant = mutant }

    /// Takes a reading of the machine's clocks, and returns how the wall clock has moved against the boot clock. Call
    /// it before `now` is used for anything else.
    mutating func read(_ now: Moment) -> Change {
        let before = shown
        shown = now.clockMilliseconds
        guard let right, !mutant.injectsBug(.clockStepIgnored) else {
            self.right = shown
            return .none
        }
        // After a step, compare with the previous reading, so that the same step is not reported again.
        let move = shown &- (step == nil ? right : before)
        if move.magnitude > SendingLease.stepMilliseconds.magnitude {
            isProven = false
            step = ClockStep(milliseconds: shown &- right, noticedAtBootMilliseconds: now.boot)
            return .stepped(move)
        }
        guard step == nil, move.magnitude > Self.jitterMilliseconds.magnitude else { return .none }
        self.right = shown
        return .moved(move)
    }

    /// Trusts the current wall clock, because the coordinator granted a lease. Returns the jump that is thereby
    /// accepted, if there was one.
    mutating func prove() -> ClockStep? {
        defer { step = nil }
        if step != nil { right = shown }
        isProven = true
        return step
    }

    /// Clears `isProven` after a coordinator found the wall clock wrong, so that this clock does not win a tie between
    /// disagreeing clocks under the next coordinator.
    mutating func disprove() { isProven = false }

    /// `now` with the trusted time in place of the machine's wall clock.
    func corrected(_ now: Moment) -> Moment {
        Moment(wall: now.boot.wallTime(offset: right ?? now.clockMilliseconds), boot: now.boot)
    }

    /// `now` with the machine's own wall clock, for peers that check this node's clock.
    func uncorrected(_ now: Moment) -> Moment {
        Moment(wall: now.boot.wallTime(offset: shown), boot: now.boot)
    }
}

/// A jump of this machine's wall clock that the coordinator has not accepted yet.
package struct ClockStep: Hashable, Sendable {
    /// The size of the jump, in milliseconds; negative if the clock went back.
    package var milliseconds: Int64
    /// When the jump was noticed.
    package var noticedAtBootMilliseconds: BootTime
}
