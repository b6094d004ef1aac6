import CarillonActivityTypes
import CarillonPrimitives
import Wire

/// Tells the registry's owner which listed cards no longer run. It may be lost, repeated or late.
struct StoppedCards {
    struct Entry {
        var app: [UInt8] = []
        var user: [UInt8] = []
        var device: [UInt8] = []
        /// When the phone sent the list of cards that this entry is about.
        var listedAt: WallTime = .zero
        /// A bit mask of the stopped cards, by their position in the phone's list.
        var positions: UInt64 = 0
    }

    static let entriesMax: Int = 256
    /// The first byte, which tells this message from others. It lies where a `PartitionMessage` has its version.
    private static let tag: UInt8 = 0x80

    private(set) var entries: [Entry] = []

    init(_ entries: [Entry]) { self.entries = entries }

    init?(bytes: [UInt8]) {
        var message = StoppedCards([])
        guard bytes.first == Self.tag, Coder.decode(bytes, { message.code(&$0) }) else { return nil }
        self = message
    }

    var bytes: [UInt8] {
        var copy: StoppedCards = self
        return Coder.encode { copy.code(&$0) }
    }

    private mutating func code(_ coder: inout Coder) {
        _ = coder.coded(Self.tag)
        coder.list(&entries, limit: Self.entriesMax, smallest: 16, blank: Entry()) { entry, coder in
            coder.bytes(&entry.app, limit: Key.bytesMax)
            coder.bytes(&entry.user, limit: DeviceName.bytesMax)
            coder.bytes(&entry.device, limit: DeviceName.bytesMax)
            coder.time(&entry.listedAt)
            coder.field(&entry.positions)
        }
    }
}
