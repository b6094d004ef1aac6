/// The positions of the timestamp and the alert in a producer's payload.
///
/// The layout is computed once and stored with the event, so that a payload can be sent without being parsed again.
/// Rendering changes only these two ranges, and all other bytes are sent as the producer wrote them. A layout is valid
/// only for the payload from which it was computed, although fields may be appended to the end of `aps`.
public struct PayloadLayout: Hashable, Sendable {
    /// The offset of the bytes that the timestamp replaces, or of the insertion point if the payload has no timestamp.
    public var stampOffset: UInt16
    /// The length of the producer's timestamp value, which rendering replaces. 0 if the payload has no timestamp.
    public var stampLength: UInt16
    /// Whether the digits need `"timestamp":` before them, and a comma after them when `aps` has other members.
    public var stampInsertion: Insertion
    /// The offset of `aps.alert` with one adjoining comma, which a resend omits so that it does not alert again. Offset
    /// and length are zero if there is no alert.
    public var alertOffset: UInt16
    /// Length of the alert member with its comma.
    public var alertLength: UInt16

    /// How the timestamp is inserted.
    public enum Insertion: UInt8, Sendable {
        /// The digits replace the producer's own timestamp.
        case replace = 0
        /// The payload's `aps` is empty, and `"timestamp":N` is inserted into it.
        case alone = 1
        /// The payload has no timestamp, and `"timestamp":N,` is inserted before the first field of `aps`.
        case beforeMembers = 2
    }

    /// Makes a layout from its parts.
    public init(
        stampOffset: UInt16, stampLength: UInt16, stampInsertion: Insertion, alertOffset: UInt16 = 0,
        alertLength: UInt16 = 0
    ) {
        self.stampOffset = stampOffset
        self.stampLength = stampLength
        self.stampInsertion = stampInsertion
        self.alertOffset = alertOffset
        self.alertLength = alertLength
    }

    /// Whether the timestamp and alert ranges lie within a payload of this size. Check this for layouts from disk or
    /// from another node.
    public func fits(payloadBytes: Int) -> Bool {
        Int(stampOffset) + Int(stampLength) <= payloadBytes && Int(alertOffset) + Int(alertLength) <= payloadBytes
    }

    /// Whether the payload has an alert.
    public var hasAlert: Bool { alertLength > 0 }
}
