import CarillonClockLiterals
import CarillonPrimitives
import Testing
import Wire

@testable import CarillonGateway

@Suite struct ListRelayTests {
    private var relay = ListRelay()

    private mutating func add(_ count: Int, app: String = "shop", now: BootTime = 0) {
        for _ in 0..<count { relay.add(Array("{}".utf8), of: [], app: app, now: now) }
    }

    @Test mutating func listsGatherByApp() {
        add(2)
        add(1, app: "store", now: 150)
        #expect(relay.takeDue(now: 199).isEmpty)
        #expect(relay.takeDue(now: 200).map(\.lines.count) == [2, 1])
        #expect(relay.deadline == nil)
    }

    @Test mutating func aFullBatchLeavesAtOnce() {
        add(1_001)
        #expect(relay.takeDue(now: 0).map(\.lines.count) == [1_000, 1])
    }

    @Test mutating func listsAreDroppedAfterAStall() {
        add(1)
        #expect(relay.takeDue(now: 1_000).isEmpty)
        #expect(relay.deadline == nil)
    }
}
