internal import CarillonDelivery

/// Finds the one coincidence that no node can notice: its boot clock stood still, and its wall clock was set back by
/// about as much before its core looked. The clocks then read as they would without any pause.
struct HiddenPause: Sendable {
    /// No lease that was asked for before a pause lasts longer than this after it, in milliseconds.
    private static let leaseMilliseconds: Int64 = 3_000

    /// How long the boot clock stood still and how far the wall clock was set since the core last looked.
    private var unseen: (paused: Int64, stepped: Int64) = (0, 0)
    private var changedAt = Int64.min
    /// How much of a pause was hidden, and until when that can matter.
    private var hidden: (milliseconds: Int64, until: Int64) = (0, .min)

    /// Notes a pause that begins now, or a step of the wall clock. A core that sees either announces its lease anew,
    /// so `leaseSaidAt` tells whether it has looked since the last one.
    mutating func record(paused: Int64 = 0, stepped: Int64 = 0, at time: Int64, leaseSaidAt: Int64) {
        if leaseSaidAt > changedAt { unseen = (0, 0) }
        changedAt = time
        unseen = (unseen.paused + paused, unseen.stepped + stepped)
        let milliseconds = min(unseen.paused, -unseen.stepped)
        guard milliseconds > 0, abs(unseen.paused + unseen.stepped) <= SendingLease.stepMilliseconds else { return }
        hidden = (milliseconds, time + paused + Self.leaseMilliseconds)
    }

    /// Whether a hidden pause explains that the node believes in its lease for so many milliseconds too long.
    func explains(_ excess: Int64, at time: Int64) -> Bool { time < hidden.until && excess <= hidden.milliseconds }
}
