internal import CarillonCoreTypes
internal import CarillonStorage
internal import CarillonTelemetry
internal import Codes
internal import Loops

/// Estimates whether a node's stored data fits in its memory, before it is loaded. The kernel kills without a word, so
/// afterwards is too late. An estimate can be wrong, so it never keeps a node from starting.
///
/// The costs are those of the release build's peak during a start. Tests/System/Load/test_memory.py checks them.
struct MemoryFit {
    /// An empty node, with the part of its code that has to stay in memory.
    private static let emptyBytes: Int = 40 << 20
    /// No data needs more memory than this many times its size on disk. Many small activities come closest, with 7.
    private static let expansionMax: Int = 16

    private let node: String
    private let isAlone: Bool
    private let limit: Int

    init(node: String, voters: [String], limit: Int = ProcessMemory.limit) {
        self.node = node
        isAlone = voters.count <= 1
        self.limit = limit
    }

    /// Logs a shortage. Counting reads the whole database, so it is skipped where any data of that size would fit.
    func check(_ store: Store, log: Logger) throws(Fault) {
        guard !fits(Self.emptyBytes + Self.expansionMax * store.statistics().batchBytes),
            let fault = shortage(for: try store.census())
        else { return }
        log.error("data may not fit in memory", ["code": .string(fault.code.id), "error": .text(fault)])
    }

    /// Nil if the data fits.
    func shortage(for census: StoreCensus) -> Fault? {
        let needed: Int = census.kinds.reduce(Self.emptyBytes) { $0 + bytes(StoredKind(rawValue: $1.key), $1.value) }
        guard !fits(needed) else { return nil }
        // A node that only just starts would refuse new data, so the advice includes its headroom and reserve.
        let step: Int = 64 << 20
        let advised: Int = (needed * 3 / 2 / step + 2) * step
        let detail: String =
            "\(node) needs about \(needed >> 20) MiB for its data, and its memory limit is \(limit >> 20) MiB, so the "
            + "kernel may kill it; give it at least \(advised >> 20) MiB"
        return Fault(.dataExceedsMemory, detail)
    }

    /// The last tenth allows for the estimate's error. A node that needs it refuses new data anyway.
    private func fits(_ needed: Int) -> Bool { needed <= limit - limit / 10 }

    /// Every replica holds a row, and a shard's owner also decodes its activities. One of three nodes owns half of the
    /// shards while another is down.
    private func bytes(_ kind: StoredKind?, _ tally: StoreCensus.Tally) -> Int {
        let held: Int = tally.bytes + tally.rows * (kind == .deviceProfile ? 70 : 240)
        let owned: Int =
            switch kind {
            case .record?, .beside?, .timeline?: tally.bytes / 3 + tally.rows * 550
            case .startPlan?: tally.bytes * 4 + tally.rows * 2_000
            default: 0
            }
        return held + (isAlone ? owned : owned / 2)
    }
}
