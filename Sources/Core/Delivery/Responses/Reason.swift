/// Why APNs refused a request, in Apple's words. This is not an enum, because Apple adds reasons: an unknown one is
/// kept as it came, so that it can be shown and counted (Docs/APNs.md 3.4).
public struct Reason: Hashable, Sendable, CustomStringConvertible {
    /// Longest reason that is kept; a longer one is cut. Apple's longest has 26 characters.
    public static let lengthMax = 64

    /// The reason: printable ASCII, at most `lengthMax` characters.
    public let text: String

    /// Reads a reason as it came from the peer. Alternative spellings of one reason become the same value, and
    /// characters other than printable ASCII become `?`.
    public init(_ text: String) {
        self.text = Self.alias(of: Self.cleaned(text))
    }

    /// The reason's text.
    public var description: String { text }

    /// Whether the App ID lacks the Broadcast capability. APNs sends `BroadcastFeatureNotEnabled` for that, although
    /// Apple documents `FeatureNotEnabled`.
    public var isBroadcastDisabled: Bool { text == "BroadcastFeatureNotEnabled" || text == "FeatureNotEnabled" }

    private static func cleaned(_ text: String) -> String {
        var scalars = String.UnicodeScalarView()
        for scalar in text.unicodeScalars.prefix(lengthMax) {
            scalars.append(scalar.value >= 0x20 && scalar.value < 0x7F ? scalar : "?")
        }
        return String(scalars)
    }

    private static func alias(of text: String) -> String {
        switch text {
        case "Service Unavailable": "ServiceUnavailable"
        case "BadEnvironmentKeyInToken": "BadEnvironmentKeyIdInToken"
        default: text
        }
    }
}
