import CarillonPrimitives
import Wire

/// Identifies one card of an Android device.
///
/// A device has one FCM token for all its activities. The address of a subscriber is therefore that token, a slash, and
/// this value in 24 hexadecimal digits. Addresses are stored, so the format must not change.
package struct CardAddress: Hashable, Sendable {
    private static let digitCount: Int = 24
    /// How many bytes follow the FCM token in the address of a subscriber.
    package static var suffixCount: Int { 1 + digitCount }

    /// A hash of the activity, its instance and the start that has the card's attributes.
    package let start: UInt64
    package let generation: UInt16
    /// The lowest generation that is still valid. Cards of lower generations were retired.
    package let floor: UInt16

    package init(start: UInt64, generation: UInt16, floor: UInt16) {
        self.start = start
        self.generation = generation
        self.floor = floor
    }

    /// Parses the card from a subscriber's address; nil if the destination is not an Android card.
    package init?(_ subscriber: Destination) {
        guard let end = Self.tokenEnd(of: subscriber), end < subscriber.addressRange.upperBound else { return nil }
        let value: UInt128 = subscriber.withAddress { address in
            address.suffix(Self.digitCount).reduce(0) { $0 << 4 | UInt128($1 & 0xF + ($1 > 0x39 ? 9 : 0)) }
        }
        self.init(
            start: UInt64(truncatingIfNeeded: value >> 32), generation: UInt16(truncatingIfNeeded: value >> 16),
            floor: UInt16(truncatingIfNeeded: value))
    }

    package func subscriber(of device: Destination) -> Destination {
        let value = UInt128(start) << 32 | UInt128(generation) << 16 | UInt128(floor)
        var address: [UInt8] = []
        address.reserveCapacity(device.addressRange.count + 1 + Self.digitCount)
        device.withAddress { address += $0 }
        address.append(UInt8(ascii: "/"))
        for nibble in (0..<Self.digitCount).reversed() {
            let digit = UInt8(truncatingIfNeeded: value >> (4 * nibble)) & 0xF
            address.append(digit + (digit < 10 ? 0x30 : 0x57))
        }
        return Destination(kind: .token, app: device.app, address: address)
    }

    /// Whether the bytes may end with a card's address, judged only by the slash before the last 24 bytes. It is false
    /// for bytes that end with an APNs token.
    package static func mayEnd(_ bytes: UnsafeRawBufferPointer) -> Bool {
        bytes.count > digitCount && bytes[bytes.count - digitCount - 1] == UInt8(ascii: "/")
    }

    /// The offset in `destination.storage` at which the FCM token ends; nil for an APNs destination.
    fileprivate static func tokenEnd(of destination: Destination) -> Int? {
        guard destination.provider == .fcm else { return nil }
        let addressRange: Range<Int> = destination.addressRange
        return addressRange.upperBound
            - (destination.kind == .token && addressRange.count > digitCount + 1 ? digitCount + 1 : 0)
    }
}

extension Destination {
    /// The device's FCM token as it was registered, without a `CardAddress` suffix; nil for an APNs destination.
    package var deviceToken: Destination? {
        CardAddress.tokenEnd(of: self).map {
            Destination(kind: .startToken, app: app, address: addressRange.lowerBound..<$0, in: storage)
        }
    }

    /// Calls `body` with the bare FCM token, without the leading `@` and the `CardAddress` suffix. For an APNs
    /// destination, `body` gets no bytes.
    package func withFCMToken<Result>(_ body: (UnsafeRawBufferPointer) -> Result) -> Result {
        let token: Range<Int> = CardAddress.tokenEnd(of: self).map { addressRange.lowerBound + 1..<$0 } ?? 0..<0
        return storage.withUnsafeBytes { body(UnsafeRawBufferPointer(rebasing: $0[token])) }
    }
}
