import CarillonCoreTypes
import CarillonPrimitives
import LiveActivity
import Testing
import Wire

@testable import CarillonSimulatedCluster

/// The parts of a world, one by one.
@Suite struct PartsTests {
    @Test func whatIsPlannedFirstComesFirst() {
        var agenda = Agenda<Int>()
        for (item, time) in [(1, 30), (2, 10), (3, 20), (4, 10)] as [(Int, Int64)] { agenda.plan(item, at: time) }
        var seen: [Int] = []
        while let (_, item) = agenda.next(before: 30) { seen.append(item) }
        #expect(seen == [2, 4, 3])
        #expect(agenda.count == 1)
    }

    @Test func clocksComeBackToTheWorldsTime() {
        for rate: Int64 in [-10_000, 0, 10_000] {
            let clock = SimulatedClock(skewMilliseconds: 500, ratePPM: rate, bootOffset: 77)
            for time: Int64 in [0, 1, 999, 123_456] {
                let boot = clock.moment(at: time).boot
                let back = clock.time(ofBoot: boot.milliseconds)
                #expect(back <= time && clock.moment(at: back).boot >= boot)
            }
            #expect(clock.time(ofBoot: .min) == 0)
        }
    }

    @Test func aClockThatIsSetStepsOnlyItsWall() {
        for rate: Int64 in [-10_000, 0, 10_000] {
            var clock = SimulatedClock(skewMilliseconds: 9_000, ratePPM: rate, bootOffset: 77)
            let before = clock.moment(at: 60_000)
            let planned = before.boot.milliseconds + 1_500
            clock.set(at: 60_000, skewMilliseconds: -50, ratePPM: 100)
            let after = clock.moment(at: 60_000)
            #expect(after.boot == before.boot)
            #expect(after.wall.milliseconds == SimulatedClock.start + 59_950)
            // The past is as it was.
            #expect(clock.moment(at: 59_999).wall > after.wall + 8_000)
            #expect(clock.moment(at: 59_999).boot <= after.boot)
            // What was planned comes, by the new rate.
            #expect(clock.time(ofBoot: planned) == 61_500)
            #expect(clock.time(ofBoot: 0) == 60_000)
            #expect(clock.moment(at: 1_060_000).boot == after.boot + 1_000_100)
        }
    }

    @Test func batchesAreAtomicAndFailuresHoldUpWhatFollows() {
        var disk = SimulatedDisk()
        let write = [StoreWrite(kind: .charter, key: [1], value: [2])]
        var outcomes: [SimulatedDisk.Outcome] = []
        let begins = disk.write(1, write, isRetry: false)
        #expect(begins)
        disk.crash()
        #expect(disk.rows.isEmpty)
        _ = disk.write(1, write, isRetry: false)
        _ = disk.commit(fails: true, into: &outcomes)
        _ = disk.write(2, write, isRetry: false)
        _ = disk.commit(fails: false, into: &outcomes)
        #expect(disk.rows.isEmpty)
        _ = disk.write(3, write, isRetry: true)
        _ = disk.commit(fails: false, into: &outcomes)
        #expect(disk.rows.count == 1)
        #expect(outcomes.count == 3)
    }

    @Test func dataKeepsItsOrderAndACutHoldsIt() {
        var network = SimulatedNetwork(nodes: 2)
        var dice = Dice(seed: 1)
        network.weather.delayMilliseconds = 0...50
        var last: Int64 = 0
        for time: Int64 in 0..<100 {
            var parcel = Self.parcel
            var arrivals: [Int64] = []
            network.send(&parcel, now: time, dice: &dice, arrivals: &arrivals)
            #expect(arrivals.count == 1 && arrivals[0] >= last)
            last = arrivals[0]
        }
        network.cut(0, 1, now: 200)
        var parcel = Self.parcel
        var arrivals: [Int64] = []
        network.send(&parcel, now: 201, dice: &dice, arrivals: &arrivals)
        #expect(arrivals.isEmpty)
        #expect(network.mend(0, 1, now: 300, dice: &dice).count == 1)
    }

