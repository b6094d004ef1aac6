/// Whether an `Admission` handle that belongs to no key is for a chunk of starts or of fallback notifications. The raw
/// value is the handle's low 32 bits, where a key's handle has its slot.
enum ChunkKind: UInt32 {
    case starts = 0xffff_ffff
    case fallbacks = 0xffff_fff0

    init?(keyHandle: UInt64) { self.init(rawValue: UInt32(truncatingIfNeeded: keyHandle)) }

    func keyHandle(serial: UInt64) -> UInt64 { serial << 32 | UInt64(rawValue) }
}
