import CarillonDelivery
import Testing

@testable import CarillonPipeline

@Suite struct OfferFeedTests {
    private var io = ScriptedIO()
    private var feed = OfferFeed(TurnLimits())

    @Test mutating func offersThatDoNotFitWaitUntilTheyAreWithdrawn() {
        (io.capacity, feed.mailboxCapacity) = (2, 2)
        feed.add(item(7), (0..<5).map(token))
        for _ in 0..<2 { feed.dispatch(to: &io, inShortTurns: false) }
        #expect(feed.queueFullCount == 1 && io.mailbox.count == 2)
        for keyHandle: UInt64 in [8, 7] {
            feed.withdraw([keyHandle], from: &io)
            feed.dispatch(to: &io, inShortTurns: false)
            #expect(feed.isFull == (keyHandle == 8))
        }
        #expect(feed.isEmpty && io.withdrawn == [8, 7])
    }

    @Test mutating func aRefusedWithdrawalIsRepeated() {
        io.acceptsWithdrawals = false
        feed.withdraw([7], from: &io)
        io.acceptsWithdrawals = true
        for _ in 0..<2 { feed.dispatch(to: &io, inShortTurns: false) }
        #expect(io.withdrawn == [7])
    }

    @Test(arguments: [(false, 16_384), (true, 2_048)])
    mutating func aLargeAudienceLeavesRoomInTheMailbox(inShortTurns: Bool, posted: Int) {
        feed.add(item(1), (0..<20_000).map(token))
        for _ in 0..<2 { feed.dispatch(to: &io, inShortTurns: inShortTurns) }
        #expect(io.mailbox.count == posted && !feed.isFull)
        feed.add(item(2), [token(0)])
        feed.dispatch(to: &io, inShortTurns: inShortTurns)
        #expect(io.mailbox.last?.shared.item.keyHandle == 2)
    }
}
