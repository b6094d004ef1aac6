import CoreTypes
import Delivery
import Wire

/// The stored forms of device tokens, starts, and the start times for the hourly limit.
enum DeviceRows {
    /// Version of the layout of starts.
    static let layoutVersion: UInt8 = 1
    /// Version of the token layout.
    static let tokenLayoutVersion: UInt8 = 2
    /// Version of the layout of start times.
    static let timesLayoutVersion: UInt8 = 2
    /// Most times of starts kept for a device.
    static let timesMax = 255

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
    static func app(tokenKey key: [UInt8]) -> String? {
        var read = TokenKey()
        return Coder.decode(key) { read.code(&$0) } ? read.device.app : nil
    }

    static func decodeToken(
        key: [UInt8], value: [UInt8], apps: [String: UInt16]
    ) -> (name: DeviceName, token: DeviceToken)? {
        guard let (name, kind, type) = decodeTokenKey(key, apps: apps) else { return nil }
        var token = DeviceToken(
            destination: Destination(kind: kind, app: name.app, address: []), attributesType: type,
            registeredAtMilliseconds: 0)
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

    /// The fields that follow the address.
    static func codeState(_ token: inout DeviceToken, _ coder: inout Coder) {
        coder.time(&token.registeredAtMilliseconds)
        coder.fault(&token.fault, environment: &token.destination.environment)
        coder.field(&token.registrant)
    }

    // MARK: Starts

    static func startKey(_ activity: [UInt8], _ name: DeviceName) -> [UInt8] {
        var key = StartKey(activity: activity, name: name)
        return Coder.encode { key.code(&$0) }
    }

    static func startValue(_ start: DeviceStart) -> [UInt8] {
        var start = start
        return Coder.encode { code(&start, &$0) }
    }

    /// The activity's `Key.nameBytes` and the start; its app is filled in by the caller.
    static func decodeStart(key: [UInt8], value: [UInt8]) -> (activity: [UInt8], start: DeviceStart)? {
        var read = StartKey()
        guard Coder.decode(key, { read.code(&$0) }) else { return nil }
        var start = DeviceStart(name: read.name, instance: 0, state: .sending, sinceMilliseconds: 0)
        return Coder.decode(value) { code(&start, &$0) } ? (read.activity, start) : nil
    }

    private static func code(_ start: inout DeviceStart, _ coder: inout Coder) {
        coder.version(layoutVersion)
        coder.field(&start.instance)
        coder.choice(&start.state)
        coder.time(&start.sinceMilliseconds)
        var reason = Array(start.reason.utf8.prefix(RecentEvents.reasonBytesMax))
        coder.bytes(&reason, limit: RecentEvents.reasonBytesMax)
        if coder.isReading { start.reason = String(decoding: reason, as: UTF8.self) }
        if coder.isReading, coder.remaining > 0 { start.card = Card() }
        start.card?.code(&coder)
    }

    // MARK: Times

    static func timesKey(_ name: DeviceName, app: String) -> [UInt8] {
        var key = DeviceKey(app: app, name: name)
        return Coder.encode { key.code(&$0) }
    }

    static func timesValue(_ times: [StartTime]) -> [UInt8] {
        var newest = Array(times.suffix(timesMax))
        return Coder.encode { code(&newest, shard: 0, &$0) }
    }

    /// The times of a device's starts of activities in a shard.
    static func decodeTimes(
        _ shard: UInt16, key: [UInt8], value: [UInt8], apps: [String: UInt16]
    ) -> (name: DeviceName, times: [StartTime])? {
        var read = DeviceKey()
        guard Coder.decode(key, { read.code(&$0) }), let name = read.resolved(in: apps) else { return nil }
        var times: [StartTime] = []
        return Coder.decode(value) { code(&times, shard: shard, &$0) } ? (name, times) : nil
    }

    /// The shard is not stored; times that are read get `shard`.
    private static func code(_ times: inout [StartTime], shard: UInt16, _ coder: inout Coder) {
        coder.version(timesLayoutVersion)
        let blank = StartTime(shard: shard, milliseconds: 0, producer: 0)
        coder.list(&times, limit: timesMax, smallest: 12, prefix: .oneByte, blank: blank) { time, coder in
            coder.time(&time.milliseconds)
            coder.field(&time.producer)
        }
    }

    // MARK: Keys

    /// A device with the name of its app, because the index of an app depends on the configuration.
    private struct DeviceKey {
        var app = ""
        var name = DeviceName(app: 0, user: [], device: [])

        mutating func code(_ coder: inout Coder) {
            coder.lenientText(&app, limit: Key.appBytesMax)
            coder.bytes(&name.user, limit: DeviceName.bytesMax)
            coder.bytes(&name.device, limit: DeviceName.bytesMax)
        }

        /// Nil if the app is no longer configured.
        func resolved(in apps: [String: UInt16]) -> DeviceName? {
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

    private struct StartKey {
        var activity: [UInt8] = []
        var name = DeviceName(app: 0, user: [], device: [])

        mutating func code(_ coder: inout Coder) {
            coder.bytes(&activity, limit: 400)
            coder.bytes(&name.user, limit: DeviceName.bytesMax)
            coder.bytes(&name.device, limit: DeviceName.bytesMax)
        }
    }
}
