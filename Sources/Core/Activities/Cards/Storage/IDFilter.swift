/// A Bloom filter of user and device IDs. It lets a search skip an activity without reading its tables.
///
/// It has one word, because most activities are for one user. For a large audience it fills up, and rules nothing out.
struct IDFilter {
    static let everyone: IDFilter = .init(bits: .max)

    private var bits: UInt64

    init(bits: UInt64 = 0) { self.bits = bits }

    init(of id: [UInt8]) {
        self.init()
        insert(id)
    }

    mutating func insert(_ id: some Collection<UInt8>) {
        guard bits != .max, !id.isEmpty else { return }
        // FNV-1a, and a multiplication that carries the last byte into the bits that are used.
        let sum: UInt64 = id.reduce(0xCBF2_9CE4_8422_2325) { ($0 ^ UInt64($1)) &* 0x100_0000_01B3 }
        let hash: UInt64 = sum &* 0x9E37_79B9_7F4A_7C15
        bits |= 1 << (hash >> 58) | 1 << ((hash >> 52) & 63) | 1 << ((hash >> 46) & 63)
    }

    func union(_ other: IDFilter) -> IDFilter { IDFilter(bits: bits | other.bits) }

    func mayContain(_ other: IDFilter) -> Bool { bits & other.bits == other.bits }
}
