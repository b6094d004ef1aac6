/// What waits for an app's budget under a ticket that belongs to no key. The raw value is the ticket's low half, where
/// a key has its slot.
enum ChunkKind: UInt32 {
    case starts = 0xffff_ffff
    case fallbacks = 0xffff_fff0

    init?(ticket: UInt64) { self.init(rawValue: UInt32(truncatingIfNeeded: ticket)) }

    func ticket(serial: UInt64) -> UInt64 { serial << 32 | UInt64(rawValue) }
}
