import Wire

/// The stored forms of an alert's intent and of outcomes: small rows beside the record, so that neither rewrites a
/// payload.
enum SmallRows {
    /// Version of both layouts.
    static let layoutVersion: UInt8 = 1

    typealias Settled = (sequence: UInt64, outcome: EventOutcome)

    /// An intent: alerts of events up to `born` may have been handed to APNs.
    static func encodeIntent(born: UInt64) -> [UInt8] {
        var born = born
        return Coder.encode { codeIntent(&born, &$0) }
    }

    /// Decodes an intent; nil if the bytes are invalid.
    static func decodeIntent(_ bytes: [UInt8]) -> UInt64? {
        var born: UInt64 = 0
        return Coder.decode(bytes) { codeIntent(&born, &$0) } ? born : nil
    }

    private static func codeIntent(_ born: inout UInt64, _ coder: inout Coder) {
        coder.version(layoutVersion)
        coder.field(&born)
    }

    /// The final outcomes among the recent events, by sequence. This runs for every delivered event, so it writes them
    /// from their compact form and has a reader of its own.
    static func encodeSettlement(_ recent: RecentEvents) -> [UInt8] {
        Coder.encode { coder in
            coder.write(layoutVersion)
            coder.writeCount(recent.items.count(where: \.isFinal), .oneByte)
            for item in recent.items where item.isFinal {
                coder.write(item.sequence)
                coder.write(item.code)
                if let reason = recent.reason(of: item) { coder.writeBytes(reason) } else { coder.write(0 as UInt16) }
            }
        }
    }

    /// Decodes outcomes; nil if the bytes are invalid.
    static func decodeSettlement(_ bytes: [UInt8]) -> [Settled]? {
        var settled: [Settled] = []
        let isValid = Coder.decode(bytes) { coder in
            coder.version(layoutVersion)
            for _ in 0..<coder.readCount(.oneByte, limit: RecentEvents.countMax, smallest: 11) {
                let (sequence, code): (UInt64, UInt8) = (coder.read(), coder.read())
                let reason = coder.readBytes(limit: RecentEvents.reasonBytesMax)
                guard let outcome = EventOutcome(code: code, reason: reason) else { return coder.refuse() }
                settled.append((sequence, outcome))
            }
        }
        return isValid ? settled : nil
    }
}
