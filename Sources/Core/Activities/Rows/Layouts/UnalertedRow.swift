package import CarillonActivityTypes
import CarillonPrimitives
import Wire

/// Records that an alert has certainly not reached a token, although the key's intent row says that it may have.
///
/// The row has the kind `StoredKind.behind`. A release that does not know this layout takes it to mean only that the
/// token lacks the state: it sends the state without the alert, and then deletes the row. Such a release never sends
/// the alert of an event with an intent, so the row stays true.
package struct UnalertedRow: Hashable, Sendable {
    /// The row's first byte. Other rows of the kind `StoredKind.behind` begin with 1 (the token lacks the state) or 2
    /// (a `RejectionRecord`).
    static let layoutVersion: UInt8 = 3

    private var originalSequence: UInt64 = 0
    /// When the alert's event was accepted. It identifies the event together with `originalSequence`, which starts over
    /// if the key is forgotten and used again.
    private var acceptedAtMilliseconds: WallTime = .zero
    /// Whether APNs had accepted a push for the token before.
    package private(set) var wasServed = false
    /// The epoch of the owner that wrote this row; 0 if the alert is the newest record, and stays that.
    private var epoch: UInt64 = 0

    package init(_ record: EventRecord, wasServed: Bool, protectedIn epoch: UInt64 = 0) {
        self.epoch = epoch
        originalSequence = record.originalSequence
        acceptedAtMilliseconds = record.acceptedAtMilliseconds
        self.wasServed = wasServed
    }

    package func isAbout(_ record: EventRecord) -> Bool {
        originalSequence == record.originalSequence && acceptedAtMilliseconds == record.acceptedAtMilliseconds
    }

    /// For an alert in the protected slot: whether an owner that has the shard in epoch `present` can be sure that the
    /// token was not sent a newer state either. Only the very next owner can, because one in between may have sent the
    /// newest record and crashed before it changed any row.
    package func holdsForProtected(in present: UInt64) -> Bool { epoch > 0 && present <= epoch &+ 1 }

    package var bytes: [UInt8] {
        var copy = self
        return Coder.encode { copy.code(&$0) }
    }

    /// Decodes the stored form; nil if the bytes are invalid.
    package init?(bytes: [UInt8]) {
        guard Coder.decode(bytes, { code(&$0) }) else { return nil }
    }

    private mutating func code(_ coder: inout Coder) {
        coder.version(Self.layoutVersion)
        coder.field(&originalSequence)
        coder.time(&acceptedAtMilliseconds)
        coder.field(&wasServed)
        coder.field(&epoch)
    }
}
