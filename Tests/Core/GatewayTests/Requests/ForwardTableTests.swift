import CarillonClockLiterals
import CarillonPrimitives
import Testing
import Wire

@testable import CarillonGateway

@Suite struct ForwardTableTests {
    private func member(_ number: UInt64, generation: UInt64 = 1) -> Member {
        Member(
            id: NodeID(high: 0, low: number), incarnation: Incarnation(generation: generation), name: "n\(number)",
            control: "tcp://127.0.0.1:1", data: "tcp://127.0.0.1:2")
    }

    @Test func onlyWhoWasAskedRespondsAndOnlyOnce() {
        var table = ForwardTable()
        table.add(7, to: member(1), now: 0)
        let asked: [(UInt64, UInt64)] = [(7, 2), (8, 1), (7, 1), (7, 1)]
        let responses = asked.map { origin, node in table.answered(origin, by: member(node).id) }
        #expect(responses == [false, false, true, false] && table.count == 0)
        let over = table.expire(now: 1_000_000)
        #expect(over.isEmpty, "an answered request does not run out")
    }

    @Test func answeredRequestsBehindASlowOneTakeNoRoom() {
        var table = ForwardTable()
        let (slow, fast) = (member(1), member(2))
        table.add(0, to: slow, now: 0)
        for origin in 1...UInt64(2 * ForwardTable.capacity) {
            table.add(origin, to: fast, now: 1)
            _ = table.answered(origin, by: fast.id)
            _ = table.expire(now: 1)
        }
        #expect(table.hasRoom(for: []))
        let over = table.expire(now: BootTime(milliseconds: RequestTable.timeoutMilliseconds))
        #expect(over == [0])
    }

    @Test func timeRunsOutInOrder() {
        var table = ForwardTable()
        for origin: UInt64 in 1...5 {
            table.add(origin, to: member(1), now: BootTime(milliseconds: Int64(origin) * 10))
        }
        let limit = RequestTable.timeoutMilliseconds
        let early = table.expire(now: 9 + limit)
        #expect(early.isEmpty)
        let isInTime = table.answered(2, by: member(1).id)
        #expect(isInTime)
        let first = table.expire(now: 30 + limit)
        #expect(first == [1, 3])
        let isLate = !table.answered(3, by: member(1).id)
        #expect(isLate)
        let rest = table.expire(now: 50 + limit)
        #expect(rest == [4, 5] && table.count == 0)
    }

    @Test func nothingOfAShardPassesWhatLeftByAnotherWay() {
        var table = ForwardTable()
        let (owner, third, fourth) = (member(1), member(2), member(3))
        func may(_ table: ForwardTable, _ shard: UInt16, by neighbor: Member) -> Bool {
            table.keepsOrder(of: shard, for: owner.id, by: neighbor.id)
        }
        table.add(1, to: owner, shard: 7, now: 0)
        #expect(may(table, 7, by: owner) && !may(table, 7, by: third), "what left straight is answered first")
        _ = table.answered(1, by: owner.id)
        #expect(may(table, 7, by: third))
        table.add(2, to: third, shard: 7, isDetour: true, now: 0)
        table.add(3, to: third, shard: 7, isDetour: true, now: 0)
        let moved = table.abandonMoved { _ in owner.id }
        #expect(moved.isEmpty, "the third is not meant to own it")
        for left in [3, 2] as [UInt64] {
            #expect(may(table, 7, by: third) && !may(table, 7, by: owner) && !may(table, 7, by: fourth))
            #expect(may(table, 8, by: owner))
            _ = table.answered(left, by: third.id)
        }
        #expect(may(table, 7, by: owner) && may(table, 7, by: fourth))
    }

    @Test func aConnectionIsMissedAfterAWhile() {
        var gaps = MeshGaps()
        gaps.check(["n2"], now: 1_000)
        #expect(!gaps.contains("n2", now: 3_999) && gaps.contains("n2", now: 4_000) && !gaps.contains("n3", now: 4_000))
        gaps.check(["n2", "n3"], now: 4_000)
        #expect(gaps.contains("n2", now: 4_000) && gaps.areThere(now: 4_000))
        gaps.check(["n3"], now: 4_500)
        gaps.check(["n2", "n3"], now: 5_000)
        #expect(!gaps.areThere(now: 5_000), "a connection that was there in between is a new one")
    }

    @Test func theRequestsOfAnOldRunAreGivenUp() {
        var table = ForwardTable()
        table.add(1, to: member(1), now: 0)
        table.add(2, to: member(1, generation: 2), now: 0)
        table.add(3, to: member(2), now: 0)
        table.add(4, to: member(1), now: 0)
        let gone = table.abandon { node, generation in node == member(1).id && generation < 2 }
        #expect(gone == [1, 4] && table.count == 2)
        let none = table.abandon { _, _ in false }
        let all = table.abandon { _, _ in true }
        #expect(none.isEmpty && all == [2, 3])
    }

    @Test func whatMovedAndWhatDidNotLeaveIsGivenUp() {
        var table = ForwardTable()
        table.add(1, to: member(1), shard: 7, now: 0)
        table.add(2, to: member(1), shard: 8, now: 0)
        table.add(3, to: member(1), now: 0)
        let moved = table.abandonMoved { shard in shard == 7 ? member(2).id : member(1).id }
        #expect(moved == [1] && table.count == 2)
        let taken = [2, 2, 1, 9].map { table.takeBack($0) }
        #expect(taken == [true, false, false, false] && table.count == 1)
    }

    /// While a node hangs, one name's requests for it do not keep others from the nodes that answer.
    @Test func nobodyTakesAllPlaces() {
        var table = ForwardTable()
        for origin in 0..<UInt64(ForwardTable.capacity) {
            let user = [UInt8(origin % 5)]
            if table.hasRoom(for: user) { table.add(origin, of: user, to: member(1), now: 0) }
        }
        #expect(table.hasRoom(for: [9]) == false, "it is full")
        for origin in 0..<UInt64(ForwardTable.capacity) { _ = table.takeBack(origin) }
        #expect(table.count == 0)
        for origin in 0..<UInt64(ForwardTable.nameMax) { table.add(origin, of: [1], to: member(1), now: 0) }
        #expect(!table.hasRoom(for: [1]) && table.hasRoom(for: [2]))
        let over = table.expire(now: BootTime(milliseconds: RequestTable.timeoutMilliseconds))
        #expect(over.count == ForwardTable.nameMax && table.hasRoom(for: [1]))
    }
}

@Suite struct ReceiptRoutesTests {
    @Test func oldRoutesMakeRoom() {
        var routes = ReceiptRoutes()
        let call = PeerCall(node: NodeID(high: 1, low: 1), generation: 1, request: 2, session: 3)
        for origin in 1...UInt64(ReceiptRoutes.capacity + 10) { routes.add(origin, call) }
        #expect(routes[10] == nil && routes[11] == call && routes[UInt64(ReceiptRoutes.capacity + 10)] == call)
    }

    @Test func youngRequestsCanOutlastANodeThatSeemsDead() {
        var table = ForwardTable()
        let node = Member(
            id: NodeID(high: 1, low: 1), incarnation: Incarnation(generation: 1), name: "n2", control: "", data: "")
        for origin in 1...3 as ClosedRange<UInt64> {
            table.add(origin, to: node, now: BootTime(milliseconds: Int64(origin) * 1_000))
        }
        #expect(table.abandon(sentUpTo: 2_000) { _, _ in true } == [1, 2])
        #expect(table.abandon { _, _ in true } == [3])
    }
}
