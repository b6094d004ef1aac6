import Delivery

/// Decides what an erasure covers: a user's data up to its time, and the activities that involve nobody else.
struct ErasureScope {
    private let registry: DeviceRegistry
    private let tokens: UpdateTokens
    private let records: StartRecords

    init(registry: DeviceRegistry, tokens: UpdateTokens, records: StartRecords) {
        (self.registry, self.tokens, self.records) = (registry, tokens, records)
    }

    func covers(_ device: DeviceName, at milliseconds: Int64) -> Bool {
        registry.erasureTime(of: device).map { milliseconds <= $0 } ?? false
    }

    func covers(_ token: TokenRow, of name: Name) -> Bool {
        covers(token.deviceName(app: name.account.app), at: token.registeredAtMilliseconds)
    }

    func covers(_ recipient: StartTargets.Recipient, of request: StartRequest) -> Bool {
        let user = DeviceName(app: request.plan.ledger.app, user: recipient.user, device: [])
        return covers(user, at: request.sending.record.acceptedAtMilliseconds)
    }

    /// A record's time also advances by itself, so a later one is kept only if the device has registered again.
    func covers(_ start: DeviceStart) -> Bool {
        guard let time = registry.erasureTime(of: start.name) else { return false }
        return start.sinceMilliseconds <= time || registry.table.slot(of: start.name) == nil
    }

    /// Call it for an activity in which something is covered.
    func coversWhole(_ name: Name) -> Bool {
        let plan: StartPlan? = records[name]
        if let plan, !coversWhole(plan) { return false }
        let isOnlyToken: Bool = name.tokenCount + tokens.quarantine.destinations(of: name).count == 1
        func isOwn(_ row: TokenRow) -> Bool {
            guard row.user.isEmpty, let plan, plan.anchor != nil else { return covers(row, of: name) }
            // The app of a started user may register its token without naming the user.
            return row.device.isEmpty ? isOnlyToken : plan.place(meantBy: row.deviceName(app: plan.ledger.app)) != nil
        }
        return name.followers.tokensByInstance.joined().allSatisfy { ($0 as? TokenEntry).map { isOwn($0.row) } ?? true }
            && tokens.quarantine.destinations(of: name).compactMap { tokens.quarantine[$0]?.row }.allSatisfy(isOwn)
    }

    private func coversWhole(_ plan: StartPlan) -> Bool {
        plan.requests.all.allSatisfy { _, request in
            !request.hasTopics && request.targets.recipients.allSatisfy { covers($0, of: request) }
        } && plan.ledger.allSatisfy { !$0.name.isNamed || covers($0) }
    }
}
