internal import CarillonSimulatedAPNs
internal import LiveActivity

/// A response of APNs as the node's shell reads it.
struct AppleResponse: Sendable {
    var status: Int
    var reason: String?
    var sinceMilliseconds: Int64?
    var channelID: [UInt8]?
    var channelIDs: [[UInt8]] = []
    var isStored = false
}

/// What APNs does on the connections.
enum AppleEffect: Sendable {
    case response(connection: UInt64, stream: Int32, AppleResponse)
    case reset(connection: UInt64, stream: Int32, isRefused: Bool)
    case streams(connection: UInt64, Int)
    case cut(connection: UInt64)
    case goAway(connection: UInt64, lastStream: Int32, reason: String?)
}

/// Wraps `SimulatedAPNs` and its devices, so that its type names do not collide with the cluster's.
struct AppleSide: Sendable {
    private static let bundles = Seat.apps.map { "com.example." + $0 }
    private static func bundle(_ app: UInt16) -> String { bundles[Int(app)] }
    private static func topic(_ bundle: String) -> String { bundle + ".push-type.liveactivity" }
    private static let schema = "Score"
    /// How many steps back `excusesStoredBroadcast` excuses in one run. Almost all runs need none.
    static let excusedStepsMax: Int = 3

    private var apns: SimulatedAPNs
    private var lastConnection: UInt64 = 0
    /// The connection of another system that manages channels in the same bundle; 0: none yet.
    private var foreignConnection: UInt64 = 0
    private var foreignRequests: Int32 = 0
    /// APNs' count of started activities at the last call of `takeStarted`.
    private var startsTaken = 0
    private var excused: Set<Int> = []
    private var activitiesSeen: Int = 0
    private var effects: [Effect] = []

    init(seed: UInt64, equalTimestampsAreShown: Bool) {
        let shape = ActivitySchema(
            name: Self.schema,
            contentState: [
                Shape.Property("k", .integer(.int)), Shape.Property("i", .integer(.int)),
                Shape.Property("n", .integer(.int)),
            ],
            monotoneField: "n")
        let rules = Rules(
            environment: .sandbox,
            readings: Readings(timestamps: TimestampReading(equalIsShown: equalTimestampsAreShown)), errorsMax: nil)
        apns = SimulatedAPNs(
            rules: rules, apps: Self.bundles.map { SimulatedApp(bundleID: $0, teamID: "TEAM000001") }, keys: [],
            schemas: [shape], seed: seed)
    }

    var nextArrivalMilliseconds: Int64? { apns.nextArrivalMilliseconds }
    var wentBack: Int { apns.counters.wentBack - excused.count }
    var alertedTwice: Int { apns.counters.alertedTwice }

    /// Sets the longest delay of a delivery, and the number of requests after which a connection gets GOAWAY.
    mutating func setFaults(reorderMilliseconds: Int64, goAwayAfter: Int) {
        apns.faults.reorderMilliseconds = reorderMilliseconds
        apns.faults.goAwayAfter = goAwayAfter
        apns.faults.goAwayLag = 0
    }

    /// Makes APNs answer the next `count` requests with 429 if `overloaded`, otherwise with 503.
    mutating func refuse(next count: Int, overloaded: Bool) {
        apns.faults.burstRemaining = count
        apns.faults.burstReason = overloaded ? .tooManyRequests : .serviceUnavailable
    }

    mutating func advance(to now: Int64) {
        effects.removeAll(keepingCapacity: true)
        apns.advance(toMilliseconds: now, into: &effects)
    }

    // MARK: Devices

    /// A device with an activity that has a token of its own.
    mutating func addActivity(app: UInt16, now: Int64) -> (device: Int, activity: Int, token: [UInt8])? {
        guard let device = try? apns.addDevices(1).first,
            let token = try? apns.addActivityToken(
                bundleID: Self.bundle(app), device: device, schema: Self.schema, byteCount: 32, nowMilliseconds: now),
            let activity = apns.activity(ofToken: token)
        else { return nil }
        return (device, activity, Array(token.utf8))
    }

    /// A device on which activities can be started.
    mutating func addStartDevice(app: UInt16, attributesType: [UInt8]) -> (device: Int, token: [UInt8])? {
        let type = String(decoding: attributesType, as: UTF8.self)
        guard let device = try? apns.addDevices(1).first,
            let token = try? apns.addStartToken(bundleID: Self.bundle(app), device: device, attributesType: type)
        else { return nil }
        return (device, Array(token.utf8))
    }

