import CarillonActivityTypes
import CarillonPrimitives

/// A `CardRecord` without its `Card`, expressed in the `StartState` values that rows, exports and the API use.
struct StoredStatus: Hashable {
    /// Stands for `CardRecord.isParked`. Release 0.10 ignores it, and takes the start for one that may have arrived.
    fileprivate static let parkedReason: String = "parked"

    var state: StartState
    var marks: CardMarks = []
    /// Why the start has failed. In the other states, it is the card's `ChannelLabel.text`, or `parkedReason`.
    var reason: String = ""
    /// When the state or the marks were last set.
    var since: WallTime = .zero

    var failureReason: String { state.hasFailed ? reason : "" }
    var channel: ChannelLabel { state.hasFailed ? .first : ChannelLabel(text: reason) }
    var isParked: Bool { state == .sending && reason == Self.parkedReason }
    var awaitsToken: Bool { state.awaitsToken && !marks.contains(.onChannel) }
    var hasStopped: Bool { state == .dismissed || state == .ended || state == .signedOut }

    /// The `CardPhase` that the state stands for. `withdrawn` and `revoked` come out as `closed(.ended)`, because only
    /// the `StoredCard` tells them apart.
    var phase: CardPhase {
        switch state {
        case .wanted: .waiting
        case .sending: .sending
        case .pending: .sent(.accepted)
        case .unknown: .sent(.unknown)
        case .overdue: .sent(.overdue)
        case .joined: .showing(.token)
        case .channel: .showing(.channel)
        case .refused where reason == StartState.phoneFull: .failed(.phoneFull)
        case .refused: .failed(reason == StartState.activitiesOff ? .activitiesOff : .refused(reason: reason))
        case .limited: .failed(.limited)
        case .tokenless: .failed(.noStartToken)
        case .dismissed: .closed(.dismissed)
        case .ended: .closed(.ended)
        case .signedOut: .signedOut
        }
    }
}

extension CardPhase {
    var state: StartState {
        switch self {
        case .waiting: .wanted
        case .sending: .sending
        case .sent(.accepted): .pending
        case .sent(.unknown): .unknown
        case .sent(.overdue): .overdue
        case .showing(.token): .joined
        case .showing(.channel): .channel
        case .failed(.refused), .failed(.activitiesOff), .failed(.phoneFull): .refused
        case .failed(.limited): .limited
        case .failed(.noStartToken): .tokenless
        case .closed(.dismissed): .dismissed
        case .closed(.ended), .withdrawn, .revoked: .ended
        case .signedOut: .signedOut
        }
    }
}

extension CardRecord {
    init(_ status: StoredStatus, _ stored: StoredCard?) {
        let phase: CardPhase = stored?.revocation.map(CardPhase.revoked) ?? status.phase
        self.init(
            phase, marks: status.marks, since: status.since, card: stored?.card, channel: status.channel,
            isParked: status.isParked)
    }

    var storedStatus: StoredStatus {
        var status = StoredStatus(state: phase.state, marks: marks, since: since)
        if channel != .first, phase.failure == nil { status.reason = channel.text }
        if isParked { status.reason = StoredStatus.parkedReason }
        if case .failed(.activitiesOff) = phase { status.reason = StartState.activitiesOff }
        if case .failed(.phoneFull) = phase { status.reason = StartState.phoneFull }
        if case .failed(.refused(let reason)) = phase { status.reason = reason }
        return status
    }

    var storedCard: StoredCard? {
        guard case .revoked(let revocation) = phase else { return card.map { StoredCard(card: $0) } }
        return card.map { StoredCard(card: $0, revocation: revocation) }
    }
}

extension StartState {
    /// The `CardMarks` of a record that was stored without them.
    package var impliedMarks: UInt8 {
        let marks: CardMarks =
            switch self {
            case .sending, .unknown: .sent
            case .pending, .overdue, .dismissed, .ended: [.sent, .accepted]
            case .joined, .signedOut: [.sent, .accepted, .tokenReported]
            case .channel: [.sent, .accepted, .onChannel]
            case .refused, .limited, .tokenless: .hadFallback
            case .wanted: []
            }
        return marks.rawValue
    }
}
