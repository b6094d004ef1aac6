import CarillonClockLiterals
import CarillonPrimitives
import Testing

@testable import CarillonDelivery

@Suite struct SickConnectionTests {
    private static let illnesses: [(String, SendingWorld.Reply)] = [
        ("500", .response(500, "InternalServerError")), ("503", .response(503, "ServiceUnavailable")),
        ("reset", .reset), ("silent", .nothing), ("nonsense", .response(0)),
        ("distrust", .response(403, "InvalidProviderToken")),
    ]

    /// The first connection serves nothing from some request on, all others work: with one destination or many, and at
    /// most one connection or more.
    @Test(arguments: [1, 3, 500], [1, 4]) func everyDestinationIsServedByAnotherOne(count: Int, connections: Int) {
        for (name, reply) in Self.illnesses {
            for served in [0, 2_000] {
                var world = SendingWorld(connections: connections) {
                    $0.connection == 1 && $0.number > served ? reply : .response(200)
                }
                for _ in 0..<(served / count) {
                    world.offer(0..<count)
                    world.run(1) { $0.isDone }
                }
                world.run(0.5)
                world.offer(0..<count)
                world.offer(0..<count)
                let took = world.run(20) { $0.isDone }
                #expect(took < (name == "silent" ? 13 : 5), "\(name) after \(served), \(count) destinations")
                #expect(world.connects <= 4, "\(name) after \(served), \(count) destinations")
            }
        }
    }

    @Test func itIsSaidWhichOneWasReplacedAndWhy() {
        var world = SendingWorld { $0.connection == 1 ? .response(500, "InternalServerError") : .response(200) }
        world.offer(0..<50)
        world.run(5) { $0.isDone }
        #expect(world.reports == [.replaced(connection(1), .serverErrors, response: "InternalServerError")])
        #expect(world.pool.counters.replaced == [1, 0, 0, 0] && world.pool.problem == nil)
    }

    /// When every connection is sick, more of them are no cure and look like an attack.
    @Test func thereIsNoStormOfConnections() {
        for (name, reply) in Self.illnesses {
            var world = SendingWorld { _ in reply }
            for _ in 0..<300 {
                world.offer(0..<30)
                world.run(1)
            }
            #expect(world.connects < 25, "\(name): \(world.connects) connections in 5 minutes")
            #expect(world.requests < 10_000, "\(name): \(world.requests) requests in 5 minutes")
            #expect(world.pool.problem.map { $0.sinceBootMilliseconds < 15_000 } == true, "\(name)")
        }
    }

    /// A lost answer now and then, or a server that has too much to do, is no illness.
    @Test func aWorkingConnectionIsKept() {
        var count = 0
        var world = SendingWorld(connections: 1) { _ in
            count += 1
            if count % 200 == 0 { return .nothing }
            return count % 7 == 0 ? .response(503, "ServiceUnavailable") : .response(200)
        }
        for _ in 0..<60 {
            world.offer(0..<100)
            world.run(1)
        }
        #expect(world.connects == 1)
    }

    /// An outage ends: the newest states are there within 3 s, whatever the lanes had been resting for.
    @Test(arguments: [20, 300] as [Int64]) func whenAFaultIsOverItIsOver(seconds: Int64) {
        for (name, reply, most) in [
            ("503", .response(503, "ServiceUnavailable"), 5), ("500", .response(500), 5), ("reset", .reset, 5),
            ("key", .response(403, "InvalidProviderToken"), 18), ("topic", .response(400, "TopicDisallowed"), 18),
        ] as [(String, SendingWorld.Reply, Double)] {
            var world = SendingWorld { $0.time < 5_000 + seconds * 1_000 && $0.time > 5_000 ? reply : .response(200) }
            for _ in 0..<(4 + seconds) {
                world.offer(0..<30)
                world.run(1)
            }
            let took = world.run(100) { $0.isDone }
            #expect(took <= most, "\(name) for \(seconds) s: \(took) s")
        }
    }

    /// Every connection serves a hundred requests and no more: it is replaced soon, but not without limit.
    @Test func connectionsThatServeLittleAreFollowedSoon() {
        var world = SendingWorld { $0.number > 100 ? .reset : .response(200) }
        for _ in 0..<120 {
            world.offer(0..<50)
            #expect(world.run(5) { $0.isDone } < 5)
            world.run(0.5)
        }
        #expect(world.connects < 120)
    }

    /// APNs blocks a sender that ignores a 429 or a Retry-After.
    @Test func whatAPNsAsksForStands() {
        for reply in [
            .response(429, "TooManyRequests", retryAfter: 20_000), .response(503, retryAfter: 20_000),
        ] as [SendingWorld.Reply] {
            var world = SendingWorld { $0.destination == token(0) && $0.time < 20_000 ? reply : .response(200) }
            world.offer(0..<1)
            for _ in 0..<19 {
                world.run(1)
                world.offer(1..<50)
            }
            #expect(world.arrived[token(0)] == nil)
            #expect(world.run(3) { $0.isDone } < 3)
        }
    }
}
