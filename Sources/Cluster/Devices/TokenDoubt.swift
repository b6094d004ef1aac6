import Delivery

/// The details of a token's refusal. They are stored in a separate row, so that an older version that cannot read them
/// still keeps the token in quarantine.
struct TokenDoubt: Hashable, Sendable {
    /// First byte of the stored form. The row shares the kind `behind`, where the single byte 1 marks a token that is
    /// behind.
    private static let layoutVersion: UInt8 = 2

    var fault: TokenFault
    /// The app's value in `CoreSettings.appChecksums` when APNs refused the token.
    var ground: UInt32
    /// The time of the last refusal, or of the first for a dead token, in milliseconds since 1970.
    var sinceMilliseconds: Int64
    /// How many retries have failed.
    var tries: UInt8 = 0
    /// Whether APNs had accepted a push for the token before.
    var wasServed = false

    init(fault: TokenFault, ground: UInt32, sinceMilliseconds: Int64) {
        self.fault = fault
        self.ground = ground
        self.sinceMilliseconds = sinceMilliseconds
    }

    var bytes: [UInt8] {
        var row = RowWriter(capacity: 16)
        row.byte(Self.layoutVersion)
        row.byte(fault.rawValue)
        row.word(ground)
        row.signed(sinceMilliseconds)
        row.byte(tries)
        row.flag(wasServed)
        return row.bytes
    }

    /// Decodes the stored form; nil if the bytes are invalid.
    init?(bytes: [UInt8]) {
        var row = RowReader(bytes)
        guard row.byte() == Self.layoutVersion, let fault = row.byte().flatMap(TokenFault.init(rawValue:)),
            let ground = row.word(), let since = row.time(), let tries = row.byte(), let wasServed = row.flag(),
            row.isAtEnd
        else { return nil }
        self.init(fault: fault, ground: ground, sinceMilliseconds: since)
        self.tries = tries
        self.wasServed = wasServed
    }
}