    private static var parcel: Parcel { parcel(.data) }

    private static func parcel(_ plane: Parcel.Plane, bytes: Int = 100) -> Parcel {
        Parcel(from: 0, to: 1, toRun: 1, plane: plane, frame: [UInt8](repeating: 0, count: bytes))
    }

    @Test func aLargeMessageHoldsUpSmallOnesUntilItsConnectionBreaks() {
        var network = SimulatedNetwork(nodes: 2)
        var dice = Dice(seed: 1)
        let large = Self.parcel(.data, bytes: 900)
        func arrives(_ parcel: Parcel, _ now: Int64) -> Bool {
            var parcel = parcel
            var arrivals: [Int64] = []
            network.send(&parcel, now: now, dice: &dice, arrivals: &arrivals)
            return !arrivals.isEmpty
        }
        network.narrow(0, 1, bytesMax: 500)
        #expect(arrives(Self.parcel, 0))
        #expect(!arrives(large, 1) && !arrives(Self.parcel, 2) && !arrives(Self.parcel, 6_001))
        #expect(arrives(Self.parcel, 6_500), "on another connection")
        #expect(!arrives(large, 7_000))
        #expect(network.mend(0, 1, now: 7_500, dice: &dice).count == 1)
        #expect(arrives(large, 8_000))
    }

    @Test func aCutOfTheDataPlaneLeavesTheOtherAlone() {
        var network = SimulatedNetwork(nodes: 2)
        var dice = Dice(seed: 1)
        network.cutData(0, 1, now: 0)
        for (plane, count) in [(Parcel.Plane.control, 1), (.data, 0)] {
            var parcel = Self.parcel(plane)
            var arrivals: [Int64] = []
            network.send(&parcel, now: 1, dice: &dice, arrivals: &arrivals)
            #expect(arrivals.count == count)
        }
    }

    @Test func nothingFollowsAStartBeforeItsResponse() throws {
        var dice = Dice(seed: 1)
        let key = try #require(Key(app: "shop", kind: .activity, name: "a"))
        let producer = Producer(
            index: 3, key: key, periodMilliseconds: 1, stopsAt: 1, endsPerMille: 0, startsByPush: true)
        let first = producer.next(&dice)
        let start = try #require(first)
        #expect(start.kind == .start && start.hasAlert && EventMark(in: start.payload) == start.mark)
        producer.startedAt[1] = 5
        let early = producer.next(&dice)
        producer.acknowledge(start.mark)
        let next = producer.next(&dice)
        #expect(early?.mark == nil && next?.kind == .update)
        // Nobody knows how a start stands whose answer may be lost.
        let other = Producer(
            index: 3, key: key, periodMilliseconds: 1, stopsAt: 1, endsPerMille: 0, startsByPush: true)
        _ = other.next(&dice)
        other.loseResponses(at: 0)
        #expect(other.isDone && other.unanswered.isEmpty)
    }

    @Test func aProducerThatReconnectsOftenIsRefusedOnlyForAWhile() {
        var lines = ProducerLines()
        var last: UInt64 = 0
        for now in stride(from: Int64(1_000), through: 60_000, by: 100) {
            _ = lines.open(for: 0, last: &last, now: now)
            lines.close(for: 0, now: now)
        }
        #expect((1...124).contains(last))
        #expect(lines.leak(of: 0, now: 60_000) == nil)
    }

    @Test func marksAreFoundInPayloads() {
        let event = SimulatedEvent(
            mark: EventMark(producer: 3, instance: 2, number: 41), kind: .update, important: false, hasAlert: true)
        #expect(EventMark(in: [0, 9] + event.payload) == event.mark)
        #expect(EventMark(in: [1, 2, 3]) == nil)
    }
}
