import CarillonActivityTypes
import CarillonClockLiterals
import CarillonDelivery
import CarillonPrimitives
import Codes
import Testing
import Wire

@testable import CarillonCluster
@testable import CarillonCoordination
@testable import CarillonCoreTypes

/// Nodes whose disks take no writes.
@Suite struct SickDiskTests {
    private func owned(_ net: borrowing NodeNet, _ name: String) -> Int {
        guard let node = net.nodes[name], let id = node.core.identity?.id else { return -1 }
        return node.core.state.placement.owned(by: id).count
    }

    private func whole() -> NodeNet {
        var net = NodeNet(["n1", "n2", "n3"])
        let isWhole = net.until(60_000) { $0.isWhole }
        #expect(isWhole)
        return net
    }

    private func coordinator(_ net: borrowing NodeNet) throws -> String {
        try #require(["n1", "n2", "n3"].first { net.nodes[$0]!.core.coordinatesTerm != nil })
    }

    private func disk(_ name: String, seenBy other: String, _ net: borrowing NodeNet) -> DiskState? {
        net.nodes[other]!.core.member(named: name)?.disk
    }

    @Test(arguments: [DiskState.full, .hanging]) func othersOwnWhatItOwned(_ cause: DiskState) throws {
        var net = whole()
        let lead = try coordinator(net)
        let victim = lead == "n2" ? "n3" : "n2"
        net.sick[victim] = cause
        // Something to write, or nobody notices.
        try net.publish(at: victim, origin: 1)
        #expect(net.until(15_000) { owned($0, victim) == 0 }, "\(owned(net, victim)) left")
        #expect(disk(victim, seenBy: lead, net) == cause)
        #expect(net.until(5_000) { $0.isWhole })
        #expect(net.up.filter { !net.nodes[$0]!.core.isReadyForCallers } == [victim])
        net.advance(20_000)
        #expect(net.nodes[victim]!.core.heldBackCount < 2_000, "what waits does not grow with time")
        net.cure(victim)
        net.advance(4_000)
        #expect(owned(net, victim) == 0, "what is well has to stay so")
        #expect(net.until(60_000) { owned($0, victim) > 1_000 && $0.isWhole })
        #expect(disk(victim, seenBy: lead, net) == .well && net.nodes[victim]!.core.isReadyForCallers)
    }

    @Test func aCoordinatorHandsOffTheLeadToo() throws {
        var net = whole()
        let lead = try coordinator(net)
        net.sick[lead] = .readOnly
        try net.publish(at: lead, origin: 1)
        #expect(net.until(20_000) { owned($0, lead) == 0 && $0.nodes[lead]!.core.coordinatesTerm == nil })
        #expect(net.until(10_000) { $0.isWhole })
        #expect(try coordinator(net) != lead)
    }

    @Test func nothingMovesWhenAllDisksAreFull() throws {
        var net = whole()
        let names = ["n1", "n2", "n3"]
        let before = names.map { owned(net, $0) }
        for name in names { net.sick[name] = .full }
        for (place, name) in names.enumerated() { try net.publish(at: name, origin: UInt64(place)) }
        net.advance(10_000)
        #expect(names.map { owned(net, $0) } == before)
        for name in names {
            #expect(net.nodes[name]!.core.diskProblem?.state == .full, "it is said")
            net.cure(name)
        }
        #expect(net.until(30_000) { $0.isWhole })
    }

    @Test func oneAloneGoesOnWhenThereIsRoom() throws {
        var net = NodeNet(["n1"])
        #expect(net.until(10_000) { $0.isWhole })
        net.sick["n1"] = .full
        try net.publish(at: "n1", origin: 1)
        net.advance(3_000)
        #expect(net.nodes["n1"]!.core.diskProblem?.state == .full)
        try net.publish(at: "n1", origin: 2, id: "b")
        guard case .refused(let fault, _) = net.replies[2] else {
            Issue.record("\(String(describing: net.replies[2]))")
            return
        }
        #expect(fault.code == .notStored)
        net.cure("n1")
        net.advance(5_000)
        try net.publish(at: "n1", origin: 3, id: "c")
        guard case .acknowledged = net.replies[3] else {
            Issue.record("\(String(describing: net.replies[3]))")
            return
        }
    }
}

/// When a disk counts as sick.
@Suite struct DiskWatchTests {
    @Test func oneFailureIsNoSickness() {
        var watch = DiskWatch(sick: 2_000, well: 5_000)
        watch.fail(.full, since: 0, now: 0)
        watch.recover(now: 1_000)
        let isSaid = watch.advance(now: 4_000)
        #expect(!isSaid && watch.state == .well && watch.nextDeadline == 6_000)
        _ = watch.advance(now: 6_000)
        #expect(watch.nextDeadline == nil, "it is forgotten")
    }

    @Test func failuresThatComeAgainAreOne() {
        var watch = DiskWatch(sick: 2_000, well: 5_000)
        for time in stride(from: Int64(0), through: 3_000, by: 1_000) {
            watch.fail(.full, since: BootTime(milliseconds: time), now: BootTime(milliseconds: time))
            _ = watch.advance(now: BootTime(milliseconds: time))
            watch.recover(now: BootTime(milliseconds: time + 500))
        }
        #expect(watch.state == .full && watch.since == 0)
        let isWell = watch.advance(now: 8_499)
        #expect(!isWell && watch.state == .full)
        let isWellThen = watch.advance(now: 8_500)
        #expect(isWellThen && watch.state == .well)
    }

    @Test func theNewestOfEachRowWaits() {
        func row(_ key: UInt8, _ value: UInt8?) -> StoreWrite {
            StoreWrite(kind: .record, key: [key], value: value.map { [$0] })
        }
        var rows = WaitingRows()
        rows.add([row(1, 1), row(2, 1)])
        let size = rows.byteCount
        for _ in 0..<100 { rows.add([row(1, 2), row(2, nil)]) }
        #expect(rows.writes == [row(1, 2), row(2, nil)] && rows.byteCount < size)
        rows.add(earlier: [row(1, 7), row(3, 8), row(3, 9)])
        #expect(rows.writes == [row(1, 2), row(2, nil), row(3, 9)])
    }
}
