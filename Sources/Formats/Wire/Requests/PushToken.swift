/// A push token of 2 to 512 hexadecimal digits. Apple says that the length may change, so nothing depends on it.
///
/// Anyone with a token and the app's key can push to the phone, so descriptions never show the whole token.
public struct PushToken: Hashable, Sendable, CustomStringConvertible, CustomDebugStringConvertible {
    /// The digits in lower case, as ASCII.
    public let digits: [UInt8]

    /// Takes digits of either case; nil when there is another character, an odd number, none, or too many.
    public init?(_ text: some Sequence<UInt8>) {
        var digits: [UInt8] = []
        for byte in text {
            switch byte {
            case UInt8(ascii: "0")...UInt8(ascii: "9"), UInt8(ascii: "a")...UInt8(ascii: "f"): digits.append(byte)
            case UInt8(ascii: "A")...UInt8(ascii: "F"): digits.append(byte | 0x20)
            default: return nil
            }
            guard digits.count <= ProducerProtocol.tokenDigitsMax else { return nil }
        }
        guard !digits.isEmpty, digits.count % 2 == 0 else { return nil }
        self.digits = digits
    }

    /// Parses hexadecimal text; nil if it is not a valid token.
    public init?(_ text: String) { self.init(text.utf8) }

    /// The token abbreviated for logs, such as `a1b2…9f`, which cannot be used to push to the device.
    public var description: String {
        guard digits.count > 16 else { return "…" }
        return String(decoding: digits.prefix(4), as: UTF8.self) + "…"
            + String(decoding: digits.suffix(2), as: UTF8.self)
    }

    /// The same as `description`, because debugger output is pasted into tickets too.
    public var debugDescription: String { description }
}
