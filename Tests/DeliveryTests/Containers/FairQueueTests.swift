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
}
