import CLinux
import CarillonStorage
import Codes
import Testing

/// Directories that another version of the program has left behind.
@Suite struct LayoutTests {
    private func settings(_ layouts: ClosedRange<Int>) -> StoreSettings {
        var settings = StoreSettings(layout: layouts.upperBound)
        settings.oldestLayout = layouts.lowerBound
        return settings
    }

    /// What a killed process leaves: its last commit is only in the write-ahead log.
    private func killed(layout: Int) throws -> Scratch {
        let (running, copy, reports) = (Scratch(), Scratch(), Reports())
        let store = try Store.open(directory: running.data, settings: settings(layout...layout))
        store.start { reports.add($0, $1) }
        #expect(store.submit(StoreBatch(number: 1, writes: [RawWrite("key", "value")])) && reports.wait(for: 1))
        running.copyFiles(to: copy)
        store.stop()
        return copy
    }

    private func files(_ scratch: Scratch) -> [[UInt8]?] {
        ["sqlite", "sqlite-wal", "sqlite-shm", "lock", "name", "count"].map { name in
            let path = scratch.data + "/node." + name
            return access(path, F_OK) == 0 ? Scratch.read(path) : nil
        }
    }

    @Test(arguments: [3, 6]) func aLayoutThatIsNotReadIsRefusedAndNoFileChanges(layout: Int) throws {
        let scratch = try killed(layout: layout)
        let before = files(scratch)
        let refused = #expect(throws: Fault.self) {
            try Store.open(directory: scratch.data, settings: settings(4...5), name: "n1").stop()
        }
        #expect(refused?.code == (layout < 4 ? .storageTooOld : .storageNewer))
        #expect(Store.obstacle(directory: scratch.data, settings: settings(4...5), name: "n1") == refused)
        #expect(files(scratch) == before)
    }

    @Test func theLayoutBeforeIsReadAndRaised() throws {
        let scratch = try killed(layout: 4)
        let store = try Store.open(directory: scratch.data, settings: settings(4...5))
        #expect(try store.contents() == [Name(1, Array("key".utf8)): Array("value".utf8)])
        store.stop()
        #expect(Store.obstacle(directory: scratch.data, settings: settings(4...4))?.code == .storageNewer)
    }

    @Test func aRaisedLayoutIsKeptAndShutsOutTheProgramBefore() throws {
        let scratch = try killed(layout: 5)
        var raisable = settings(4...5)
        raisable.newestLayout = 6
        for wanted in [6, 5] {
            let store = try Store.open(directory: scratch.data, settings: raisable)
            #expect(try store.contents() == [Name(1, Array("key".utf8)): Array("value".utf8)])
            store.start { _, _ in }
            store.raiseLayout(to: wanted)
            store.stop()
            #expect(Store.obstacle(directory: scratch.data, settings: settings(4...5))?.code == .storageNewer)
        }
    }
}
