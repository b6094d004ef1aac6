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

    /// The final outcomes among the recent events, by sequence.
    static func encodeSettlement(_ recent: RecentEvents) -> [UInt8] {
        var settled: [Settled] = recent.entries.compactMap { $0.outcome.isFinal ? ($0.sequence, $0.outcome) : nil }
        return Coder.encode { codeSettlement(&settled, &$0) }
    }

    /// Decodes outcomes; nil if the bytes are invalid.
    static func decodeSettlement(_ bytes: [UInt8]) -> [Settled]? {
        var settled: [Settled] = []
        return Coder.decode(bytes) { codeSettlement(&settled, &$0) } ? settled : nil
    }

    private static func codeSettlement(_ settled: inout [Settled], _ coder: inout Coder) {
        coder.version(layoutVersion)
        coder.list(&settled, limit: RecentEvents.countMax, smallest: 11, prefix: .oneByte, blank: (0, .superseded)) {
            entry, coder in
            var code = entry.outcome.code
            var reason = Array(entry.outcome.reason.utf8.prefix(RecentEvents.reasonBytesMax))
            coder.field(&entry.sequence)
            coder.field(&code)
            coder.bytes(&reason, limit: RecentEvents.reasonBytesMax)
            guard coder.isReading else { return }
            if let outcome = EventOutcome(code: code, reason: reason) {
                entry.outcome = outcome
            } else {
                coder.refuse()
            }
        }
    }
}
