import CarillonActivityTypes
import CarillonCards
import CarillonCoreTypes
import LiveActivity
import Wire

/// Converts the rows of a 0.1 cluster to the records of an export.
struct LegacyRecords {
    private typealias Rows = [[UInt8]: [UInt8]]

    private(set) var channels: [Key: TransferRecord.Channel] = [:]
    /// The records other than channels, ordered so that each key's records can be imported in sequence.
    private(set) var records: [TransferRecord] = []
    private(set) var corruptRows: Int = 0

    init(_ cluster: LegacyCluster, wallMilliseconds: Int64) {
        for (name, row) in cluster.log.channels { addChannel(name, row) }
        var rows: [StoredKind: Rows] = [:]
        var tokens: [[UInt8]: TransferRecord.Token] = [:]
        for row in cluster.rows {
            guard row.kind == .token else {
                rows[row.kind, default: [:]][row.key] = row.value
                continue
            }
            // A token that moved to another activity has a row in both shards. The later registration wins.
            guard let token = read(row.key + row.value, Self.token) else { continue }
            if token.registeredAt > tokens[row.key]?.registeredAt ?? .min { tokens[row.key] = token }
        }
        for (key, var token) in tokens {
            token.isBehind = rows[.behind]?[key] != nil
            records.append(.token(token))
        }
        var instances: [Key: UInt32] = [:]
        for (name, row) in rows[.record] ?? [:] {
            if let state = addState(name, row, rows) { instances[state.key] = state.newest.instance }
        }
        for (key, row) in rows[.start] ?? [:] {
            if let start = read(key + row, Self.start), start.instance == instances[start.key] {
                records.append(.start(start))
            }
        }
        var devices: [TransferRecord.Device: [TransferRecord.DeviceToken]] = [:]
        for (key, row) in rows[.deviceToken] ?? [:] {
            if let (device, token) = read(key + row, Self.deviceToken) { devices[device, default: []].append(token) }
        }
        for (var device, tokens) in devices {
            device.tokens = tokens
            // 0.1 did not record when a token was last used, so its expiry is counted from the migration.
            for index in tokens.indices { device.tokens[index].registeredAt = wallMilliseconds }
            records.append(.device(device))
        }
    }

    /// Decodes `row` with `fields`. Returns nil if `row` is nil or corrupt, and counts the latter in `corruptRows`.
    private mutating func read<Value>(_ row: [UInt8]?, _ fields: (inout Coder) -> Value?) -> Value? {
        guard let row else { return nil }
        var value: Value?
        if Coder.decode(row, { value = fields(&$0) }), let value { return value }
        corruptRows += 1
        return nil
    }

    private mutating func addChannel(_ name: [UInt8], _ row: [UInt8]) {
        var channel = TransferRecord.Channel()
        var state = ChannelState.live
        let key: Key? = read(row) { row in
            row.skip(1)
            row.choice(&channel.storage)
            row.choice(&state)
            channel.channelID = row.string()
            return Key(nameBytes: name)
        }
        guard let key, state == .live else { return }
        channel.key = key
        channels[key] = channel
    }

    private mutating func addState(_ name: [UInt8], _ row: [UInt8], _ rows: [StoredKind: Rows]) -> TransferRecord.State?
    {
        guard let key = Key(nameBytes: name), key.kind != .channel || channels[key] != nil,
            var newest = read(row, { LegacyEvent(&$0) })
        else { return nil }
        let previous = read(rows[.beside]?[name]) { LegacyEvent(&$0) }
        _ = read(rows[.settlement]?[name]) { newest.readSettlement(&$0) }
        let intent: UInt64? = read(rows[.intent]?[name]) { row in
            row.version(1)
            return row.read() as UInt64
        }
        var state = TransferRecord.State()
        state.key = key
        state.recent = newest.recent
        state.newest = newest.event(among: newest.recent, intended: intent ?? 0)
        state.previous = previous?.event(among: newest.recent, intended: intent ?? 0)
        let earlierStart = previous?.isPushToStart == true ? state.previous.take() : nil
        records.append(.state(state))
        if let start = newest.isPushToStart ? state.newest : earlierStart, start.instance == state.newest.instance {
            var audience = TransferRecord.Audience()
            audience.key = key
            audience.event = start
            records.append(.audience(audience))
        }
        return state
    }

    // `token`, `start` and `deviceToken` each decode a row's key followed by its value.

    private static func token(_ row: inout Coder) -> TransferRecord.Token? {
        var token = TransferRecord.Token()
        row.skip(1)
        row.skipList(of: 1)
        token.digits = row.string()
        let layout = row.byte()
        guard let key = Key(nameBytes: row.string()) else { return nil }
        token.key = key
        token.instance = row.read()
        token.registeredAt = row.read()
        token.user = row.string()
        if layout == 2 {
            token.device = row.string()
            token.quarantine = quarantine(row.byte())
        }
        return token
    }

    private static func start(_ row: inout Coder) -> TransferRecord.Start? {
        var start = TransferRecord.Start()
        var state = StartState.unknown
        guard let key = Key(nameBytes: row.string()) else { return nil }
        start.key = key
        start.user = row.string()
        start.device = row.string()
        row.version(1)
        start.instance = row.read()
        row.choice(&state)
        start.since = row.read()
        start.reason = String(decoding: row.string(), as: UTF8.self)
        start.state = (state == .sending ? .unknown : state).name
        start.marks = state.impliedMarks
        return start
    }

    private static func deviceToken(_ row: inout Coder) -> (TransferRecord.Device, TransferRecord.DeviceToken)? {
        var device = TransferRecord.Device()
        var token = TransferRecord.DeviceToken()
        device.app = String(decoding: row.string(), as: UTF8.self)
        device.user = row.string()
        device.device = row.string()
        token.isStart = row.byte() == 3
        token.attributesType = row.string()
        row.version(1)
        token.digits = row.string()
        token.registeredAt = row.read()
        token.quarantine = quarantine(row.byte())
        return (device, token)
    }

    private static func quarantine(_ code: UInt8) -> String { TokenFault(rawValue: code)?.name ?? "" }
}
