import CarillonDelivery
import Testing

@testable import CarillonPipeline

/// What may pass a large audience on the way to the sending threads.
@Suite struct OfferBacklogTests {
    @Test func onlyUnrelatedOffersPassIt() {
        var backlog = OfferBacklog(smallAudienceMax: TurnLimits().smallAudienceMax)
        backlog.add(item(1), (0..<5_000).map(token))
        #expect(!backlog.isFull)
        backlog.add(PushItem(recalling: 1, upTo: 9), [token(7)])
        backlog.add(item(2), [token(7)])
        backlog.add(item(3), [token(-1)])
        var keyHandles: [UInt64] = []
        while !backlog.isEmpty {
            var room = 300
            backlog.drain(atMost: 1_000, large: &room) { shared, _ in keyHandles.append(shared.item.keyHandle) }
        }
        #expect(keyHandles.count == 5_003 && keyHandles.first == 3 && keyHandles.last == 2)
    }

    @Test func thePartitionsOfOneEventDoNotHoldUpOtherKeys() {
        var backlog = OfferBacklog(smallAudienceMax: TurnLimits().smallAudienceMax)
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

    @Test func aKeyDoesNotPassItself() {
        var backlog = OfferBacklog(smallAudienceMax: 1)
        backlog.add(item(1, sequence: 1), [token(1), token(2)])
        backlog.add(item(1, sequence: 2), [token(2)])
        var (sequences, room): ([UInt64], Int) = ([], 9)
        while !backlog.isEmpty {
            backlog.drain(atMost: 3, large: &room) { shared, _ in sequences.append(shared.item.sequence) }
        }
        #expect(sequences == [1, 1, 2])
    }
}
