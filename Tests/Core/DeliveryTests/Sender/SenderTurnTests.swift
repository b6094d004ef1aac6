import CarillonClockLiterals
import CarillonPrimitives
import Testing

@testable import CarillonDelivery

@Suite struct SenderTurnTests {
    /// A loop with one connection, which opens and responds at once.
    private final class Loop: SenderIO {
        let sender = Sender(lanes: LaneSettings(), timeoutMilliseconds: 60_000, seed: 1)
        let turn = SenderTurn()
        var now = moment(0)
        var lease = SendingLease(untilBootMilliseconds: 1_000)
        var offers: [LaneOffer] = []
        var withdrawals: [(keyHandle: UInt64, position: UInt64)] = []
        private(set) var drops = 0
        private var chosen: [UInt64] = []

        init() { sender.addApp(0, pool: PoolSettings(), broadcastsApart: false, now: now) }

        func offer(_ number: Int, keyHandle: UInt64 = 1) {
            let shared = SharedItem(item(UInt64(number), keyHandle: keyHandle))
            offers.append(LaneOffer(shared, destination: token(number)))
        }

        /// Returns the numbers of the offers that were chosen.
        func run(at time: Int64) -> [UInt64] {
            now = moment(time)
            turn.run(self)
            return exchange(&chosen, with: []).sorted()
        }

        func readLease() -> (lease: SendingLease, now: Moment) { (lease, now) }
        func takeOffers(into offers: inout [LaneOffer]) { offers = exchange(&self.offers, with: []) }
        func admits(_ shared: SharedItem, to destination: Destination) -> Bool { true }
        func departure(onRoute route: Int) -> Departure? { Departure() }
        func advanceOpenings() {}
        func dropUndelivered() { drops += 1 }

        func takeCommands(withdrawals: inout Withdrawals) {
            for (keyHandle, position) in exchange(&self.withdrawals, with: []) {
                withdrawals.add([keyHandle], position: position)
            }
        }

        func settle() {
            for effect in sender.takeEffects() {
                if case .request(let request) = effect {
                    chosen.append(request.item.sequence)
                    sender.answered(request.id, ProviderResponse(status: 200), now: now)
                }
                if case .connect(let link) = effect {
                    sender.routes[0].pool.opened(link.connection, limit: nil, now: now)
                }
            }
        }
    }

    private let loop = Loop()

    @Test func withoutALeaseNothingIsChosenAndUndeliveredRequestsAreDropped() {
        #expect(loop.run(at: 999) == [] && loop.drops == 0)
        loop.offer(1)
        #expect(loop.run(at: 1_000) == [] && loop.drops == 1)
        loop.lease.untilBootMilliseconds = 2_000
        #expect(loop.run(at: 1_001) == [1] && loop.drops == 1)
    }

    @Test func aStallAfterTheChoiceForbidsTheWrite() {
        loop.offer(1)
        #expect(loop.run(at: 0) == [1] && loop.turn.mayWrite(app: 0, loop))
        loop.now = moment(1_000)
        #expect(!loop.turn.mayWrite(app: 0, loop))
        loop.lease.untilBootMilliseconds = 2_000
        loop.lease.pausedApps = [0]
        #expect(!loop.turn.mayWrite(app: 0, loop) && loop.turn.mayWrite(app: 1, loop))
        #expect(loop.run(at: 1_001) == [] && loop.drops == 1 && loop.turn.mayWrite(app: 0, loop))
    }

    @Test func aWithdrawalRemovesOnlyEarlierOffersOfItsKey() {
        loop.offer(1)
        #expect(loop.run(at: 1_000) == [])
        loop.offer(2)
        loop.offer(3, keyHandle: 2)
        loop.withdrawals = [(1, 3)]
        loop.offer(4)
        loop.lease.untilBootMilliseconds = 2_000
        // A new connection carries one request until it has had a response.
        #expect(loop.run(at: 1_001) + loop.run(at: 1_002) + loop.run(at: 1_003) == [3, 4])
    }
}
