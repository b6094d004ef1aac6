package import CarillonActivityTypes
package import CarillonPrimitives
import Wire

/// Why and when APNs refused an update token. It is stored in a row of its own, under the same key as the token's row.
package struct RejectionRecord: Hashable, Sendable {
    /// The row's first byte. It distinguishes the row from others of the kind `StoredKind.behind`, such as the single
    /// byte 1 that marks a token which lacks the current state.
    static let layoutVersion: UInt8 = 2

    package var fault: TokenFault
    /// The app's value in `OwnerSettings.appChecksums` when APNs refused the token. For an FCM token, a checksum of the
    /// Firebase project.
    package var appChecksum: UInt32
    /// The time of the last refusal, or of the first for a dead token.
    package var sinceMilliseconds: WallTime
    /// How many retries have failed.
    package var tries: UInt8 = 0
    /// Whether APNs had accepted a push for the token before.
    package var wasServed = false

    package init(fault: TokenFault, appChecksum: UInt32, sinceMilliseconds: WallTime) {
        self.fault = fault
        self.appChecksum = appChecksum
        self.sinceMilliseconds = sinceMilliseconds
    }

    package var bytes: [UInt8] {
        var copy = self
        return Coder.encode { copy.code(&$0) }
    }

    /// Decodes the stored form; nil if the bytes are invalid.
    package init?(bytes: [UInt8]) {
        self.init(fault: .dead, appChecksum: 0, sinceMilliseconds: .zero)
        guard Coder.decode(bytes, { code(&$0) }) else { return nil }
    }

    private mutating func code(_ coder: inout Coder) {
        coder.version(Self.layoutVersion)
        coder.choice(&fault)
        coder.field(&appChecksum)
        coder.time(&sinceMilliseconds)
        coder.field(&tries)
        coder.field(&wasServed)
    }
}
