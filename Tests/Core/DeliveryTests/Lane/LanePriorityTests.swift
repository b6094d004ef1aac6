import Testing

@testable import CarillonDelivery

/// A state that replaces an unsent one of priority 10 in a lane inherits that priority.
@Suite struct LanePriorityTests {
    private func plain(_ sequence: UInt64) -> PushItem {
        var plain = item(sequence)
        plain.priority = 5
        return plain
    }

    @Test func whileItWaitsForAConnection() throws {
        var bench = LaneBench()
        for next in [item(1), plain(2), plain(3)] { bench.offer(next) }
        let request = try bench.sent()
        #expect(request.item.sequence == 3 && request.item.priority == 10)
        bench.offer(plain(4))
        bench.respond(request.id)
        #expect(try bench.sent().item.priority == 5)
    }

    @Test func whileItWaitsForARetry() throws {
        var bench = LaneBench()
        bench.offer(item(1))
        let first = try bench.sent()
        bench.offer(plain(2))
        bench.fail(first.id, .unprocessed)
        let second = try bench.sent()
        #expect(second.item.sequence == 2 && second.item.priority == 10)
    }
}
