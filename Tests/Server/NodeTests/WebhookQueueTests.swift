import Testing

@testable import CarillonNode

/// The retry schedule of webhooks, in virtual time.
@Suite struct WebhookQueueTests {
    private func queue(messages: Int) -> WebhookQueue<Int> {
        var queue = WebhookQueue<Int>(capacity: 100, lifetimeMilliseconds: 1_800_000)
        for message in 0..<messages { _ = queue.add(message, now: 0) }
        return queue
    }

    /// Answers the next attempts, and returns their times in seconds.
    private func respond(_ queue: inout WebhookQueue<Int>, _ statuses: [Int], retryAfter: Int = 0) -> [Int64] {
        statuses.compactMap { status in
            guard let now = queue.nextAttempt, let entry = queue.removeDue(now: now) else { return nil }
            _ = queue.finish(entry, status: status, retryAfterSeconds: retryAfter, now: now)
            return now / 1000
        }
    }

    @Test func backsOffUntilTheMessageExpires() {
        var queue = queue(messages: 1)
        let times: [Int64] = respond(&queue, Array(repeating: 500, count: 20))
        #expect(times == [0, 1, 6, 36, 156, 756, 1356])
        #expect(queue.counters.expired == 1 && queue.counters.queued == 0)
    }

    @Test func probesAReceiverThatIsDownAndResumesWhenItRecovers() {
        var queue = queue(messages: 50)
        let times: [Int64] = respond(&queue, Array(repeating: 0, count: 18) + [204])
        #expect(Array(times.suffix(4)) == [0, 1, 2, 3])
        var ready: Int = 0
        while queue.removeDue(now: 3_000) != nil { ready += 1 }
        #expect(ready == 49)
    }

    @Test func aMessageThatIsRefusedWith410IsNotRetried() {
        var queue = queue(messages: 2)
        #expect(respond(&queue, [410, 200, 200]).count == 2)
        #expect(queue.counters.gone == 1 && queue.counters.sent == 1 && queue.counters.queued == 0)
    }

    @Test func messagesThatFailedTogetherAreRetriedAtDifferentTimes() throws {
        var queue = queue(messages: 8)
        for random: UInt8 in 0..<8 {
            let entry = queue.removeDue(now: 0)
            _ = queue.finish(try #require(entry), status: 400, retryAfterSeconds: 0, now: 0, random: random)
        }
        var times: Set<Int64> = []
        while let now = queue.nextAttempt, queue.removeDue(now: now) != nil { times.insert(now) }
        #expect(times.count == 8 && times.allSatisfy { (1_000...1_250).contains($0) })
    }

    @Test func retryAfterPausesAllMessagesForAtMostTenMinutes() {
        var queue = queue(messages: 2)
        let times: [Int64] = respond(&queue, [429, 200], retryAfter: .max)
        #expect(times == [0, 600])
    }
}
