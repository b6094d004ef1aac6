import CarillonCoreTypes
import Wire

/// The members and channels that result from replaying a 0.1 coordinator's log.
struct LegacyLog {
    /// The Raft term and index of the last entry. The node for which this is highest has every committed entry.
    private(set) var last: (term: UInt64, index: UInt64) = (0, 0)
    /// The names of the members, by ID.
    private(set) var members: [NodeID: String] = [:]
    /// The rows of the channels, by `Key.nameBytes`.
    private(set) var channels: [[UInt8]: [UInt8]] = [:]

    init() {}

    /// Replays the Raft snapshot and then `entries`, whose keys are big-endian log indexes. Returns nil if a row is
    /// corrupt or an entry is missing.
    init?(snapshot: [UInt8]?, entries: [[UInt8]: [UInt8]]) {
        if let snapshot, !Coder.decode(snapshot, sealedWith: [1], { readSnapshot(&$0) }) { return nil }
        for (key, row) in entries.sorted(by: { $0.key.lexicographicallyPrecedes($1.key) }) {
            let index: UInt64 = key.reduce(0) { $0 << 8 | UInt64($1) }
            guard index > last.index else { continue }
            guard index == last.index + 1, Coder.decode(row, sealedWith: key, { readEntry(&$0) }) else { return nil }
            last.index = index
        }
    }

    private mutating func readSnapshot(_ row: inout Coder) {
        row.version(1)
        last.index = row.read()
        last.term = row.read()
        let voterBytes: UInt32 = row.read()
        row.skip(Int(voterBytes) + 3)
        for _ in 0..<row.short() {
            row.skip(10)
            let isRemoved = row.byte() != 0
            let (id, name) = Self.readMember(&row)
            if !isRemoved { members[id] = name }
        }
        row.skip(8)
        Self.skipPlacement(&row)
        for _ in 0..<(row.read() as UInt32) {
            let key = row.string()
            channels[key] = row.string()
        }
    }

    private mutating func readEntry(_ row: inout Coder) {
        row.version(1)
        last.term = row.read()
        var ignored: [UInt8] = []
        guard row.byte() == 1 else { return row.rest(&ignored) }
        row.version(1)
        for _ in 0..<row.short() {
            switch Command(rawValue: row.byte()) {
            case .admit:
                let (id, name) = Self.readMember(&row)
                if !members.values.contains(name) { members[id] = name }
            case .remove: members[row.node()] = nil
            case .generation: row.skip(24)
            case .describe: _ = Self.readMember(&row)
            case .place: Self.skipPlacement(&row)
            case .confirm: row.skipList(of: 10)
            case .channel:
                let key = row.string()
                channels[key] = row.byte() == 0 ? nil : row.string()
            case nil: return row.refuse()
            }
        }
    }

    private enum Command: UInt8 { case admit = 1, remove, generation, describe, place, confirm, channel }

    private static func readMember(_ row: inout Coder) -> (NodeID, String) {
        let id = row.node()
        row.skip(8)
        let name = String(decoding: row.string(), as: UTF8.self)
        // Skips the member's zone and three addresses, then its weight, version and flags.
        for _ in 0..<4 { row.skipList(of: 1) }
        row.skip(4)
        return (id, name)
    }

    private static func skipPlacement(_ row: inout Coder) {
        row.skipList(of: 16)
        for _ in 0..<row.short() {
            // Skips the shard's number and epoch, then its lists of replicas, learners and former replicas.
            row.skip(10)
            for _ in 0..<3 { row.skipList(of: 2) }
        }
    }
}

/// Reads the fields of 0.1's rows: big-endian integers, and lists that begin with a two-byte count.
extension Coder {
    mutating func byte() -> UInt8 { read() }
    mutating func short() -> UInt16 { read() }
    mutating func string() -> [UInt8] { readBytes(limit: Int(UInt16.max)) }
    mutating func node() -> NodeID { NodeID(high: read(), low: read()) }
    mutating func skip(_ count: Int) { for _ in 0..<count { _ = byte() } }
    mutating func skipList(of size: Int) { skip(Int(short()) * size) }
}
