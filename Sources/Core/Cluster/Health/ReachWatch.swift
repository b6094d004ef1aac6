import CarillonDelivery
import CarillonPrimitives

/// Decides whether this node is cut off from APNs, in which case its shards should move to other nodes.
///
/// Both an outage and a recovery must last for a while before they are reported, so that a flapping connection does not
/// move shards back and forth.
struct ReachWatch: Sendable {
    private let lostMilliseconds: Int64
    private let foundMilliseconds: Int64
    private var reach = Reach.idle
    /// When APNs was reached again.
    private var foundAt = BootTime.distantPast
    private(set) var isCutOff = false

    /// `lost` is how long APNs must be unreachable before the node counts as cut off, and `found` how long it must be
    /// reachable to end that, both in milliseconds.
    init(lost: Int64, found: Int64) {
        lostMilliseconds = lost
        foundMilliseconds = found
    }

    /// When `advance` will change `isCutOff`; nil if no change is pending.
    var nextDeadline: BootTime? {
        switch reach {
        case .lost(let since, _): isCutOff ? nil : since + lostMilliseconds
        case .reached, .idle: isCutOff ? foundAt + foundMilliseconds : nil
        }
    }

    /// Records whether the connection pools reach APNs now.
    mutating func record(_ next: Reach, now: BootTime) {
        if case .lost = reach {
            if case .lost = next {} else { foundAt = now }
        }
        reach = next
    }

    /// Flips `isCutOff` if an outage or a recovery has lasted long enough, and returns whether it did.
    mutating func advance(now: BootTime) -> Bool {
        guard let deadline = nextDeadline, now >= deadline else { return false }
        isCutOff.toggle()
        return true
    }
}
