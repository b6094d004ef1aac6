import CarillonDelivery
import Testing

/// What waits between the core and the lanes.
@Suite struct OfferQueueTests {
    private func tokens(_ count: Int) -> [Destination] {
        (0..<count).map { Destination(kind: .token, app: 0, address: Array("\($0)".utf8)) }
    }

    private func drain(_ queue: inout OfferQueue, _ count: Int) -> [String] {
        var taken: [String] = []
        queue.drain(atMost: count) {
            taken.append("\($0.item.keyHandle):" + String(decoding: $1.address, as: UTF8.self))
        }
        return taken
    }

    @Test func aLargeAudienceLeavesInPiecesAndInOrder() {
        var queue = OfferQueue()
        queue.add(item(1, keyHandle: 1), tokens(5))
        queue.add(item(1, keyHandle: 2), [])
        queue.add(item(1, keyHandle: 3), tokens(2))
        #expect(drain(&queue, 2) == ["1:0", "1:1"])
        #expect(drain(&queue, 4) == ["1:2", "1:3", "1:4", "3:0"])
        #expect(!queue.isEmpty)
        #expect(drain(&queue, 9) == ["3:1"])
        #expect(queue.isEmpty && drain(&queue, 9).isEmpty)
    }

    @Test func namesThatHaveLeftAreForgotten() {
        var queue = OfferQueue()
        for keyHandle in 1...3 { queue.add(item(1, keyHandle: UInt64(keyHandle)), tokens(3)) }
        #expect(drain(&queue, 1) == ["1:0"])
        queue.withdraw([1, 3])
        #expect(drain(&queue, 9) == ["2:0", "2:1", "2:2"])
    }
}
