import LiveActivity
import Testing

@testable import CarillonDelivery

/// What may pass a large audience on the way to APNs.
@Suite struct OvertakingTests {
    private func token(_ number: Int) -> Destination {
        Destination(kind: .token, app: 0, address: Array("\(number)".utf8))
    }

    private func item(_ ticket: UInt64) -> PushItem {
        PushItem(
            ticket: ticket, sequence: 1, timestampSeconds: 0, event: .update, important: false, quiet: false,
            priority: 5,
            expirationSeconds: 0, expiresAtMilliseconds: nil, payload: [],
            layout: PayloadLayout(stampOffset: 0, stampLength: 0, stampInsertion: .alone))
    }

    @Test func onlyUnrelatedOffersPassIt() {
        var backlog = OfferBacklog()
        backlog.add(item(1), (0..<5_000).map(token))
        #expect(!backlog.isFull)
        backlog.add(PushItem(recalling: 1, upTo: 9), [token(7)])
        backlog.add(item(2), [token(7)])
        backlog.add(item(3), [token(-1)])
        var tickets: [UInt64] = []
        while !backlog.isEmpty {
            var room = 300
            backlog.take(atMost: 1_000, large: &room) { shared, _ in tickets.append(shared.item.ticket) }
        }
        #expect(tickets.count == 5_003 && tickets.first == 3 && tickets.last == 2)
    }

    @Test func thePartitionsOfOneEventDoNotHoldUpOtherKeys() {
        var backlog = OfferBacklog()
        for partition: UInt64 in 1...10 { backlog.add(item(partition), (0..<5_000).map(token)) }
        #expect(!backlog.isFull)
        for _ in 0..<2 { backlog.add(item(1), (0..<5_000).map(token)) }
        #expect(!backlog.isFull && !backlog.isBehind, "nor do further pieces of that event")
        for event: UInt64 in 1...4 {
            #expect(!backlog.isFull && backlog.isBehind == (event > 1))
            var later = item(1)
            later.offer.event = event
            backlog.add(later, (0..<5_000).map(token))
        }
        #expect(backlog.isFull)
    }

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
