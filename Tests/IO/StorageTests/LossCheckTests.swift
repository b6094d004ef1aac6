import CLinux
import CarillonStorage
import Codes
import Testing

/// Damage to the write-ahead log is never silent, whatever has happened to `node.count`.
@Suite struct LossCheckTests {
    enum Damage: CaseIterable {
        case removed, emptied, zeroed, flipped

        func apply(to path: String) {
            var bytes = Scratch.read(path)
            switch self {
            case .removed: unlink(path)
            case .emptied: Scratch.write([], to: path)
            case .zeroed: Scratch.write(bytes.map { _ in 0 }, to: path)
            case .flipped:
                bytes[12] ^= 1
                Scratch.write(bytes, to: path)
            }
        }
    }

    /// Commits one row and stops. Returns what a kill just before the stop would have left.
    @discardableResult
    private func commit(_ value: String, in scratch: Scratch) throws -> Scratch {
        let (killed, reports) = (Scratch(), Reports())
        let store = try Store.open(directory: scratch.data)
        defer { store.stop() }
        store.start { reports.add($0, $1) }
        try #require(store.submit(StoreBatch(number: 1, writes: [RawWrite("key", value)])) && reports.wait(for: 1))
        scratch.copyFiles(to: killed)
        return killed
    }

    private func values(_ scratch: Scratch, acceptsLoss: Bool = false) throws -> [String] {
        var settings = StoreSettings()
        settings.acceptsLoss = acceptsLoss
        let store = try Store.open(directory: scratch.data, settings: settings)
        defer { store.stop() }
        return try store.contents().values.map { String(decoding: $0, as: UTF8.self) }
    }

    @Test(arguments: Damage.allCases, Damage.allCases)
    func damageToBothFilesIsRefusedUntilTheLossIsAccepted(log: Damage, note: Damage) throws {
        let scratch = Scratch()
        try commit("old", in: scratch)
        let killed = try commit("acknowledged", in: scratch)
        log.apply(to: killed.data + "/node.sqlite-wal")
        note.apply(to: killed.data + "/node.count")
        for _ in 0..<2 {
            #expect(Store.obstacle(directory: killed.data)?.code == .storageShort)
            let fault = #expect(throws: Fault.self) { try values(killed) }
            #expect(fault?.code == .storageShort)
        }
        #expect(try values(killed, acceptsLoss: true) == ["old"])
        #expect(try values(killed) == ["old"])
    }

    @Test(arguments: Damage.allCases) func aCleanShutdownNeedsNoNote(note: Damage) throws {
        let scratch = Scratch()
        try commit("value", in: scratch)
        note.apply(to: scratch.data + "/node.count")
        #expect(Store.obstacle(directory: scratch.data) == nil)
        #expect(try values(scratch) == ["value"])
    }

    @Test func aRefusalKeepsAnIntactLog() throws {
        let killed = try commit("value", in: Scratch())
        Damage.removed.apply(to: killed.data + "/node.count")
        #expect(throws: Fault.self) { try values(killed) }
        #expect(try values(killed, acceptsLoss: true) == ["value"])
    }
}
