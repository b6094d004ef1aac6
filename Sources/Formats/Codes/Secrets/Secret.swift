/// A secret held in memory. Printing or dumping it shows only where it came from.
public struct Secret: Hashable, Sendable, CustomStringConvertible, CustomReflectable {
    /// The secret itself. Never log it.
    public let bytes: [UInt8]
    /// Where it came from, for example `environment variable CARILLON_APP_RIDE_KEY`.
    public let description: String

    /// Wraps `text`, which was found at `origin`.
    public init(_ text: String, origin: String) {
        bytes = Array(text.utf8)
        description = origin
    }

    /// Has no children, so that `dump` cannot reach the bytes.
    public var customMirror: Mirror { Mirror(self, children: []) }
}
