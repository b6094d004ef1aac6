import CarillonActivityTypes
import CarillonDelivery
import CarillonKeys
import CarillonPrimitives
import CarillonRows
import Wire

/// Gathers the facts of `FreezeRules`, and counts an activity's frozen cards. The count follows from the start records
/// and the channel catalog, so a new owner finds the same. Its cost does not depend on the number of devices.
struct FrozenCounter {
    /// The most starts of one activity that are examined.
    private static let requestsMax: Int = 64

    let context: OwnerContext
    let keys: KeyStore
    let records: StartRecords
    let channels: ActivityChannels

    func rules(for plan: StartPlan) -> FreezeRules {
        let hasEnded: Bool = plan.hasEnded(now: context.now)
        var rules = FreezeRules()
        // A token that was registered without its device matches no start record, but its card is updated.
        let subscribers: Int = plan.keyState.subscribers.count(of: plan.instance, at: .apns)
        let hasTokens: Bool = subscribers > plan.keyState.subscribers.channels.count { $0.instance == plan.instance }
        rules.isAppSilent =
            !hasTokens
            && FreezeRules.isSilent(
                plan.ledger.totals, hasAppReported: records.reportingApps.contains(plan.ledger.app))
        let names: [Key] = channels.names(of: plan.keyState)
        for name in names {
            let channel = FreezeRules.Channel(keys.channels[name], hasEnded: hasEnded)
            if name.isOfMutedChannel { rules.muted = channel } else { rules.alerting = channel }
        }
        // A restore can bring back the cards without their channel. Cards on the backend's own channel need none.
        if names.isEmpty, !hasEnded, plan.ledger.contains(state: .channel), wantsChannel(plan),
            !someRequests(plan).contains(where: \.options.followsChannel)
        {
            rules.alerting = .missing
            rules.muted = .missing
        }
        return rules
    }

    /// This part's start totals, in which frozen cards have their `FrozenCards.Cause` as the reason. That is how a
    /// partition reports them.
    func totals(of keyState: KeyState) -> [AudienceTotals.Starts] {
        guard let plan = records[keyState] else { return [] }
        let rules: FreezeRules = rules(for: plan)
        return plan.ledger.totals.filter { !$0.status.marks.contains(.elsewhere) }.map { status, count in
            AudienceTotals.Starts(
                state: status.state, reason: rules.cause(of: status)?.rawValue ?? status.failureReason, count: count)
        }
    }

    /// Includes the partitions of a split activity.
    func frozenCards(of keyState: KeyState) -> [FrozenCards] {
        guard let plan = records[keyState], plan.instance == keyState.instance else { return [] }
        let others: AudienceTotals? = keyState.share?.others
        // A failover asks this of every activity, and most have only cards with tokens.
        let mayHaveOwn: Bool = plan.ledger.contains(state: .channel) || plan.ledger.contains(state: .overdue)
        guard mayHaveOwn || others != nil else { return [] }
        let all: [AudienceTotals.Starts] = totals(of: keyState) + (others?.starts ?? [])
        return FrozenCards.Cause.allCases.compactMap { cause in
            let count: Int = all.reduce(0) { $0 + ($1.reason == cause.rawValue ? $1.count : 0) }
            guard count > 0 else { return nil }
            let repair: FrozenCards.Repair = FreezeRules.repair(
                of: cause, hasEnded: plan.hasEnded(now: context.now), usesPut: keyState.usesPut,
                wantsChannel: wantsChannel(plan))
            return FrozenCards(
                cause, count: count, repair: repair, lacksChannel: (plan.noChannel ?? others?.funnel.noChannel) != nil)
        }
    }

    private func wantsChannel(_ plan: StartPlan) -> Bool { someRequests(plan).contains(where: \.wantsChannel) }

    private func someRequests(_ plan: StartPlan) -> [StartRequest] { plan.someRequests(Self.requestsMax) }
}
