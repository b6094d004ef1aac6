import CarillonDelivery
import Testing

@Suite struct FairQueueTests {
    @Test func sendersTakeTurnsAndKeepTheirOrder() {
        var queue = FairQueue<String, Int>()
        for number in 1...4 { queue.append(number, from: "flood") }
        for number in 11...12 { queue.append(number, from: "other") }
        var taken = (0..<4).map { _ in queue.removeFirst() }
        queue.append(13, from: "other")
        taken += (0..<4).map { _ in queue.removeFirst() }
        #expect(taken == [1, 11, 2, 12, 3, 13, 4, nil])
        #expect(queue.isEmpty)
    }

    @Test func elementsThatMayWaitYieldToTheirOwnSenderOnly() {
        var queue = FairQueue<String, String>()
        for list in ["list 1", "list 2"] { queue.append(list, from: "phones", mayWait: true) }
        for token in ["token 1", "token 2"] { queue.append(token, from: "phones") }
        for event in ["a", "b", "c", "d"] { queue.append(event, from: "producer") }
        let taken: [String?] = (0..<8).map { _ in queue.removeFirst() }
        #expect(taken == ["token 1", "a", "token 2", "b", "list 1", "c", "list 2", "d"])
        #expect(queue.isEmpty)
    }
}
