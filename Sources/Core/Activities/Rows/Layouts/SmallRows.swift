package import CarillonActivityTypes
package import CarillonPrimitives
import Wire

/// Encodes and decodes a key's intent row (which alerts may have been sent) and its settlement row (its events'
/// outcomes). They are separate from the record's row, so that changing them does not rewrite a payload.
package enum SmallRows {
    /// The layout version of both the intent row and the settlement row.
    static let layoutVersion: UInt8 = 1

    package typealias Settled = (sequence: UInt64, outcome: EventOutcome)

    /// Encodes an intent row, which says that the events up to `originalSequence` may have been handed to APNs.
    package static func encodeIntent(originalSequence: UInt64) -> [UInt8] {
        var originalSequence = originalSequence
        return Coder.encode { codeIntent(&originalSequence, &$0) }
    }

    /// Decodes an intent row to the `originalSequence` of the last event that may have been sent; nil if it is
    /// malformed.
    package static func decodeIntent(_ bytes: [UInt8]) -> UInt64? {
        var originalSequence: UInt64 = 0
        return Coder.decode(bytes) { codeIntent(&originalSequence, &$0) } ? originalSequence : nil
    }

    /// Encodes a row of the kind `channelOrigin`, which like an intent row is one number.
    package static func encodeOrigin(_ time: WallTime) -> [UInt8] {
        encodeIntent(originalSequence: UInt64(time.milliseconds))
    }

    package static func decodeOrigin(_ bytes: [UInt8]) -> Int64? { decodeIntent(bytes).flatMap(Int64.init(exactly:)) }

    private static func codeIntent(_ originalSequence: inout UInt64, _ coder: inout Coder) {
        coder.version(layoutVersion)
        coder.field(&originalSequence)
    }

    /// Encodes a settlement row: the sequence and outcome of each settled event in `recent`. Outcomes that the row of
    /// `record` already has are left out. Those with a sequence above the record's are always kept, because no other
    /// row shows that the sequence was used.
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

    /// Decodes a settlement row to the sequence and outcome of each event; nil if it is malformed.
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
