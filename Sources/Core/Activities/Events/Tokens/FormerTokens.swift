import CarillonKeys
import CarillonPrimitives
import CarillonRows

/// The marks (`TokenRow.mark`) of the update tokens that devices have recently lost, by activity and device.
///
/// It bridges the time until a device registers its next token, whose row then stores them. It holds only hashes, and
/// forgets the devices that have waited longest.
struct FormerTokens {
    /// How many devices are remembered at least. At most twice as many are.
    static let devicesMin: Int = 16_384

    private var recent: [UInt64: [UInt32]] = [:]
    private var older: [UInt64: [UInt32]] = [:]

    /// The marks of the device's former tokens in any instance of the activity, oldest first.
    subscript(owner: TokenOwner) -> [UInt32] { recent.isEmpty ? [] : marks(Self.hash(owner)) }

    mutating func add(_ added: [UInt32], of owner: TokenOwner) {
        let device: UInt64 = Self.hash(owner)
        let all: [UInt32] = marks(device).filter { !added.contains($0) } + added
        if recent.count == Self.devicesMin, recent[device] == nil {
            older = recent
            recent = [:]
        }
        recent[device] = Array(all.suffix(TokenRow.formerTokensMax + 1))
    }

    private func marks(_ device: UInt64) -> [UInt32] { recent[device] ?? older[device] ?? [] }

    private static func hash(_ owner: TokenOwner) -> UInt64 {
        [owner.keyState.rowKey, owner.user, owner.device].reduce(FNV1a.offsetBasis) { hash, part in
            FNV1a.hash(part, from: hash &+ UInt64(part.count))
        }
    }
}
