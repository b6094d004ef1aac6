import Testing

@testable import CarillonDelivery

/// What may pass a large audience in the lanes.
@Suite struct OvertakingTests {
    @Test func itsAlertsGoAheadOfItsPlainUpdatesWithoutStarvingThem() {
        var ready = ReadyLanes()
        for slot: Int32 in 0..<200 {
            ready.append(slot, at: ReadyLanes.Position(isBulk: true, rank: slot >= 100 ? .urgent : .plain))
        }
        let order = (0..<200).compactMap { _ in ready.removeFirst() }
        #expect(order.prefix(96).count { $0 < 100 } == 3 && Set(order).count == 200)
    }

    @Test func itsAlertsGoAheadOfAndroidStartsWithoutStarvingAnyRank() {
        var ready = ReadyLanes()
        for (slot, rank) in [ReadyLanes.Rank.urgent, .start, .plain].enumerated() {
            for _ in 0..<200 { ready.append(Int32(slot), at: ReadyLanes.Position(isBulk: true, rank: rank)) }
        }
        let order = (0..<96).compactMap { _ in ready.removeFirst() }
        #expect(order.count { $0 == 1 } == 2 && order.count { $0 == 2 } == 2)
    }
}
