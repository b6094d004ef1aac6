import CarillonActivityTypes
import CarillonCoreTypes
import CarillonDelivery
import CarillonPrimitives
import CarillonRows
import Wire

/// Reads a device's name from a row of the device registry, without copying. Every such row begins with app, user and
/// device, each after a two-byte length. The row must have passed `isValid`.
struct RegistryKey {
    let bytes: [UInt8]
    let user: Range<Int>
    let device: Range<Int>

    init(_ bytes: [UInt8]) {
        self.bytes = bytes
        user = bytes.field(at: bytes.field(at: 0).upperBound)
        device = bytes.field(at: user.upperBound)
    }

    var appName: String { String(decoding: bytes[bytes.field(at: 0)], as: UTF8.self) }

    func name(app: UInt16) -> DeviceName {
        DeviceName(app: app, user: Array(bytes[user]), device: Array(bytes[device]))
    }

    static func isValid(_ row: RowContent) -> Bool {
        Coder.decode(part: row.bytes[..<row.keyCount]) { coder in
            coder.skipBytes(limit: Key.appBytesMax)
            coder.skipBytes(limit: DeviceName.bytesMax)
            coder.skipBytes(limit: DeviceName.bytesMax)
            guard row.kind == StoredKind.deviceToken.rawValue else { return }
            let kind = Destination.Kind(rawValue: coder.read())
            coder.require(kind == .startToken || kind == .ordinaryToken)
            coder.skipBytes(limit: DeviceName.bytesMax)
        }
    }

    /// Builds a row of the device registry whose key is just the app, user and device. `value` encodes the rest.
    static func row(_ kind: StoredKind, _ name: DeviceName, app: String, value: (inout Coder) -> Void) -> RowContent {
        var name = name
        var app = app
        var keyCount = 0
        let bytes = Coder.encode { coder in
            coder.text(&app, limit: Key.appBytesMax)
            coder.bytes(&name.user, limit: DeviceName.bytesMax)
            coder.bytes(&name.device, limit: DeviceName.bytesMax)
            keyCount = coder.offset
            value(&coder)
        }
        return RowContent(kind: kind.rawValue, bytes: bytes, keyCount: keyCount)
    }
}

/// Reads a device token's row (`DeviceRows.tokenRow`) in place.
struct DeviceTokenRow {
    let bytes: [UInt8]
    private let type: Range<Int>

    init(_ bytes: [UInt8]) {
        self.bytes = bytes
        type = bytes.field(at: RegistryKey(bytes).device.upperBound + 1)
    }

    var content: RowContent {
        RowContent(kind: StoredKind.deviceToken.rawValue, bytes: bytes, keyCount: type.upperBound)
    }
    var kind: Destination.Kind {
        bytes[type.lowerBound - 3] == Destination.Kind.startToken.rawValue ? .startToken : .ordinaryToken
    }
    var attributesType: ArraySlice<UInt8> { bytes[type] }
    private var address: Range<Int> { bytes.field(at: type.upperBound + 1) }

    func destination(app: UInt16) -> Destination { Destination(kind: kind, app: app, address: address, in: bytes) }

    /// Decodes the token. A caller that already has `attributesType` passes it as `type`, which saves an allocation.
    func token(app: UInt16, type: [UInt8]? = nil) -> DeviceToken {
        var token = DeviceToken(
            destination: destination(app: app), attributesType: type ?? Array(attributesType),
            registeredAtMilliseconds: .zero, registrant: 0)
        _ = Coder.decode(part: bytes[address.upperBound...]) { DeviceRows.codeState(&token, &$0) }
        return token
    }

    /// A copy of the row's bytes with the registration time, fault, environment and registrant of `token`.
    func bytes(withStateOf token: DeviceToken) -> [UInt8] {
        var token = token
        return Coder.encode { coder in
            coder.write(0..<address.upperBound, of: bytes)
            DeviceRows.codeState(&token, &coder)
        }
    }

    static func hasValidValue(_ row: RowContent) -> Bool {
        var token = DeviceToken(
            destination: Destination(kind: .startToken, app: 0, address: []), attributesType: [],
            registeredAtMilliseconds: .zero, registrant: 0)
        return Coder.decode(part: row.bytes[row.keyCount...]) { coder in
            coder.version(DeviceRows.tokenLayoutVersion)
            coder.skipBytes(limit: TokenRow.addressBytesMax)
            DeviceRows.codeState(&token, &coder)
        }
    }
}

extension Coder {
    fileprivate mutating func skipBytes(limit: Int) {
        _ = place(of: UnsafeRawBufferPointer(start: nil, count: 0), limit: limit)
    }
}
