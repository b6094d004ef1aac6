import CarillonClockLiterals
import CarillonPrimitives
import CarillonRandomness
import Testing

@testable import CarillonDelivery

/// A turn visits only the routes that have something to do, and forgets none.
@Suite struct RouteAgendaTests {
    private let sender = Sender(lanes: LaneSettings(), timeoutMilliseconds: 1_000, seed: 1)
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
        let deadline: Int64 = try #require(sender.routes[0].pool.nextDeadline).milliseconds
        sender.routes[0].pool.noteReceived(links[0].connection, now: moment(5))
        #expect(turn(at: deadline - 1).isEmpty && sender.nextDeadline?.milliseconds == deadline)
        #expect(turn(at: deadline) == links.dropFirst().map { .ping($0) })
        #expect(sender.nextDeadline?.milliseconds == deadline + 5)
    }

    @Test(arguments: UInt64(1)...8) func theEffectsAreThoseOfVisitingAllRoutes(seed: UInt64) {
        let trace: [String] = Self.trace(seed: seed, visitsAll: false)
        #expect(trace == Self.trace(seed: seed, visitsAll: true) && trace.count > 500)
    }

    /// Plays random offers, responses, silences and lost connections for three apps.
    private static func trace(seed: UInt64, visitsAll: Bool) -> [String] {
        var (random, time, trace): (SplitMix64, Int64, [String]) = (SplitMix64(seed: seed), 0, [])
        var settings = LaneSettings()
        settings.provesTokens = true
        let sender = Sender(lanes: settings, timeoutMilliseconds: 1_000, seed: seed)
        for app in UInt16(0)..<3 { sender.addApp(app, pool: PoolSettings(), broadcastsApart: app == 1, now: moment(0)) }
        func activateAll() {
            for route in sender.routes.indices where visitsAll { sender.lanes.agenda.activate(route) }
        }
        for step in UInt64(1)...400 {
            time += Int64(random.next() % (step % 50 == 0 ? 100_000 : 500))
            let (now, choice) = (moment(time), random.next())
            let target = Destination(
                kind: choice % 2 == 0 ? .channel : .token, app: UInt16(choice % 3), address: [UInt8(65 + choice % 7)])
            sender.lanes.offer(item(step, at: now), to: target, now: now)
            activateAll()
            sender.tick(now: now)
            sender.dispatch(now: now) { _ in step % 11 == 0 ? nil : Departure() }
            activateAll()
            for effect in sender.takeEffects() {
                let luck = Int(random.next() % 10)
                if case .request(let sent) = effect {
                    trace.append("\(sent.id) \(sent.link)")
                } else {
                    trace.append("\(effect)")
                }
                switch effect {
                case .connect(let link) where luck > 2:
                    sender.routes[link.route].pool.opened(link.connection, limit: 5, now: now)
                case .connect(let link) where luck > 0, .close(let link, _): sender.closed(link, .transient, now: now)
                case .ping(let link) where luck > 1: sender.routes[link.route].pool.pong(link.connection, now: now)
                case .request(let sent) where luck > 0:
                    sender.answered(sent.id, ProviderResponse(status: luck > 2 ? 200 : 503), now: now)
                case .cancel(let id, _): sender.failed(id, mayHaveArrived: true, isCutOff: false, now: now)
                default: break
                }
            }
            trace.append("\(sender.nextDeadline ?? -1) \(sender.reach) \(sender.takeReports().map(\.outcome))")
        }
        return trace
    }

    @Test func parkedRoutesCloseAtOnceForNewCredentialsGoAwayAndShutdown() {
        sender.routes[links[1].route].pool.credentialsChanged(now: moment(5))
        sender.routes[links[2].route].pool.goAway(links[2].connection, reason: nil, now: moment(5))
        sender.routes[links[3].route].pool.shutDown(now: moment(5))
        let closed: [LinkID] = turn(at: 5).compactMap { if case .close(let link, _) = $0 { link } else { nil } }
        #expect(closed == Array(links[1...3]))
    }

    @Test func anAppThatIsAddedBesideParkedRoutesConnects() {
        let added: Range<Int> = sender.addApp(100, pool: PoolSettings(), broadcastsApart: false, now: moment(5))
        let routes: [Int] = turn(at: 5).compactMap { if case .connect(let link) = $0 { link.route } else { nil } }
        #expect(routes == [added.lowerBound])
    }

    @Test func parkedRoutesReconnect() {
        #expect(sender.reach == .reached)
        for link in links { sender.closed(link, .transient, now: moment(5)) }
        #expect(sender.reach == .lost(since: 5))
        #expect(turn(at: 60_000).count == links.count)
    }
}
