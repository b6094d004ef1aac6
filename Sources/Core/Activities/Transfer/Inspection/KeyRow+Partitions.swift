import CarillonActivityTypes

/// Adds what the partitions of a split activity have reported to what operators see of it.
extension KeyRow {
    mutating func add(_ others: AudienceTotals) {
        tokenCount += others.tokenCount
        refusedCount += others.quarantinedCount
        if let seconds = others.unsentSeconds, seconds * 1_000 > unsentMilliseconds ?? -1 {
            unsentMilliseconds = seconds * 1_000
            delay = others.delay
            deferral = others.deferral
            awaited = nil
        }
        guard let miss = others.miss, outcome?.deniesArrival != true else { return }
        isPartial = outcome == .apnsAccepted
        outcome = miss
    }
}

extension ActivityResponse {
    func adding(_ others: AudienceTotals?) -> ActivityResponse {
        guard let others else { return self }
        var sum: ActivityResponse = self
        sum.tokenCount += others.tokenCount
        sum.funnel?.add(others.funnel)
        return sum
    }
}
