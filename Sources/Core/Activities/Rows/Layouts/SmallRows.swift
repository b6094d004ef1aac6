package import CarillonActivityTypes
import Wire

/// The stored forms of an alert's intent and of outcomes. They are small rows separate from the record, so that
/// changing them does not rewrite a payload.
package enum SmallRows {
    /// Version of both layouts.
    static let layoutVersion: UInt8 = 1

    package typealias Settled = (sequence: UInt64, outcome: EventOutcome)

    /// An intent: alerts of events up to `originalSequence` may have been handed to APNs.
    package static func encodeIntent(originalSequence: UInt64) -> [UInt8] {
        var originalSequence = originalSequence
        return Coder.encode { codeIntent(&originalSequence, &$0) }
    }

    /// Decodes an intent; nil if the bytes are invalid.
    package static func decodeIntent(_ bytes: [UInt8]) -> UInt64? {
        var originalSequence: UInt64 = 0
        return Coder.decode(bytes) { codeIntent(&originalSequence, &$0) } ? originalSequence : nil
    }

    private static func codeIntent(_ originalSequence: inout UInt64, _ coder: inout Coder) {
        coder.version(layoutVersion)
        coder.field(&originalSequence)
    }

    /// Encodes the final outcomes among the recent events, by sequence. Those that the row of `record` already has are
    /// left out, unless their sequence is above the record's, of which nothing else is stored.
    package static func encodeSettlement(_ recent: RecentEvents, beyond record: EventRecord? = nil) -> [UInt8] {
        let items = recent.outcomes(
            missingFrom: record?.recent ?? RecentEvents(), orAbove: record?.version.sequence ?? 0)
        return Coder.encode { coder in
            _ = codeHead(count: items.count, &coder)
            for item in items {
                var stored = StoredOutcome(sequence: item.sequence, kind: item.code, reason: recent.reason(of: item))
                stored.code(&coder)
            }
        }
    }

    /// Decodes outcomes; nil if the bytes are invalid.
    package static func decodeSettlement(_ bytes: [UInt8]) -> [Settled]? {
        var settled: [Settled] = []
        let isValid = Coder.decode(bytes) { coder in
            for _ in 0..<codeHead(count: 0, &coder) {
                var stored = StoredOutcome()
                stored.code(&coder)
                guard let outcome = EventOutcome(code: stored.kind, reason: stored.reason ?? []) else {
                    return coder.refuse()
                }
                settled.append((stored.sequence, outcome))
            }
        }
        return isValid ? settled : nil
    }

    private static func codeHead(count: Int, _ coder: inout Coder) -> Int {
        coder.version(layoutVersion)
        return coder.coded(count: count, limit: RecentEvents.storedMax, smallest: 11, prefix: .oneByte)
    }

    private struct StoredOutcome {
        var sequence: UInt64 = 0
        var kind: UInt8 = 0
        var reason: [UInt8]?

        @inline(__always) mutating func code(_ coder: inout Coder) {
            coder.field(&sequence)
            coder.field(&kind)
            coder.bytes(orNil: &reason, limit: RecentEvents.reasonBytesMax)
        }
    }
}
