import CarillonPrimitives
import Wire

/// The time that a suspect has to refute: long with one accuser, shorter as others confirm (Lifeguard, arXiv
/// 1707.00788: `max(Min, Max - (Max - Min) * log(C + 1) / log(K + 1))`).
///
/// Min is a little longer in clusters large enough for confirmations. A member that sometimes stalls for 4 s is then
/// declared dead a fortieth as often, at the cost of 0.9 s slower detection (`Deploy/bench.sh membership`).
struct Suspicion: Hashable, Sendable {
    /// In a cluster large enough for confirmations, the shortest suspicion is this percentage of the base time-out,
    /// `suspicionFactor × max(1, log10 members) × probeMilliseconds`.
    private static let confirmedPercent: Int64 = 130

    private var start: BootTime
    private let shortest: Int64
    private let longest: Int64
    private let wanted: Int
    private var accusers: [NodeID]

    /// When the suspect is declared dead.
    private(set) var deadline: BootTime = .zero

    init(settings: GossipSettings, members: Int, accuser: NodeID, now: BootTime) {
        start = now
        let scale = max(1, Logarithm.decimal(Double(max(1, members))))
        let least = Int64(Double(settings.suspicionFactor) * scale * Double(settings.probeMilliseconds))
        // In a cluster with too few members to confirm the suspicion, do not wait for confirmations.
        wanted = members - 2 < settings.confirmations ? 0 : settings.confirmations
        shortest = wanted == 0 ? least : least * Self.confirmedPercent / 100
        longest = wanted == 0 ? least : max(shortest, least * Int64(settings.suspicionMaxFactor))
        accusers = [accuser]
        deadline = start + length
    }

    /// Counts another accuser; false when it was already counted or there are enough confirmations.
    mutating func confirm(by accuser: NodeID) -> Bool {
        guard accusers.count <= wanted, !accusers.contains(accuser) else { return false }
        accusers.append(accuser)
        deadline = start + length
        return true
    }

    /// Extends the deadline by the time for which this node was stalled.
    mutating func prolong(by milliseconds: Int64) {
        start += milliseconds
        deadline += milliseconds
    }

    private var length: Int64 {
        guard wanted > 0 else { return shortest }
        let part = Logarithm.natural(Double(accusers.count)) / Logarithm.natural(Double(wanted) + 1)
        return max(shortest, longest - Int64(Double(longest - shortest) * part))
    }
}
