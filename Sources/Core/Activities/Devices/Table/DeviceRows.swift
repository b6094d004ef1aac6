package import CarillonActivityTypes
import CarillonCoreTypes
import CarillonDelivery
import CarillonPrimitives
import CarillonRows
package import Wire

/// The stored form of device tokens.
package enum DeviceRows {
    /// Version of the token layout.
    static let tokenLayoutVersion: UInt8 = StoredKind.deviceToken.newestLayout

    // MARK: Tokens

    static func tokenKey(
        _ name: DeviceName, app: String, _ kind: Destination.Kind, _ attributesType: [UInt8]
    ) -> [UInt8] {
        var key = TokenKey(device: DeviceKey(app: app, name: name), kind: kind, attributesType: attributesType)
        return Coder.encode { key.code(&$0) }
    }

    static func tokenValue(_ token: DeviceToken) -> [UInt8] {
        var token = token
        return Coder.encode { code(&token, &$0) }
    }

    static func tokenRow(_ token: DeviceToken, of name: DeviceName, app: String) -> RowContent {
        let key = tokenKey(name, app: app, token.destination.kind, token.attributesType)
        return RowContent(kind: StoredKind.deviceToken.rawValue, key: key, value: tokenValue(token))
    }

    static func decodeTokenKey(
        _ key: [UInt8], apps: [String: UInt16]
    ) -> (name: DeviceName, kind: Destination.Kind, attributesType: [UInt8])? {
        var read = TokenKey()
        guard Coder.decode(key, { read.code(&$0) }), let name = read.device.resolved(in: apps) else { return nil }
        return (name, read.kind, read.attributesType)
    }

    /// The app that a token's key names, whether it is configured or not; nil if the key is invalid.
    package static func app(tokenKey key: [UInt8]) -> String? {
        var read = TokenKey()
        return Coder.decode(key) { read.code(&$0) } ? read.device.app : nil
    }

    static func decodeToken(
        key: [UInt8], value: [UInt8], apps: [String: UInt16]
    ) -> (name: DeviceName, token: DeviceToken)? {
        guard let (name, kind, type) = decodeTokenKey(key, apps: apps) else { return nil }
        var token = DeviceToken(
            destination: Destination(kind: kind, app: name.app, address: []), attributesType: type,
            registeredAtMilliseconds: .zero)
        return Coder.decode(value) { code(&token, &$0) } ? (name, token) : nil
    }

    private static func code(_ token: inout DeviceToken, _ coder: inout Coder) {
        coder.version(tokenLayoutVersion)
        var address = token.destination.address
        coder.bytes(&address, limit: TokenRow.addressBytesMax)
        token.destination = Destination(kind: token.destination.kind, app: token.destination.app, address: address)
            .with(token.destination.environment)
        codeState(&token, &coder)
    }

    /// Encodes or decodes the fields that follow the token itself in its row: registration time, fault, environment and
    /// registrant.
    static func codeState(_ token: inout DeviceToken, _ coder: inout Coder) {
        coder.time(&token.registeredAtMilliseconds)
        coder.fault(&token.fault, environment: &token.destination.environment)
        coder.field(&token.registrant)
    }

    // MARK: Keys

    /// A device as row keys identify it. It has the app's name instead of its index, which depends on the
    /// configuration.
    package struct DeviceKey {
        var app = ""
        var name = DeviceName(app: 0, user: [], device: [])

        package init(app: String = "", name: DeviceName = DeviceName(app: 0, user: [], device: [])) {
            self.app = app
            self.name = name
        }

        package mutating func code(_ coder: inout Coder) {
            coder.lenientText(&app, limit: Key.appBytesMax)
            coder.bytes(&name.user, limit: DeviceName.bytesMax)
            coder.bytes(&name.device, limit: DeviceName.bytesMax)
        }

        /// The device's name with its app's index from `apps`; nil if the app is no longer configured.
        package func resolved(in apps: [String: UInt16]) -> DeviceName? {
            apps[app].map { DeviceName(app: $0, user: name.user, device: name.device) }
        }
    }

    private struct TokenKey {
        var device = DeviceKey()
        var kind = Destination.Kind.startToken
        var attributesType: [UInt8] = []

        mutating func code(_ coder: inout Coder) {
            device.code(&coder)
            coder.choice(&kind)
            coder.require(kind == .startToken || kind == .ordinaryToken)
            coder.bytes(&attributesType, limit: DeviceName.bytesMax)
        }
    }
}
