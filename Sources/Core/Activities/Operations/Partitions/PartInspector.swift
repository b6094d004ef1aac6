import CarillonActivityTypes
import CarillonCards
import CarillonCoreTypes
import CarillonEvents
import CarillonKeys
import CarillonPrimitives
import CarillonRows

/// Reads what one part of a split activity contributes to the whole. It changes nothing.
struct PartInspector {
    /// The most quarantined tokens that `totals` examines to count them by fault.
    private static let faultsMax: Int = 1_000

    let context: OwnerContext
    let events: EventLayer
    let cards: CardLayer
    let retention: Retention

    func results(of questions: [EventReference], in keyState: KeyState) -> [EventResult] {
        var recent: [EventReference: RecentEvents.Entry] = [:]
        for (item, entry) in zip(keyState.recent.items, keyState.recent.entries) {
            recent[EventReference(mark: item.mark, instance: item.instance)] = entry
        }
        let stored: [StoredEvent] = keyState.unsettled + [keyState.protected, keyState.newest].compactMap(\.self)
        return questions.map { question in
            if let start = cards.result(ofStart: question, in: keyState) { return start }
            let settled: EventResult? = keyState.share?.results[question]
            guard let entry = recent[question] else {
                let isOpen: Bool = stored.contains { !$0.isSettled && EventReference($0.record) == question }
                return settled ?? EventResult(isOpen ? .active : .absent)
            }
            guard let event = stored.first(where: { $0.sequence == entry.sequence }) else {
                return settled?.outcome == entry.outcome
                    ? settled ?? EventResult() : EventResult(.active, entry.outcome)
            }
            let isIdle: Bool = event.isReleased && event.isUnoffered && !event.isStart
            let isDeferred: Bool = event.isDeferred && !entry.outcome.isFinal
            var result = EventResult(isIdle ? .idle : .active, isDeferred ? .deferred : entry.outcome, event.tally)
            result.isDemoted = event.isDemoted
            return result
        }
    }

    func totals(of keyState: KeyState) -> AudienceTotals {
        var totals = AudienceTotals()
        let quarantined = events.tokens.quarantine.destinations(of: keyState)
        totals.tokenCount = keyState.tokenCount
        totals.quarantinedCount = quarantined.count
        for token in quarantined.prefix(Self.faultsMax) {
            guard let row = events.tokens.quarantine[token]?.row, row.instance == keyState.instance,
                let fault = row.fault, fault != .dead
            else { continue }
            totals.tokenFaults[fault.name, default: 0] += 1
        }
        totals.starts = cards.reportedTotals(of: keyState)
        totals.funnel = cards.counts(of: keyState)
        totals.hasLostChannel = cards.hasLostChannel(keyState)
        // The reason travels as a count of zero.
        if let reason = totals.funnel.noChannel {
            totals.starts.append(AudienceTotals.Starts(state: .channel, reason: reason.rawValue, count: 0))
        }
        if let since = keyState.unsentSinceMilliseconds,
            keyState.newest?.releaseTime ?? .distantFuture <= context.now.wall
        {
            totals.unsentSeconds = max(0, context.now.boot - since) / 1_000
            totals.delay = cards.delay(of: keyState)
            totals.deferral = keyState.deferral ?? ""
        }
        totals.miss = events.monitor.misses[keyState]?.outcome
        totals.isInUse = !retention.isUnused(keyState)
        totals.waitingCards = keyState.waitingCards
        totals.appCardAt = keyState.share?.appCardAt
        totals.successorCount = cards.successorCount(of: keyState)
        return totals
    }
}
