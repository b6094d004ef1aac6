package import CarillonActivityTypes
package import CarillonKeys

/// What the stored starts and records say about the past of an activity's newest instance.
extension CardQueries {
    /// The first start and up to `count` of the latest ones. An audience that gets only notifications has no start
    /// that anybody asked for.
    package func publishedStarts(of keyState: KeyState, latest count: Int) -> [(EventRecord, EventOutcome)] {
        let requests: [StartRequest] = currentPlan(of: keyState)?.someRequests(count) ?? []
        return requests.filter { !$0.options.startsNoCards }.map { ($0.storedEvent.record, $0.reportedOutcome) }
    }

    /// The steps of the last `count` devices that got a record.
    package func steps(of keyState: KeyState, deviceCount count: Int) -> [CardStep] {
        guard let ledger = currentPlan(of: keyState)?.ledger else { return [] }
        let starts = StartList(ledger)
        // An erased user's record has no name, and nor has one that another partition serves.
        return starts.indices.suffix(count).filter { starts[$0].name.isNamed }.flatMap {
            ledger.record(at: $0).steps(on: starts[$0].name)
        }
    }

    private func currentPlan(of keyState: KeyState) -> StartPlan? {
        records[keyState].flatMap { $0.instance == keyState.instance ? $0 : nil }
    }
}
