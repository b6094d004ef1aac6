/// An Android device's FCM registration token or Firebase installation ID. Descriptions never show it whole.
public struct FCMToken: Hashable, Sendable, CustomStringConvertible, CustomDebugStringConvertible {
    package static let sizes: ClosedRange<Int> = 16...480
    package static let rule: String = "must have 16 to 480 letters, digits and characters of `_-:.`"
    package static let apnsRule: String = "is hexadecimal like an APNs token, not an FCM token"
    /// The first byte of an FCM token's stored form (`address`). It distinguishes that from a hexadecimal APNs token.
    private static let marker = UInt8(ascii: "@")

    package let bytes: [UInt8]

    /// Nil unless the text has 16 to 480 letters, digits and characters of `_-:.`.
    public init?(_ text: String) { self.init(bytes: Array(text.utf8)) }

    package init?(bytes: [UInt8]) {
        guard Self.sizes.contains(bytes.count), bytes.allSatisfy(Self.isAllowed) else { return nil }
        self.bytes = bytes
    }

    /// Extracts the token from a stored address, `@TOKEN` or `@TOKEN/CARD`. Nil if it is not a valid FCM address.
    package init?(address: [UInt8]) {
        guard address.first == Self.marker else { return nil }
        self.init(bytes: Array(address.dropFirst().prefix { $0 != UInt8(ascii: "/") }))
    }

    package var address: [UInt8] { [Self.marker] + bytes }

    /// Whether the value is 64 or more hex digits, like an APNs token sent in the wrong field. Registration refuses
    /// that, but `FCMToken` allows it because release 0.4 may have stored such values.
    package var resemblesAPNsToken: Bool { bytes.count >= 64 && PushToken(bytes) != nil }

    /// The token abbreviated for logs, such as `dQw4…9f`, which cannot be used to send to the device.
    public var description: String {
        String(decoding: bytes.prefix(4), as: UTF8.self) + "…" + String(decoding: bytes.suffix(2), as: UTF8.self)
    }

    /// The same as `description`.
    public var debugDescription: String { description }

    private static func isAllowed(_ byte: UInt8) -> Bool {
        (byte | 0x20) &- 0x61 < 26 || byte &- 0x30 <= 10 || byte == 0x2D || byte == 0x2E || byte == 0x5F
    }
}

extension PushToken {
    /// Abbreviates the stored address of a token of either platform.
    package static func abbreviation(ofAddress address: [UInt8]) -> String {
        FCMToken(address: address)?.description ?? PushToken(address)?.description ?? "…"
    }
}
