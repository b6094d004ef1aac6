import Testing

@testable import CarillonDelivery

/// A turn visits only the routes that have something to do, and forgets none.
@Suite struct RouteAgendaTests {
    private let sender: Sender = Sender(lanes: LaneSettings(), timeoutMilliseconds: 1_000, seed: 1)
    private var links: [LinkID] = []

    init() {
        for app in UInt16(0)..<100 { sender.addApp(app, pool: PoolSettings(), broadcastsApart: false, now: moment(0)) }
        for case .connect(let link) in sender.takeEffects() {
            sender.routes[link.route].pool.opened(link.connection, limit: nil, now: moment(0))
            links.append(link)
        }
        _ = (turn(at: 0), sender.takeChangedRoutes())
    }

    private func turn(at time: Int64) -> [SenderEffect] {
        sender.tick(now: moment(time))
        sender.dispatch(now: moment(time)) { _ in Departure() }
        return sender.takeEffects()
    }

    @Test func offersActivateOnlyTheirRoutesInOrder() {
        #expect(sender.activeRoutes.isEmpty && sender.reach == .reached)
        for app: UInt16 in [70, 3] {
            sender.lanes.offer(item(1), to: Destination(kind: .channel, app: app, address: [65]), now: moment(1))
        }
        let routes: [Int] = [links[3].route, links[70].route]
        #expect(sender.activeRoutes == routes)
        let used: [Int] = turn(at: 1).compactMap { if case .request(let sent) = $0 { sent.link.route } else { nil } }
        #expect(used == routes && sender.activeRoutes.isEmpty)
        #expect(sender.takeChangedRoutes() == routes)
        #expect(sender.takeChangedRoutes().isEmpty)
    }

    @Test func parkedRoutesKeepTheirDeadlines() throws {
        let deadline: Int64 = try #require(sender.routes[0].pool.nextDeadline)
        sender.routes[0].pool.heard(links[0].connection, now: moment(5))
        #expect(turn(at: deadline - 1).isEmpty && sender.nextDeadline == deadline)
        #expect(turn(at: deadline) == links.dropFirst().map { .ping($0) })
        #expect(sender.nextDeadline == deadline + 5)
    }

    @Test func parkedRoutesReconnect() {
        #expect(sender.reach == .reached)
        for link in links { sender.closed(link, .transient, now: moment(5)) }
        #expect(sender.reach == .lost(since: 5))
        #expect(turn(at: 60_000).count == links.count)
    }
}
