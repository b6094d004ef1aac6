import CarillonPrimitives
import Testing

@testable import CarillonDelivery

/// The route to an app's other APNs environment.
@Suite struct OtherEnvironmentTests {
    private let sender = Sender(lanes: LaneSettings(), timeoutMilliseconds: 10_000, seed: 1)
    private let route: PoolRoute
    private let connection = ConnectionID(rawValue: 1)

    init() {
        sender.addApp(0, pool: PoolSettings(), broadcastsApart: false, now: moment(0))
        route = sender.addOtherEnvironment(.sandbox, app: 0, pool: PoolSettings(), now: moment(0))
        sender.routes[0].pool.opened(connection, limit: nil, now: moment(0))
    }

    private func dispatch(at time: Int64) -> [PushRequest] {
        sender.tick(now: moment(time))
        sender.dispatch(now: moment(time)) { _ in Departure() }
        return sender.takeEffects().compactMap { if case .request(let request) = $0 { request } else { nil } }
    }

    @Test func aTokenOfTheAppsOwnEnvironmentOpensNoSecondConnection() {
        sender.lanes.offer(item(1), to: token().with(.production), now: moment(0))
        #expect(dispatch(at: 0).map(\.link.route) == [0])
        #expect(route.pool.count == 0)
        #expect(MemoryLayout<Destination>.size == 15)
    }

    @Test func pushesDoNotWaitOutAnUnreachableHost() {
        for (start, patience) in [(0, 4_000), (5_000, 1_000)] as [(Int64, Int64)] {
            sender.lanes.offer(item(1), to: token().with(.sandbox), now: moment(start))
            #expect((dispatch(at: start) + dispatch(at: start + patience - 1)).isEmpty)
            #expect(sender.takeReports().isEmpty && sender.nextDeadline?.milliseconds == start + patience)
            #expect(dispatch(at: start + patience).isEmpty)
            #expect(sender.takeReports().map(\.outcome) == [.environmentUnavailable])
        }
        #expect(sender.reach == .reached && sender.problem(of: route) == nil && sender.lanes.count == 0)
    }

    @Test(arguments: [403, 429, 500] as [UInt16]) func aRefusalDoesNotCountAgainstTheApp(status: UInt16) throws {
        sender.lanes.offer(item(1), to: token().with(.sandbox), now: moment(0))
        #expect(dispatch(at: 0).isEmpty)
        route.pool.opened(connection, limit: nil, now: moment(1))
        sender.answered(try #require(dispatch(at: 1).first).id, ProviderResponse(status: status), now: moment(2))
        #expect(sender.takeReports().map(\.outcome) == [.environmentUnavailable])
        #expect(sender.problem(of: route) == nil && sender.lanes.record(of: LaneGroup(token()))?.streak == nil)
        #expect(route.watch?.failure != nil)
        sender.lanes.offer(item(2), to: token().with(.sandbox), now: moment(3))
        sender.answered(try #require(dispatch(at: 3).first).id, ProviderResponse(status: 200), now: moment(4))
        #expect(route.watch?.failure == nil)
    }
}
