package import CarillonActivityTypes
package import CarillonPrimitives

/// Something that has happened to one device's card, as far as its record or its token still shows it.
package struct CardStep: Hashable, Sendable {
    /// Raw values are in JSON.
    package enum Kind: String, CaseIterable, Sendable {
        case start
        case startFailed = "start-failed"
        case token
        case tokenOverdue = "token-overdue"
        case swipe
        case endedOnPhone = "ended-on-phone"
        case endedByProducer = "ended-by-producer"
        case withdrawn
        case signOut = "sign-out"
    }

    package let kind: Kind
    package let device: DeviceName
    package let time: WallTime
    /// Why a start has failed, or why a token is in quarantine now; otherwise empty.
    package let reason: String

    package init(_ kind: Kind, on device: DeviceName, at time: WallTime, reason: String = "") {
        self.kind = kind
        self.device = device
        self.time = time
        self.reason = reason
    }
}

extension CardRecord {
    /// A record keeps two times: that of its latest start, and that of its current phase.
    func steps(on device: DeviceName) -> [CardStep] {
        if phase.failure != nil {
            let status: StoredStatus = storedStatus
            let reason: String = status.reason.isEmpty ? status.state.name : status.reason
            return [CardStep(.startFailed, on: device, at: since, reason: reason)]
        }
        let start: CardStep? = startedAt.map { CardStep(.start, on: device, at: $0) }
        return [start, sequel.map { CardStep($0, on: device, at: since) }].compactMap(\.self)
    }

    /// Without a `Card`, the start's time is known only until the next phase replaces it.
    private var startedAt: WallTime? {
        if let card, card.wasSent { return card.sentAt }
        switch phase {
        case .sending, .sent(.accepted), .sent(.unknown), .showing(.channel): return since
        default: return marks.contains(.subscribedByStart) && phase.mayHaveCard ? since : nil
        }
    }

    /// What has followed the start. An update token has a time of its own, so `showing` adds nothing.
    private var sequel: CardStep.Kind? {
        switch phase {
        case .waiting, .sending, .sent(.accepted), .sent(.unknown), .showing, .failed: nil
        case .sent(.overdue): .tokenOverdue
        case .closed(.dismissed): .swipe
        case .closed(.ended): .endedOnPhone
        // A restart enters this phase too, and its start follows at once.
        case .withdrawn: card?.fate == .restarted ? nil : .withdrawn
        case .signedOut: .signOut
        case .revoked: .endedByProducer
        }
    }
}
