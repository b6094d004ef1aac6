import Delivery

/// The stored forms of device tokens, starts, and the start times for the hourly limit.
enum DeviceRows {
    /// Version of the layout of starts.
    static let layoutVersion: UInt8 = 1
    /// Version of the token layout. Version 1 did not store the producer.
    static let tokenLayoutVersion: UInt8 = 2
    static let oldTokenLayoutVersion: UInt8 = 1
    /// Version of the layout of start times. Version 1 did not store the producer.
    static let timesLayoutVersion: UInt8 = 2
    static let oldTimesLayoutVersion: UInt8 = 1
    /// Most times of starts kept for a device.
    static let timesMax = 255

    // MARK: Tokens

    static func tokenKey(
        _ name: DeviceName, app: String, _ kind: Destination.Kind, _ attributesType: [UInt8]
    ) -> [UInt8] {
        var row = RowWriter(capacity: 320)
        write(name, app, into: &row)
        row.byte(kind.rawValue)
        row.string(attributesType)
        return row.bytes
    }

    static func tokenValue(_ token: DeviceToken) -> [UInt8] {
        var row = RowWriter(capacity: token.destination.address.count + 16)
        row.byte(tokenLayoutVersion)
        row.string(token.destination.address)
        row.signed(token.registeredAtMilliseconds)
        row.byte(token.fault?.rawValue ?? 0)
        row.word(token.warrantor)
        return row.bytes
    }

    static func decodeTokenKey(
        _ key: [UInt8], apps: [String: UInt16]
    ) -> (name: DeviceName, kind: Destination.Kind, attributesType: [UInt8])? {
        var head = RowReader(key)
        guard let name = readName(&head, apps), let kind = head.byte().flatMap(Destination.Kind.init(rawValue:)),
            kind == .startToken || kind == .ordinaryToken, let type = head.string(limit: DeviceName.bytesMax),
            head.isAtEnd
        else { return nil }
        return (name, kind, type)
    }

    static func decodeToken(
        key: [UInt8], value: [UInt8], apps: [String: UInt16]
    ) -> (name: DeviceName, token: DeviceToken)? {
        var row = RowReader(value)
        guard let (name, kind, type) = decodeTokenKey(key, apps: apps), let version = row.byte(),
            (oldTokenLayoutVersion...tokenLayoutVersion).contains(version),
            let address = row.string(limit: TokenRow.addressBytesMax),
            let registeredAt = row.time(), let fault = row.byte(),
            let warrantor = version == oldTokenLayoutVersion ? StartTime.number(of: []) : row.word(), row.isAtEnd,
            fault == 0 || TokenFault(rawValue: fault) != nil
        else { return nil }
        let token = DeviceToken(
            destination: Destination(kind: kind, app: name.app, address: address), attributesType: type,
            registeredAtMilliseconds: registeredAt, fault: TokenFault(rawValue: fault), warrantor: warrantor)
        return (name, token)
    }

    // MARK: Starts

    static func startKey(_ activity: [UInt8], _ name: DeviceName) -> [UInt8] {
        var row = RowWriter(capacity: activity.count + name.user.count + name.device.count + 6)
        row.string(activity)
        row.string(name.user)
        row.string(name.device)
        return row.bytes
    }

    static func startValue(_ start: DeviceStart) -> [UInt8] {
        var row = RowWriter(capacity: 32)
        row.byte(layoutVersion)
        row.word(start.instance)
        row.byte(start.state.rawValue)
        row.signed(start.sinceMilliseconds)
        row.string(Array(start.reason.utf8.prefix(RecentEvents.reasonBytesMax)))
        return row.bytes
    }

    /// The activity's `Key.nameBytes` and the start; its app is filled in by the caller.
    static func decodeStart(key: [UInt8], value: [UInt8]) -> (activity: [UInt8], start: DeviceStart)? {
        var head = RowReader(key)
        var row = RowReader(value)
        guard let activity = head.string(limit: 400), let user = head.string(limit: DeviceName.bytesMax),
            let device = head.string(limit: DeviceName.bytesMax), head.isAtEnd, row.byte() == layoutVersion,
            let instance = row.word(), let state = row.byte().flatMap(StartState.init(rawValue:)),
            let since = row.time(), let reason = row.string(limit: RecentEvents.reasonBytesMax), row.isAtEnd
        else { return nil }
        let start = DeviceStart(
            name: DeviceName(app: 0, user: user, device: device), instance: instance, state: state,
            sinceMilliseconds: since, reason: String(decoding: reason, as: UTF8.self))
        return (activity, start)
    }

    // MARK: Times

    static func timesKey(_ name: DeviceName, app: String) -> [UInt8] {
        var row = RowWriter(capacity: 280)
        write(name, app, into: &row)
        return row.bytes
    }

    static func timesValue(_ times: [StartTime]) -> [UInt8] {
        let newest = times.suffix(timesMax)
        var row = RowWriter(capacity: 2 + newest.count * 12)
        row.byte(timesLayoutVersion)
        row.byte(UInt8(truncatingIfNeeded: newest.count))
        for time in newest {
            row.signed(time.milliseconds)
            row.word(time.producer)
        }
        return row.bytes
    }

    /// The times of a device's starts of activities in a shard.
    static func decodeTimes(
        _ shard: UInt16, key: [UInt8], value: [UInt8], apps: [String: UInt16]
    ) -> (name: DeviceName, times: [StartTime])? {
        var head = RowReader(key)
        var row = RowReader(value)
        guard let name = readName(&head, apps), head.isAtEnd, let version = row.byte(),
            (oldTimesLayoutVersion...timesLayoutVersion).contains(version), let count = row.byte()
        else { return nil }
        var times: [StartTime] = []
        for _ in 0..<count {
            guard let time = row.time(), let producer = version == oldTimesLayoutVersion ? 0 : row.word() else {
                return nil
            }
            times.append(StartTime(shard: shard, milliseconds: time, producer: producer))
        }
        return row.isAtEnd ? (name, times) : nil
    }

    // MARK: Names

    private static func write(_ name: DeviceName, _ app: String, into row: inout RowWriter) {
        row.string(Array(app.utf8))
        row.string(name.user)
        row.string(name.device)
    }

    private static func readName(_ row: inout RowReader, _ apps: [String: UInt16]) -> DeviceName? {
        guard let app = row.string(limit: 128), let user = row.string(limit: DeviceName.bytesMax),
            let device = row.string(limit: DeviceName.bytesMax), let index = apps[String(decoding: app, as: UTF8.self)]
        else { return nil }
        return DeviceName(app: index, user: user, device: device)
    }
}
