import Codes

/// Where an export continues. It travels with the requests, so nodes keep nothing between pages.
///
/// `advance` moves through the phases in their order, and never back. In the `shards` phase, `shard` is the shard that
/// is being exported, and `finished` has a bit set for each completed one. In all other phases, `shard` is
/// `Shard.registry`.
package struct ExportCursor: Hashable, Sendable {
    package enum Phase: UInt8, Sendable {
        case channels, shards, devices, finished
    }

    /// The position within the channel catalog, a shard or the device registry.
    package struct Position: Hashable, Sendable {
        /// The sort key of the item, such as a channel or activity, at which the export continues. Earlier items are
        /// done.
        package var item: [UInt8] = []
        /// The shard's epoch when this position was recorded. If the shard has changed owner since, `item` is exported
        /// again from its beginning. If the cursor is addressed to one replica instead of the owner, this holds that
        /// replica's index and some flags.
        package var epoch: UInt64 = 0
        /// The instance that `item` had when its export began.
        package var instance: UInt32 = 0
        package var section: UInt64 = 0
        /// How many entries the current `section` of `item` had when its export began. `done` counts those already
        /// exported.
        package var size: UInt32 = 0
        package var done: UInt32 = 0

        package init() {}
    }

    static let textBytesMax: Int = 2_048

    package private(set) var phase: Phase = .channels
    /// The shard whose owner serves the next page.
    package private(set) var shard: UInt16 = Shard.registry
    package var position = Position()
    /// A bitmap with one bit for each shard, which is set once that shard has been exported.
    private var finished = [UInt8](repeating: 0, count: Int(Shard.count) / 8)

    package init() {}

    /// Moves the cursor to the next unexported shard, or to the next phase. It prefers shards for which `isLocal` is
    /// true, because the same node can then continue without another request.
    package mutating func advance(isLocal: (UInt16) -> Bool) {
        position = Position()
        guard phase == .channels || phase == .shards else { return phase = .finished }
        if phase == .shards { finished[Int(shard / 8)] |= 1 << (shard % 8) }
        func isLeft(_ shard: UInt16) -> Bool { finished[Int(shard / 8)] >> (shard % 8) & 1 == 0 }
        let later: Range<UInt16> = (phase == .shards ? shard : 0)..<Shard.count
        let next: UInt16? = later.first { isLeft($0) && isLocal($0) } ?? (0..<Shard.count).first(where: isLeft)
        phase = next == nil ? .devices : .shards
        shard = next ?? Shard.registry
    }

    var text: String {
        var copy = self
        return Hex.encode(Coder.encode { copy.code(&$0) })
    }

    init?(text: String) {
        guard let bytes = Hex.decode(text), Coder.decode(bytes, { code(&$0) }) else { return nil }
    }

    private mutating func code(_ coder: inout Coder) {
        coder.version(1)
        coder.choice(&phase)
        coder.field(&shard)
        coder.require(phase == .shards ? shard < Shard.count : shard == Shard.registry)
        coder.bytes(&finished, limit: Int(Shard.count) / 8)
        coder.require(finished.count == Int(Shard.count) / 8)
        coder.bytes(&position.item, limit: Key.bytesMax)
        coder.field(&position.epoch)
        coder.field(&position.instance)
        coder.field(&position.section)
        coder.field(&position.size)
        coder.field(&position.done)
    }
}

/// The response to an export request: the next cursor on the first line, and then the records.
package struct ExportPage: Hashable, Sendable {
    private static let pausedPrefix: String = "paused="

    package var next: ExportCursor
    package private(set) var lines: [UInt8] = []
    package private(set) var count: Int = 0

    /// Only `apps` is part of the document.
    package var skipped = SkippedRows()
    package var pausedApps: [String] = []

    package init(next: ExportCursor) { self.next = next }

    package init?(document: [UInt8]) {
        guard let end = document.firstIndex(of: 0x0A) else { return nil }
        let words: [String] = document[..<end].split(separator: 0x20).map { String(decoding: $0, as: UTF8.self) }
        guard let next = words.first.flatMap(ExportCursor.init) else { return nil }
        let paused: [String] = words.filter { $0.hasPrefix(Self.pausedPrefix) }
        skipped.apps = Set(words.dropFirst()).subtracting(paused)
        pausedApps = paused.map { String($0.dropFirst(Self.pausedPrefix.count)) }
        self.next = next
        lines = Array(document[(end + 1)...])
        count = lines.count { $0 == 0x0A }
    }

    package var document: [UInt8] {
        let words: [String] = [next.text] + skipped.apps.sorted() + pausedApps.map { Self.pausedPrefix + $0 }
        return Array(words.joined(separator: " ").utf8) + [0x0A] + lines
    }

    /// Whether the page must end, at 2,000 records or half of `documentBytesMax`. That bounds the work of a core turn,
    /// and leaves room for one more line of any length.
    package var isFull: Bool { count >= 2_000 || lines.count >= ProducerProtocol.documentBytesMax / 2 }

    package mutating func append(_ record: TransferRecord) {
        lines += record.line
        lines.append(0x0A)
        count += 1
    }
}
