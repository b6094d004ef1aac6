import CarillonSimulatedAPNs
import LiveActivity
import Testing

@Suite struct FaultTests {
    private func match(
        _ sabotage: Faults.Sabotage?, reorder: Int64 = 0, lost: Int = 0, ends: Int = 1
    ) throws -> TestWorld {
        var world = try TestWorld()
        let channel = world.createChannel()
        for _ in 0..<20 { try _ = world.follower(of: channel) }
        world.apns.faults.sabotage = sabotage
        world.apns.faults.reorderMilliseconds = reorder
        world.apns.faults.lostOneIn = lost
        for ball in 1...50 {
            world.broadcast(channel, TestWorld.body(Int64(ball), ball: ball, alert: ball % 10 == 0 ? "W\(ball)" : nil))
            world.now += 100
            world.apns.advance(toMilliseconds: world.now, into: &world.effects)
        }
        for again in 0..<ends {
            world.broadcast(channel, TestWorld.body(51 + Int64(again), ball: 51, event: "end"))
        }
        world.apns.advance(toMilliseconds: world.now + 10_000, into: &world.effects)
        return world
    }

    private func final(_ world: TestWorld) -> ConditionState {
        world.apns.state(of: Condition(.everything, .field(name: "ball", value: .integer(51)), activitiesMin: 20))
    }

    @Test func withoutFaultsAllIsWell() throws {
        let world = try match(nil)
        #expect(final(world).isMet)
        #expect(world.apns.counters.wentBack == 0)
        #expect(world.apns.counters.alertedTwice == 0)
        #expect(world.apns.counters.alerts == 100)
    }

    @Test func reorderedDeliveriesDoNoHarm() throws {
        let world = try match(nil, reorder: 1000)
        #expect(world.apns.counters.ignoredOlder > 0)
        #expect(world.apns.counters.wentBack == 0)
        #expect(world.apns.state(of: Condition(.everything, .ended)).isMet)
    }

    @Test func lostDeliveriesAreCounted() throws {
        let world = try match(nil, lost: 4)
        #expect(world.apns.counters.lost > 100)
        #expect(world.apns.counters.lost + world.apns.counters.delivered == 51 * 20)
    }

    @Test func droppingTheLastIsVisible() throws {
        let world = try match(.dropLast)
        #expect(!final(world).isMet)
        #expect(world.apns.counters.wentBack == 0)
        #expect(world.apns.state(of: Condition(.everything, .newestTimestamp)).fulfilled == 0)
    }

    /// A new owner sends the newest message again.
    @Test func droppingTheLastSurvivesItsRepetition() throws {
        let world = try match(.dropLast, ends: 2)
        #expect(!final(world).isMet)
        #expect(world.apns.state(of: Condition(.everything, .ended)).fulfilled == 0)
    }

    @Test func disobedientDevicesGoBack() throws {
        #expect(try match(.reorder).apns.counters.wentBack > 0)
    }

    @Test func doubleAlertsAreVisible() throws {
        let world = try match(.doubleRing)
        #expect(world.apns.counters.alertedTwice == 100)
        #expect(final(world).isMet)
    }

    @Test func unansweredRequestsAreCarriedOut() throws {
        var world = try TestWorld()
        let channel = world.createChannel()
        let follower = try world.follower(of: channel)
        world.apns.faults.unansweredOneIn = 2
        let statuses = (1...4).map { world.broadcast(channel, TestWorld.body($0, ball: Int($0))) }
        #expect(statuses.filter { $0 == nil }.count == 2)
        #expect(world.shown(follower.activity) == 4)
        #expect(world.apns.counters.unanswered == 2)
    }

    @Test func theSameSeedGivesTheSameWorld() throws {
        let first = try match(nil, reorder: 500, lost: 7)
        let second = try match(nil, reorder: 500, lost: 7)
        #expect(first.effects == second.effects)
        #expect(first.apns.report() == second.apns.report())
    }

    /// The first connection is sick from its third request on, the others are well.
    @Test func someConnectionsAreSick() throws {
        for (illness, expected) in [
            (.errors, [200, 200, 500, 500]), (.unavailable, [200, 200, 503, 503]), (.distrust, [200, 200, 403, 403]),
            (.strange, [200, 200, 400, 400]), (.reset, [200, 200, nil, nil]), (.refuse, [200, 200, nil, nil]),
            (.half, [200, 200, 200, nil]), (.silent, [200, 200, nil, nil]),
            (.crawl, [200, 200, 200, 200]), (.noStreams, [200, 200, 200, 200]),
        ] as [(Illness, [Int?])] {
            var world = try TestWorld()
            let channel = world.createChannel()
            world.apns.open(connection: 3, on: .send, nowMilliseconds: world.now)
            world.apns.faults.sick = SickConnections(illness, after: 2)
            let statuses = (1...4).map { world.broadcast(channel, TestWorld.body(Int64($0), ball: $0)) }
            #expect(statuses == expected, "\(illness)")
            #expect((world.apns.crawlMilliseconds(connection: 1, bytes: 100) == 1000) == (illness == .crawl))
            #expect(world.effects.contains(.setMaxConcurrentStreams(connection: 1, 0)) == (illness == .noStreams))
            let fields = TestWorld.broadcastFields(channel)
            for _ in 0..<5 { #expect(world.send(fields, body: TestWorld.body(9, ball: 9), on: 3)?.status == 200) }
            world.apns.faults.sick = nil
            #expect(world.broadcast(channel, TestWorld.body(10, ball: 10)) == 200)
        }
        var deaf = try TestWorld()
        deaf.apns.faults.sick = SickConnections(.deaf, count: 2)
        var ignored: [Bool] = []
        for connection in 5...8 as ClosedRange<UInt64> {
            ignored.append(deaf.apns.ignores(connection: connection, on: .send))
        }
        ignored.append(deaf.apns.ignores(connection: 9, on: .manage))
        #expect(ignored == [true, true, false, false, false])
    }
}
