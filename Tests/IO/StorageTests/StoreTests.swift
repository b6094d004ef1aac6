import CLinux
import CSQLite
import CarillonRandomness
import CarillonStorage
import Codes
import Loops
import Testing

@Suite struct StoreTests {
    private func contents(_ directory: String) throws -> [Name: [UInt8]] {
        let store = try Store.open(directory: directory)
        defer { store.stop() }
        return try store.contents()
    }

    @Test func aDirectoryBelongsToOneName() throws {
        let scratch = Scratch()
        for name in [nil, "n1", "n1", nil] as [String?] { try Store.open(directory: scratch.data, name: name).stop() }
        let fault = #expect(throws: Fault.self) { try Store.open(directory: scratch.data, name: "n2") }
        #expect(fault?.code == .storageOfAnother && fault?.detail.contains("n1") == true)
        #expect(Store.obstacle(directory: scratch.data, name: "n2") == fault)
    }

    @Test func keepsTheLatestOverAReopening() throws {
        let scratch = Scratch()
        let reports = Reports()
        let store = try Store.open(directory: scratch.data)
        #expect(try store.contents().isEmpty)
        store.start { reports.add($0, $1) }
        let huge = [UInt8](repeating: 7, count: 100_000)
        #expect(store.submit(StoreBatch(number: 1, writes: [RawWrite("a", "1"), RawWrite("b", "1")])))
        #expect(store.submit(StoreBatch(number: 2, writes: [RawWrite("a", "2"), RawWrite("b", nil)])))
        #expect(store.submit(StoreBatch(number: 3, writes: [RawWrite(kind: 2, key: Array("a".utf8), value: huge)])))
        #expect(store.submit(StoreBatch(number: 4, writes: [])))
        #expect(store.submit(StoreBatch(number: 5, writes: [RawWrite(kind: 0, key: [], value: [])])))
        #expect(store.submit(StoreBatch(number: 6, writes: [RawWrite(kind: 255, key: [0, 255], value: [0])])))
        #expect(reports.wait(for: 6))
        store.stop()
        #expect(reports.all.allSatisfy { $0.failure == nil })
        #expect(
            try contents(scratch.data) == [
                Name(1, Array("a".utf8)): Array("2".utf8), Name(2, Array("a".utf8)): huge, Name(0, []): [],
                Name(255, [0, 255]): [0],
            ])
    }

    /// The kernel would go on writing to it, and everything since would be gone with the process.
    @Test(arguments: [("", false), ("-wal", false), ("-wal", true)])
    func aDatabaseThatWasRemovedTakesNothingMore(suffix: String, isEmptied: Bool) throws {
        let scratch = Scratch()
        let reports = Reports()
        let store = try Store.open(directory: scratch.data)
        store.start { reports.add($0, $1) }
        #expect(store.submit(StoreBatch(number: 1, writes: [RawWrite("a", "1")])))
        #expect(reports.wait(for: 1))
        let path = scratch.data + "/node.sqlite" + suffix
        #expect((isEmptied ? truncate(path, 0) : unlink(path)) == 0)
        #expect(store.submit(StoreBatch(number: 2, writes: [RawWrite("a", "2")])))
        store.stop()
        #expect(reports.all.map(\.failure) == [nil, .storageIO])
    }

    @Test(.timeLimit(.minutes(1))) func aDatabaseThatWasReplacedIsMissedWithoutAWrite() throws {
        let scratch = Scratch()
        let store = try Store.open(directory: scratch.data)
        store.start { _, _ in }
        #expect(store.statistics().isInPlace)
        #expect(unlink(scratch.data + "/node.sqlite") == 0)
        Scratch.write([], to: scratch.data + "/node.sqlite")
        while store.statistics().isInPlace { sched_yield() }
        store.stop()
    }

    @Test func stopWritesWhatWaits() throws {
        let scratch = Scratch()
        let reports = Reports()
        let store = try Store.open(directory: scratch.data)
        store.start { reports.add($0, $1) }
        for number in 1...500 as ClosedRange<UInt64> {
            #expect(store.submit(StoreBatch(number: number, writes: [RawWrite("k\(number % 50)", "\(number)")])))
        }
        store.stop()
        store.stop()
        #expect(reports.durable == 500)
        #expect(!store.submit(StoreBatch(number: 501, writes: [])))
        let metrics = store.statistics()
        #expect(metrics.rows == 500)
        #expect(metrics.commits == UInt64(reports.all.count))
        #expect(metrics.worstCommitMicroseconds >= metrics.lastCommitMicroseconds)
        let kept = try contents(scratch.data)
        #expect(kept.count == 50)
        #expect(kept[Name(1, Array("k7".utf8))] == Array("457".utf8))
    }

    @Test func stopBeforeStartClosesTheDirectory() throws {
        let scratch = Scratch()
        let store = try Store.open(directory: scratch.data)
        store.stop()
        _ = try contents(scratch.data)
    }

    @Test func groupsWhatManyThreadsSubmit() throws {
        let scratch = Scratch()
        let reports = Reports()
        let store = try Store.open(directory: scratch.data)
        store.start { reports.add($0, $1) }
        // Numbers are given and submitted under one lock, as the one core thread does.
        let next = Lock<UInt64>(0)
        let threads = (0..<4).map { LoopThread(name: "submit-\($0)") }
        for (index, thread) in threads.enumerated() {
            thread.start {
                for count in 0..<500 {
                    let accepted = next.withLock { next in
                        next += 1
                        return store.submit(
                            StoreBatch(number: next, writes: [RawWrite("\(index)/\(count % 20)", "\(count)")]))
                    }
                    #expect(accepted)
                }
            }
        }
        for thread in threads { thread.join() }
        #expect(reports.wait(for: 2_000))
        store.stop()
        #expect(reports.all.map(\.upTo) == reports.all.map(\.upTo).sorted())
        #expect(reports.all.allSatisfy { $0.failure == nil })
        #expect(store.statistics().rows == 2_000)
        #expect(store.statistics().commits < 2_000)
        let kept = try contents(scratch.data)
        #expect(kept.count == 80)
        for index in 0..<4 {
            for count in 480..<500 {
                #expect(kept[Name(1, Array("\(index)/\(count % 20)".utf8))] == Array("\(count)".utf8))
            }
        }
    }

    @Test func refusesMoreThanMayWaitAndThenAllButARetry() throws {
        let scratch = Scratch()
        let store = try Store.open(directory: scratch.data, settings: StoreSettings(waitingBatchesMax: 3))
        for number in 1...3 as ClosedRange<UInt64> {
            #expect(store.submit(StoreBatch(number: number, writes: [RawWrite("\(number)", "x")])))
        }
        #expect(!store.submit(StoreBatch(number: 4, writes: [RawWrite("4", "x")])))
        #expect(store.statistics().refusedBatches == 1)
        let reports = Reports()
        store.start { reports.add($0, $1) }
        #expect(reports.wait(for: 3))
        #expect(!store.submit(StoreBatch(number: 5, writes: [RawWrite("5", "x")])), "it would leave a gap")
        #expect(store.submit(StoreBatch(number: 6, writes: [RawWrite("6", "x")], isRetry: true)))
        #expect(store.submit(StoreBatch(number: 7, writes: [RawWrite("7", "x")])))
        store.stop()
        #expect(reports.all.map(\.upTo).last == 7)
        let kept = Set(try contents(scratch.data).keys.map(\.key))
        #expect(kept == Set(["1", "2", "3", "6", "7"].map { Array($0.utf8) }))
    }

    @Test func smallCommitsKeepTheLogShort() throws {
        let scratch = Scratch()
        let reports = Reports()
        let settings = StoreSettings(idleMilliseconds: 3_600_000, checkpointPagesMax: 4_000)
        let store = try Store.open(directory: scratch.data, settings: settings)
        store.start { reports.add($0, $1) }
        defer { store.stop() }
        for number in 1...300 as ClosedRange<UInt64> {
            #expect(store.submit(StoreBatch(number: number, writes: [RawWrite("score", "\(number)")])))
            #expect(reports.wait(for: number))
        }
        #expect(store.statistics().checkpoints == 1 && store.statistics().logPages < 100)
    }

    @Test func sweepsAndChecksPointsBehindABusyWriter() throws {
        let scratch = Scratch()
        let reports = Reports()
        let settings = StoreSettings(
            sweepBytesMin: 60_000, sliceBytes: 8_000, checkpointPagesWhenIdle: 20, checkpointPagesMax: 50)
        let store = try Store.open(directory: scratch.data, settings: settings)
        store.start { reports.add($0, $1) }
        let filler = String(repeating: "x", count: 300)
        for number in 1...300 as ClosedRange<UInt64> {
            let writes = (0..<10).map { RawWrite("\(($0 * 7 + Int(number)) % 90)", "\(number) \(filler)") }
            #expect(store.submit(StoreBatch(number: number, writes: writes)))
            if number % 20 == 0 {
                #expect(reports.wait(for: number))
                #expect(store.statistics().batchBytes <= 250_000, "of a million that are written")
            }
        }
        store.stop()
        #expect(store.statistics().checkpoints > 2)
        #expect(store.statistics().sweeps > 2)
        let kept = try contents(scratch.data)
        #expect(kept.count == 90)
        #expect(kept.values.allSatisfy { $0.count > 300 })
    }

    @Test func agreesWithADictionary() throws {
        let scratch = Scratch()
        var expected: [Name: [UInt8]] = [:]
        var generator = SplitMix64(seed: 42)
        func random(_ bound: Int) -> Int {
            return Int((generator.next() >> 33) % UInt64(bound))
        }
        var number: UInt64 = 0
        // Several lives, with settings that sweep at different moments.
        for life in 0..<4 {
            let settings = StoreSettings(
                sweepBytesMin: [1, 900, 20_000, 500][life], sliceBytes: [30, 200, 1_000, 60][life],
                checkpointPagesWhenIdle: 5, checkpointPagesMax: 10)
            let reports = Reports()
            let store = try Store.open(directory: scratch.data, settings: settings)
            #expect(try store.contents() == expected)
            store.start { reports.add($0, $1) }
            for _ in 0..<60 {
                number += 1
                let writes = (0..<random(8)).map { _ in
                    RawWrite(
                        kind: UInt8(random(3)), key: [UInt8](repeating: UInt8(random(4)), count: random(4)),
                        value: random(4) == 0 ? nil : [UInt8(random(256))])
                }
                for write in writes { expected[Name(write.kind, write.key)] = write.value }
                #expect(store.submit(StoreBatch(number: number, writes: writes)))
                if random(5) == 0 { #expect(reports.wait(for: number)) }
            }
            store.stop()
        }
        #expect(try contents(scratch.data) == expected)
    }

    @Test func aDiskIsTriedAndLeftAsItWas() throws {
        let scratch = Scratch()
        #expect(Store.diskProblem(directory: scratch.data) == nil, "the directory would be made")
        let store = try Store.open(directory: scratch.data)
        #expect(Store.obstacle(directory: scratch.data)?.code == .storageLocked)
        #expect(Store.diskProblem(directory: scratch.data) == nil, "also beside whoever has it")
        store.stop()
        #expect(Store.diskProblem(directory: "/proc/self")?.code == .storageIO)
    }
}
