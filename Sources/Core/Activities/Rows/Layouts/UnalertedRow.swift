package import CarillonActivityTypes
import Wire

/// Records that an alert has certainly not reached a token, although the key's intent row says that it may have.
///
/// The row has the kind `behind`. A release that does not know this layout reads it as the plain "behind" mark: it
/// sends the state without the alert and then deletes the row. Such a release never sends the alert of an event with an
/// intent, so the row stays true.
package struct UnalertedRow: Hashable, Sendable {
    /// First byte of the stored form. The plain mark has 1, and a `RejectionRecord` 2.
    static let layoutVersion: UInt8 = 3

    private var originalSequence: UInt64 = 0
    /// A forgotten key numbers its events anew, so `originalSequence` alone could be that of another event.
    private var acceptedAtMilliseconds: Int64 = 0
    /// Whether APNs had accepted a push for the token before.
    package private(set) var wasServed = false
    /// The writer's epoch if the alert is in the protected slot, and 0 if it is the newest record.
    private var epoch: UInt64 = 0

    package init(_ record: EventRecord, wasServed: Bool, protectedIn epoch: UInt64 = 0) {
        self.epoch = epoch
        (originalSequence, acceptedAtMilliseconds) = (record.originalSequence, record.acceptedAtMilliseconds)
        self.wasServed = wasServed
    }

    package func isAbout(_ record: EventRecord) -> Bool {
        originalSequence == record.originalSequence && acceptedAtMilliseconds == record.acceptedAtMilliseconds
    }

    /// Whether the token has certainly been sent no newer state either. Only the very next owner can know that: one in
    /// between may have sent the newest record and crashed before it had changed any row.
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
