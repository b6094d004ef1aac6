import CarillonPrimitives

/// Limits the repeats at priority 10 to phones that may have frequent updates off, so that their small budget has room
/// for alerts.
struct RepeatAllowance {
    /// Whose allowance a repeat uses.
    enum Payer: Hashable {
        /// One phone, for all its cards, by the hash of its name.
        case device(Int)
        /// Phones that cannot be told apart or spared singly: a key's channels and its tokens without a device.
        case key(UInt64)

        /// A key's allowance is the smaller, because one phone may show the cards of several.
        fileprivate var limit: (burst: Int64, refillMilliseconds: Int64) {
            switch self {
            case .device: (4, 600_000)
            case .key: (3, 1_200_000)
            }
        }
    }

    /// Every allowance is full again this long after its last use.
    private static let generationMilliseconds: Int64 = 3_600_000

    /// When each payer's allowance is full again. Two generations let old entries go without a sweep.
    private var fullAt = LargeMap<Payer, BootTime>()
    private var formerFullAt = LargeMap<Payer, BootTime>()
    private var generationEnd: BootTime = .distantPast

    /// Takes `cost` repeats from the allowance. Returns false, and takes none, unless `reserve` of them would be left.
    mutating func charge(_ payer: Payer, cost: Int64 = 1, reserve: Int64 = 0, now: BootTime) -> Bool {
        if now >= generationEnd {
            formerFullAt = fullAt
            fullAt = LargeMap()
            generationEnd = now + Self.generationMilliseconds
        }
        let (burst, refill): (Int64, Int64) = payer.limit
        let next: BootTime = max(fullAt[payer] ?? formerFullAt[payer] ?? now, now) + cost * refill
        guard next - now <= (burst - reserve) * refill else { return false }
        fullAt.updateValue(next, forKey: payer)
        return true
    }
}