    /// Gives a device a token for ordinary notifications.
    mutating func addOrdinaryToken(app: UInt16, device: Int) -> [UInt8]? {
        (try? apns.addOrdinaryToken(bundleID: Self.bundle(app), device: device)).map { Array($0.utf8) }
    }

    /// Tokens for a `StoryPhone`, which keeps its own cards. APNs knows them as those of a device that is offline.
    mutating func issueDeviceTokens() -> (start: String, ordinary: String) {
        guard let (device, start) = addStartDevice(app: 0, attributesType: StartDevice.attributesType),
            let ordinary = addOrdinaryToken(app: 0, device: device)
        else { return ("", "") }
        setOnline(false, device: device, now: SimulatedClock.start)
        return (String(decoding: start, as: UTF8.self), String(decoding: ordinary, as: UTF8.self))
    }

    mutating func issueUpdateToken(now: Int64) -> String {
        guard let made = addActivity(app: 0, now: now) else { return "" }
        setOnline(false, device: made.device, now: now)
        return String(decoding: made.token, as: UTF8.self)
    }

    /// An activity that a start has begun. It has either a token or a channel.
    typealias Started = (device: Int, activity: Int, token: [UInt8]?, channel: [UInt8]?)

    /// The activities started since the last call.
    mutating func takeStarted() -> [Started] {
        guard apns.counters.started > startsTaken else { return [] }
        startsTaken = apns.counters.started
        var started: [Started] = []
        while let report = apns.report(ofActivity: activitiesSeen) {
            activitiesSeen += 1
            guard report.history.first?.event == .start else { continue }
            let token: String? = apns.tokensIssuedByStarts.last { apns.activity(ofToken: $0) == report.index }
            started.append(
                (report.device, report.index, token.map { Array($0.utf8) }, report.channelID.map { Array($0.utf8) }))
        }
        return started
    }

    /// A device that follows a channel.
    mutating func addFollower(app: UInt16, channelID: [UInt8], now: Int64) -> (device: Int, activity: Int)? {
        let id = String(decoding: channelID, as: UTF8.self)
        guard let device = try? apns.addDevices(1).first,
            let activity = try? apns.follow(
                channel: id, bundleID: Self.bundle(app), device: device, schema: Self.schema, nowMilliseconds: now)
        else { return nil }
        return (device, activity)
    }

    mutating func setOnline(_ online: Bool, device: Int, now: Int64) {
        try? apns.setOnline(online, device: device, nowMilliseconds: now)
    }

    mutating func kill(token: [UInt8], now: Int64) {
        try? apns.setFate(
            .unregistered, ofToken: String(decoding: token, as: UTF8.self), nowMilliseconds: now)
    }

    /// What an activity shows: the content state's bytes, and whether it has ended.
    func shown(activity: Int) -> (state: [UInt8], hasEnded: Bool, timestampSeconds: Int64?, detail: String) {
        guard let report = apns.report(ofActivity: activity) else { return ([], false, nil, "no such activity") }
        let detail = "went back \(report.wentBack), rang twice \(report.alertedTwice)"
        return (report.state, report.hasEnded, report.timestampSeconds, detail)
    }

    /// Whether the latest step back is guarantee 2's first exception, and if so stops counting it. A start can have the
    /// timestamp of the broadcast before it, which APNs may give to the new card when its phone reconnects. Only the
    /// step from the start to that broadcast is excused.
    mutating func excusesStoredBroadcast(among activities: [Int]) -> Bool {
        guard excused.count < Self.excusedStepsMax else { return false }
        let found: Int? = activities.first { index in
            guard !excused.contains(index), let report = apns.report(ofActivity: index), report.channelID != nil,
                report.history.count > 1
            else { return false }
            let first = report.history[0]
            let second = report.history[1]
            return first.event == .start && second.isStepBack && second.timestampSeconds == first.timestampSeconds
        }
        return found.map { excused.insert($0).inserted } ?? false
    }

    /// The first activity that rang twice (if `alerted`) or went back to an older state, for the text of a violation.
    func culprit(among activities: [Int], alerted: Bool) -> Int? {
        activities.first { index in
            guard let report = apns.report(ofActivity: index) else { return false }
            return alerted ? report.alertedTwice > 0 : report.wentBack > (excused.contains(index) ? 1 : 0)
        }
    }

    // MARK: Requests

