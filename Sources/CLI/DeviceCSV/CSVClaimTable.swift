/// The leading claim for each subject and key, in 60 to 70 bytes for each token of a file.
///
/// A dictionary would keep a claim once for each subject, in slots of which half are empty. Here each is stored once,
/// and hash tables of four-byte positions find it. Nothing grows in one large step, so the import can stop in time when
/// memory runs out.
struct CSVClaimTable {
    /// Why the leading claim may not be the right one.
    struct Doubt: Equatable {
        /// An equally new line that contradicts it.
        var rival: UInt32?
        /// Whether a row with this key has an unreadable date. That may be the newest, so no row can win by its date.
        var isUndated: Bool = false
    }

    /// A share of one subject's keys, in a hash table with linear probing.
    private struct Part {
        /// Positions of claims, counted from 1; zero is an empty slot.
        var slots: [UInt32] = [0, 0, 0, 0]
        var count: Int = 0
        /// Few keys have one.
        var doubts: [Int: Doubt] = [:]
    }

    private static let partsPerSubject: Int = 256
    /// With the array's header, a page is just under 64 KiB, which the allocator need not round up.
    private static let pageCount: Int = 1_364

    private var pages: [[CSVClaim]] = []
    private var parts = [Part](repeating: Part(), count: partsPerSubject * CSVClaim.Subject.allCases.count)

    /// The memory that the table has allocated.
    var byteCount: Int {
        let doubtBytes: Int = MemoryLayout<(Int, Doubt)>.stride
        return pages.count * Self.pageCount * MemoryLayout<CSVClaim>.stride
            + parts.reduce(0) { $0 + 4 * $1.slots.count + doubtBytes * $1.doubts.capacity * 4 / 3 }
    }

    /// The leading claim among those that have the same key as `claim`.
    func leader(_ subject: CSVClaim.Subject, for claim: CSVClaim) -> (claim: CSVClaim, doubt: Doubt)? {
        let key: Int = claim.key(subject)
        let part: Int = Self.part(subject, key)
        let position: UInt32 = parts[part].slots[slot(for: key, subject, in: parts[part].slots)]
        return position == 0 ? nil : (self[position], parts[part].doubts[key] ?? Doubt())
    }

    /// Makes `claim` the undoubted leader of `subjects`.
    mutating func promote(_ claim: CSVClaim, in subjects: [CSVClaim.Subject]) {
        guard !subjects.isEmpty else { return }
        let position: UInt32 = append(claim)
        for subject in subjects {
            let key: Int = claim.key(subject)
            let part: Int = Self.part(subject, key)
            if 4 * parts[part].count >= 3 * parts[part].slots.count { grow(part, subject) }
            let slot: Int = slot(for: key, subject, in: parts[part].slots)
            if parts[part].slots[slot] == 0 { parts[part].count += 1 }
            parts[part].slots[slot] = position
            parts[part].doubts[key] = nil
        }
    }

    /// Records a doubt about the leader among the claims that have the same key as `claim`.
    mutating func setDoubt(_ doubt: Doubt, _ subject: CSVClaim.Subject, for claim: CSVClaim) {
        let key: Int = claim.key(subject)
        parts[Self.part(subject, key)].doubts[key] = doubt == Doubt() ? nil : doubt
    }

    private subscript(position: UInt32) -> CSVClaim {
        let (page, offset): (Int, Int) = Int(position - 1).quotientAndRemainder(dividingBy: Self.pageCount)
        return pages[page][offset]
    }

    private mutating func append(_ claim: CSVClaim) -> UInt32 {
        if pages.last?.count ?? Self.pageCount == Self.pageCount {
            pages.append([])
            pages[pages.count - 1].reserveCapacity(Self.pageCount)
        }
        let page: Int = pages.count - 1
        pages[page].append(claim)
        return UInt32(page * Self.pageCount + pages[page].count)
    }

    /// The key's high bits choose the part, and its low bits the slot.
    private static func part(_ subject: CSVClaim.Subject, _ key: Int) -> Int {
        subject.rawValue * partsPerSubject + (key >> 48) & (partsPerSubject - 1)
    }

    /// The slot that has `key`, or else the empty one where it belongs.
    private func slot(for key: Int, _ subject: CSVClaim.Subject, in slots: [UInt32]) -> Int {
        let mask: Int = slots.count - 1
        var slot: Int = key & mask
        while slots[slot] != 0, self[slots[slot]].key(subject) != key { slot = (slot + 1) & mask }
        return slot
    }

    private mutating func grow(_ part: Int, _ subject: CSVClaim.Subject) {
        var slots = [UInt32](repeating: 0, count: 2 * parts[part].slots.count)
        for position in parts[part].slots where position != 0 {
            let slot: Int = slot(for: self[position].key(subject), subject, in: slots)
            slots[slot] = position
        }
        parts[part].slots = slots
    }
}
