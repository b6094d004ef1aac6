import CarillonClockLiterals
import Testing

@testable import CarillonDelivery

@Suite struct SenderTests {
    private let sender = Sender(lanes: LaneSettings(), timeoutMilliseconds: 1_000, seed: 1)
    private let link = LinkID(route: 0, connection: ConnectionID(rawValue: 1))

    init() throws {
        sender.addApp(0, pool: PoolSettings(), broadcastsApart: false, now: moment(0))
        try #require(sender.takeEffects() == [.connect(link)])
        sender.routes[0].pool.opened(link.connection, limit: nil, now: moment(0))
        sender.lanes.offer(item(1), to: channel(), now: moment(0))
    }

    private func dispatch(at time: Int64, with departure: Departure? = Departure()) -> [PushRequest] {
        sender.dispatch(now: moment(time)) { _ in departure }
        return sender.takeEffects().compactMap { if case .request(let request) = $0 { request } else { nil } }
    }

    @Test func aResponseEndsItsRequestOnce() throws {
        let departure = Departure(tokenSerial: 7, nanoseconds: 9)
        let request = try #require(dispatch(at: 0, with: departure).first)
        #expect(sender.answered(request.id, ProviderResponse(status: 200), now: moment(5))?.departure == departure)
        #expect(sender.answered(request.id, ProviderResponse(status: 200), now: moment(5)) == nil)
        #expect(!sender.failed(request.id, mayHaveArrived: true, isCutOff: false, now: moment(5)))
        #expect(sender.takeReports().map(\.outcome) == [.accepted])
        #expect(sender.inFlight == 0 && sender.routes[0].pool.inUse == 0)
    }

    @Test func fewRequestsLeaveWhileAHugeAudienceArrives() throws {
        sender.answered(try #require(dispatch(at: 0).first).id, ProviderResponse(status: 200), now: moment(1))
        var huge = item(1)
        huge.isHuge = true
        for number in 0..<10_000 {
            let token = Destination(kind: .token, app: 0, address: Array(String(number).utf8))
            sender.lanes.offer(huge, to: token, now: moment(1))
        }
        #expect(dispatch(at: 1).count == 256)
        #expect(sender.canDispatch(sender.routes[0]))
        #expect(!dispatch(at: 1).isEmpty && sender.routes[0].pool.room == 0)
    }

    @Test func nothingLeavesWithoutAProviderToken() {
        #expect(dispatch(at: 0, with: nil).isEmpty)
        #expect(sender.canDispatch(sender.routes[0]))
        #expect(dispatch(at: 1).count == 1)
    }

    /// No timer and no connection would wake the loop for it.
    @Test func aLaneThatBecomesReadyAfterADispatchAsksForAnother() throws {
        let request = try #require(dispatch(at: 0).first)
        sender.failed(request.id, mayHaveArrived: false, isCutOff: true, now: moment(0))
        sender.closed(link, .transient, now: moment(0))
        #expect(sender.canDispatch(sender.routes[0]))
        #expect(dispatch(at: 0).isEmpty)
        #expect(!sender.canDispatch(sender.routes[0]), "the pool knows now, and the loop may sleep")
    }

    @Test func aRequestIsCancelledOnceAndMayStillBeAnswered() throws {
        let request = try #require(dispatch(at: 10).first)
        #expect(sender.nextDeadline == 1_010)
        for (time, effects) in [(1_009, []), (1_010, [.cancel(request.id, link)]), (1_011, [])]
            as [(Int64, [SenderEffect])]
        {
            sender.tick(now: moment(time))
            #expect(sender.takeEffects() == effects)
        }
        sender.answered(request.id, ProviderResponse(status: 200), now: moment(1_012))
        #expect(sender.takeReports().map(\.outcome) == [.accepted])
    }

    @Test(arguments: [false, true]) func everyLaneGroupHasExactlyOneRoute(broadcastsApart: Bool) {
        var lanes = LaneSettings()
        lanes.provesTokens = true
        let sender = Sender(lanes: lanes, timeoutMilliseconds: 1_000, seed: 1)
        sender.addApp(0, pool: PoolSettings(), broadcastsApart: broadcastsApart, now: moment(0))
        #expect(sender.routes.flatMap(\.laneGroups).map(\.index).sorted() == Array(0..<6))
        #expect(sender.routes.count(where: \.isBroadcastHost) == (broadcastsApart ? 2 : 0))
        #expect(sender.takeEffects().count == (broadcastsApart ? 2 : 1), "only proven routes connect at once")
    }
}
