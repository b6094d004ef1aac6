/// A secret held in memory. Printing or dumping it shows only where it came from.
package struct Secret: Hashable, Sendable, CustomStringConvertible, CustomReflectable {
    /// The secret itself. Never log it.
    package let bytes: [UInt8]
    /// Where it came from, for example `environment variable CARILLON_APP_RIDE_KEY`.
    package let description: String

    /// Wraps `text`, which was found at `origin`.
    package init(_ text: String, origin: String) {
        bytes = Array(text.utf8)
        description = origin
    }

    /// Has no children, so that `dump` cannot reach the bytes.
    package var customMirror: Mirror { Mirror(self, children: []) }
}