    /// A connection is opened; the client's certificate is good.
    mutating func open(manage: Bool, now: Int64) -> UInt64 {
        lastConnection += 1
        effects.removeAll(keepingCapacity: true)
        let certificate = ClientCertificate(
            isValid: true, environments: [.sandbox, .production], topics: Self.bundles.flatMap { [Self.topic($0), $0] })
        apns.open(
            connection: lastConnection, on: manage ? .manage : .send, certificate: certificate, nowMilliseconds: now,
            into: &effects)
        return lastConnection
    }

    /// A push to a token or a broadcast on a channel.
    mutating func push(
        connection: UInt64, stream: Int32, app: UInt16, channel: Bool, ordinary: Bool, address: [UInt8],
        priority: UInt8, expiration: Int64, body: [UInt8], now: Int64
    ) -> [AppleEffect] {
        let address = String(decoding: address, as: UTF8.self)
        var fields = RequestFields()
        fields.add(":method", "POST")
        fields.add(":path", channel ? "/4/broadcasts/apps/\(Self.bundle(app))" : "/3/device/\(address)")
        fields.add("apns-push-type", ordinary ? "alert" : "liveactivity")
        fields.add("apns-priority", String(priority))
        fields.add("apns-expiration", String(max(0, expiration)))
        if channel {
            fields.add("apns-channel-id", address)
        } else {
            fields.add("apns-topic", ordinary ? Self.bundle(app) : Self.topic(Self.bundle(app)))
        }
        return handle(connection, stream, fields, body, now)
    }

    /// A request about channels.
    mutating func manage(
        connection: UInt64, stream: Int32, app: UInt16, method: String, all: Bool, channelID: [UInt8]?, body: String,
        now: Int64
    ) -> [AppleEffect] {
        var fields = RequestFields()
        fields.add(":method", method)
        fields.add(":path", "/1/apps/\(Self.bundle(app))/\(all ? "all-channels" : "channels")")
        if let channelID { fields.add("apns-channel-id", String(decoding: channelID, as: UTF8.self)) }
        return handle(connection, stream, fields, Array(body.utf8), now)
    }

    /// A channel that another system makes.
    mutating func addForeignChannel(app: UInt16, isStored: Bool, now: Int64) -> [UInt8]? {
        if foreignConnection == 0 { foreignConnection = open(manage: true, now: now) }
        foreignRequests += 2
        let body = "{\"message-storage-policy\":\(isStored ? 1 : 0),\"push-type\":\"LiveActivity\"}"
        let effects = manage(
            connection: foreignConnection, stream: foreignRequests - 1, app: app, method: "POST", all: false,
            channelID: nil,
            body: body, now: now)
        for case .response(_, _, let response) in effects where response.channelID != nil { return response.channelID }
        foreignConnection = 0
        return nil
    }

    private mutating func handle(
        _ connection: UInt64, _ stream: Int32, _ fields: RequestFields, _ body: [UInt8], _ now: Int64
    ) -> [AppleEffect] {
        effects.removeAll(keepingCapacity: true)
        let request = Request(
            id: RequestID(connection: connection, stream: stream), fields: fields, credential: .missing, body: body)
        apns.handle(request, nowMilliseconds: now, into: &effects)
        return effects.map(Self.translate)
    }

    private static func translate(_ effect: Effect) -> AppleEffect {
        switch effect {
        case .response(let id, let response): .response(connection: id.connection, stream: id.stream, read(response))
        case .reset(let id, let isRefused):
            .reset(connection: id.connection, stream: id.stream, isRefused: isRefused)
        case .setMaxConcurrentStreams(let connection, let count): .streams(connection: connection, count)
        case .cut(let connection): .cut(connection: connection)
        case .goAway(let connection, let last, let data):
            .goAway(
                connection: connection, lastStream: last,
                reason: (try? JSONValue(parsing: Array(data.utf8).span))?["reason"]?.string)
        }
    }

    private static func read(_ response: SimulatedResponse) -> AppleResponse {
        var read = AppleResponse(status: response.status)
        read.channelID = response.value(of: "apns-channel-id").map { Array($0.utf8) }
        guard !response.body.isEmpty, let body = try? JSONValue(parsing: response.body.span) else { return read }
        read.reason = body["reason"]?.string
        read.sinceMilliseconds = body["timestamp"]?.integer
        read.isStored = body["message-storage-policy"]?.integer == 1
        read.channelIDs = (body["channels"]?.array ?? []).compactMap { $0.string.map { Array($0.utf8) } }
        return read
    }
}
