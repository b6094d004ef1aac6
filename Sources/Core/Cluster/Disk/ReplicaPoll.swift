import Wire

/// The state of the search for the most advanced replica of a shard whose disks fail (see `FrozenShards`). It is packed
/// into the position of an export's cursor, which carries it from node to node.
///
/// A *holder* is a replica or former replica, numbered in the order of the placement entry. The top byte of the
/// position's epoch has two flags, which no real epoch sets, and the number of the holder to send the cursor to. During
/// a poll, its lowest byte counts the responses, and the next four have a bit for each holder that was asked.
struct ReplicaPoll {
    private static let frozenFlag: UInt64 = 1 << 63
    private static let pollingFlag: UInt64 = 1 << 62
    private static let holderShift: UInt64 = 56

    private(set) var responses: Int = 0
    private(set) var best: Int = 0
    private var watermark: ShardVersion = .zero
    private var asked: UInt32

    /// Resumes the poll in `position` if it is addressed to this holder, and otherwise starts a new one.
    init(at position: ExportCursor.Position, holder: Int) {
        asked = 1 << holder
        guard Self.holder(named: position) == holder, position.epoch & Self.pollingFlag != 0 else { return }
        asked |= UInt32(truncatingIfNeeded: position.epoch >> 8)
        responses = Int(position.epoch & 0xFF)
        best = Int(position.instance)
        watermark = ShardVersion(epoch: position.section, count: UInt64(position.size) << 32 | UInt64(position.done))
    }

    static func holder(named position: ExportCursor.Position) -> Int? {
        position.epoch & frozenFlag == 0 ? nil : Int(position.epoch >> holderShift & 0x3F)
    }

    static func hasChosen(_ holder: Int, at position: ExportCursor.Position) -> Bool {
        Self.holder(named: position) == holder && position.epoch & pollingFlag == 0
    }

    /// The value for `Position.epoch` that routes a cursor to `holder`. A different `revision` invalidates older
    /// positions.
    static func epoch(of holder: Int, revision: UInt64) -> UInt64 {
        frozenFlag | UInt64(holder & 0x3F) << holderShift | revision & (1 << holderShift - 1)
    }

    func hasAsked(_ holder: Int) -> Bool { asked >> holder & 1 != 0 }

    /// Records a holder's watermark. The last of equal watermarks wins, since the cursor is already on that node.
    mutating func add(_ other: ShardVersion, of holder: Int) {
        responses += 1
        if other >= watermark {
            watermark = other
            best = holder
        }
    }

    func position(asking holder: Int) -> ExportCursor.Position {
        var position = ExportCursor.Position()
        position.epoch = Self.epoch(of: holder, revision: UInt64(asked) << 8 | UInt64(responses)) | Self.pollingFlag
        position.instance = UInt32(clamping: best)
        position.section = watermark.epoch
        position.size = UInt32(watermark.count >> 32)
        position.done = UInt32(truncatingIfNeeded: watermark.count)
        return position
    }

    /// The position that starts the export of the shard on the holder with the highest watermark.
    var result: ExportCursor.Position {
        var position = ExportCursor.Position()
        position.epoch = Self.epoch(of: best, revision: 0)
        return position
    }
}
