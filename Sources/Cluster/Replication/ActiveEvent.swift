import Delivery

/// An event on its way.
struct ActiveEvent: Sendable {
    /// Its newest version.
    var sequence: UInt64
    /// Versions that it had before it got a fresh stamp; lanes may still report on them.
    var older: [UInt64] = []
    var instance: UInt32
    var eventID: [UInt8]
    var producer: [UInt8]
    var origin: UInt64?
    var wantsReceipts = true
    var tally = Tally()
    /// The reason for the latest deferral by a lane; empty if there was none.
    var deferral = ""
    var refusal = ""

    var isDeferred: Bool { !deferral.isEmpty }

    /// Whether the event was offered and every destination has answered.
    @inline(__always) var isAnswered: Bool { tally.offered > 0 && tally.outstanding == 0 }

    /// One outcome for many destinations: accepted if APNs took the event for any; else unknown if it may have; else
    /// superseded or expired if that kept it from being sent; else failed, with the recorded refusal.
    @inline(__always) var outcome: EventOutcome {
        if tally.accepted > 0 { return .apnsAccepted }
        if tally.unknown > 0 { return .unknown }
        if tally.superseded > 0 { return .superseded }
        if tally.expired > 0 { return .expired }
        return .failed(reason: refusal)
    }

    /// Counts a lane's report. Reports that are not final change nothing.
    mutating func count(_ outcome: LaneReport.Outcome) {
        switch outcome {
        case .accepted: tally.accepted += 1
        case .superseded: tally.superseded += 1
        case .expired: tally.expired += 1
        case .unknown: tally.unknown += 1
        case .failed(_, let reason):
            tally.failed += 1
            refusal = reason
        case .gone(_, let reason, _):
            tally.gone += 1
            if refusal.isEmpty { refusal = reason }
        case .stale, .overloaded, .deferred: break
        }
    }

    /// Why a destination that waited to be sent the event again will not get it.
    enum SkipReason {
        case superseded, expired, gone
    }

    /// Counts destinations that no lane will report on.
    mutating func skip(_ count: Int, as reason: SkipReason) {
        switch reason {
        case .superseded: tally.superseded += UInt32(count)
        case .expired: tally.expired += UInt32(count)
        case .gone: tally.gone += UInt32(count)
        }
    }

    /// Limit of `older`.
    private static let olderMax = 64

    /// Gives the event a new version, and remembers the old one.
    mutating func renumber(_ old: UInt64, to new: UInt64) {
        older.append(old)
        if older.count > Self.olderMax { older.removeFirst() }
        sequence = new
    }
}

extension [ActiveEvent] {
    /// Finds the event that a version belongs to.
    func index(of sequence: UInt64) -> Int? {
        firstIndex { $0.sequence == sequence || $0.older.contains(sequence) }
    }

    func event(of sequence: UInt64) -> ActiveEvent? { index(of: sequence).map { self[$0] } }

    /// Finds the event only if it has not been offered to any destination, so that no lane will report on it.
    func index(ofUnoffered sequence: UInt64) -> Int? {
        guard let index = index(of: sequence), self[index].tally.offered == 0 else { return nil }
        return index
    }

    /// The newest event that a lane has had to put off. Newer ones wait behind it, and nothing is reported of them.
    var lastDeferred: ActiveEvent? { last(where: \.isDeferred) }

    /// Whether a lane has yet to report on any of the events.
    var awaitsReports: Bool { contains { $0.tally.outstanding > 0 } }
}
