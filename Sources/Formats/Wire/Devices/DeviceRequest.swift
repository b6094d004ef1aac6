/// `devices`: a request about devices, topics or many update tokens. It also represents `cards`, `schedule`,
/// `activities`, and `unregister` without a token.
public struct DeviceRequest: Hashable, Sendable {
    package enum Action: Hashable, Sendable {
        /// Creates or changes a device for each line.
        case update(JSONLines)
        /// Registers an update token for each line.
        case tokens(Target, JSONLines)
        /// A page of an export or a batch of an import. It covers all apps, so the request's `app` is ignored.
        case transfer(TransferRequest)
        /// `ends` is nil if the request does not say, and the cards then end.
        case remove(ends: Bool?)
        case erase
        case list(topic: String, cursor: UInt64, limit: Int)
        case topic(String)
        case removeUpdateTokens(Target, Registration.Reason?)
        case removeDeviceTokens(Registration.TokenKind, attributesType: String)
        case operate(Target, ActivityOperation)
        case listActivities(ActivityListing)
    }

    package static let pageMax: Int = 1_000
    package static let topicBytesMax: Int = 128

    package var sequence: Int64
    package var app: String
    package var action: Action
    /// The user and device that the action selects, as for a removal, a listing or a card. Either may be empty.
    package var user: String
    package var device: String
    /// Whether the caller has the admin role. The node that authenticated the caller sets it, so that a node to which
    /// the request is forwarded applies an admin's permissions instead of a producer's.
    package var isFromAdmin: Bool = false
    /// Whether an update skips a line whose token already belongs to another device, or whose device recently signed
    /// out. CSV imports set it.
    package var keepsOwners: Bool = false
    /// For `removeUpdateTokens`: the generation of the card whose tokens are removed; nil if the request gives none.
    package var generation: UInt16?
    /// For `removeUpdateTokens`: as `Registration.isOutsideClaim`.
    package var isOutsideClaim: Bool = false

    package init(sequence: Int64 = 0, app: String, _ action: Action, user: String = "", device: String = "") {
        self.sequence = sequence
        self.app = app
        self.action = action
        self.user = user
        self.device = device
    }

    /// The activity that the request is about, whose shard owner handles it. Nil for requests about the device
    /// registry, and for transfers and activity lists.
    package var target: Target? {
        switch action {
        case .transfer, .listActivities: nil
        case .tokens(let target, _), .removeUpdateTokens(let target, _), .operate(let target, _): target
        case .update, .remove, .erase, .list, .topic, .removeDeviceTokens: nil
        }
    }

    package var transfer: TransferRequest? { if case .transfer(let transfer) = action { transfer } else { nil } }

    package var listing: ActivityListing? { if case .listActivities(let listing) = action { listing } else { nil } }

    package var lines: JSONLines? {
        switch action {
        case .transfer(let transfer): transfer.lines
        case .update(let lines), .tokens(_, let lines): lines
        case .remove, .erase, .list, .topic, .removeUpdateTokens, .removeDeviceTokens, .operate, .listActivities: nil
        }
    }

    package var isReadOnly: Bool {
        switch action {
        case .transfer: lines == nil
        case .list, .topic, .listActivities: true
        case .operate(_, let operation): operation.isCheck
        case .update, .tokens, .remove, .erase, .removeUpdateTokens, .removeDeviceTokens: false
        }
    }
}

extension DeviceRequest {
    var traits: RequestTraits {
        RequestTraits(
            auditCommand, right: right, scope: .devices(self), weight: weight,
            dependsOnOrder: !isReadOnly, audit: audit)
    }

    private var right: Right {
        switch action {
        case .transfer, .operate(_, .endActivity), .operate(_, .resetActivity): .administer
        default: .publish
        }
    }

    private var weight: Int {
        switch action {
        case .listActivities(let listing): listing.isExact ? 10 : 1_000
        case .list(_, _, let limit): 1 + limit / 10
        default: 1 + (lines?.count ?? 0) / 25
        }
    }

    private var audit: RequestTraits.Audit {
        switch action {
        case .transfer, .erase, .operate(_, .endActivity), .operate(_, .resetActivity): .always
        default: isReadOnly ? .never : .admins
        }
    }

    private var auditCommand: String {
        switch action {
        case .transfer: isReadOnly ? "export" : "import"
        case .update: "device add"
        case .tokens: "register"
        case .remove: "device remove"
        case .erase: "user erase"
        case .list: "device list"
        case .topic: "topic show"
        case .listActivities: "activity list"
        case .operate(_, .restartCards): "card restart"
        case .operate(_, .endCards): "card end"
        case .operate(let target, .endActivity): "\(target.name.kind.name) end"
        case .operate(let target, .resetActivity): "\(target.name.kind.name) reset"
        case .operate(_, .checkCard): "card check"
        case .operate(_, .moveStarts): "schedule move"
        case .operate(_, .cancelStarts): "schedule cancel"
        case .removeUpdateTokens, .removeDeviceTokens: "unregister"
        }
    }
}

extension DeviceRequest {
    private enum Word: String, CaseIterable {
        case update, tokens, remove, erase, list, topic, transfer
    }

    init(_ header: inout HeaderReader, _ frames: [[UInt8]]) throws(WireFault) {
        sequence = try header.requireSequence()
        app = try header.requireText("app", limit: Key.appBytesMax)
        user = try header.subject("user")
        device = try header.subject("device")
        isFromAdmin = try header.flag("from_admin")
        keepsOwners = try header.flag("keep_owners")
        switch try header.requireWord("action", Word.self) {
        case .transfer: action = .transfer(try TransferRequest(&header, frames, sequence: sequence))
        case .update: action = .update(try JSONLines(frames: frames[2...], sequence: sequence))
        case .tokens:
            action = .tokens(try Self.activity(&header), try JSONLines(frames: frames[2...], sequence: sequence))
        case .remove:
            guard !(user + device).isEmpty else { throw header.fault("user", "specify a user, a device or both") }
            action = .remove(ends: try header.has("end") ? header.flag("end") : nil)
        case .erase:
            guard !user.isEmpty else { throw header.fault("user", "specify the user to erase") }
            guard device.isEmpty else { throw header.fault("device", "an erasure covers all devices of the user") }
            action = .erase
        case .list:
            let topic = try header.name("topic", limit: Self.topicBytesMax) ?? []
            let text = try header.text("cursor")
            guard let cursor = text.isEmpty ? 0 : UInt64(text) else {
                throw header.fault("cursor", "must be the `next` of the previous page")
            }
            let limit = try header.integer("limit", in: 1...Int64(Self.pageMax)) ?? 100
            action = .list(topic: String(decoding: topic, as: UTF8.self), cursor: cursor, limit: Int(limit))
        case .topic: action = .topic(try header.requireText("topic", limit: Self.topicBytesMax))
        }
        if lines != nil, !(user + device).isEmpty { throw header.fault("user", "put the user and device in each line") }
    }

    /// Reads an `unregister` command that selects tokens by user or device. Nil if it names a token, because that form
    /// is a `Registration`.
    init?(unregistering header: inout HeaderReader) throws(WireFault) {
        sequence = try header.requireSequence()
        guard try header.name("token", limit: ProducerProtocol.tokenDigitsMax) == nil else { return nil }
        app = try header.requireText("app", limit: Key.appBytesMax)
        user = try header.subject("user")
        device = try header.subject("device")
        guard !(user + device).isEmpty else { throw header.fault("token", "specify a token, a user or a device") }
        isFromAdmin = try header.flag("from_admin")
        let kind = try header.text("kind").isEmpty ? .update : header.requireWord("kind", Registration.TokenKind.self)
        if kind == .update {
            let reason =
                try header.text("reason").isEmpty ? nil : header.requireWord("reason", Registration.Reason.self)
            action = .removeUpdateTokens(try Self.activity(&header), reason)
            isOutsideClaim = try header.flag("outside_claim")
            generation = try header.integer("generation", in: 0...Int64(UInt16.max)).map { UInt16($0) }
        } else {
            let type = try header.text("attributes_type", limit: ProducerProtocol.attributesTypeBytesMax)
            action = .removeDeviceTokens(kind, attributesType: kind == .start ? type : "")
        }
    }

    /// Reads `cards` or `schedule`.
    init(_ header: inout HeaderReader, isAboutCards: Bool) throws(WireFault) {
        sequence = try header.requireSequence()
        let namesChannel: Bool = isAboutCards && header.has("channel")
        let target: Target = try namesChannel ? Target(&header) : Self.activity(&header)
        app = target.name.app
        user = try header.subject("user")
        device = try header.subject("device")
        isFromAdmin = try header.flag("from_admin")
        let operation = try isAboutCards ? ActivityOperation(cards: &header) : ActivityOperation(schedule: &header)
        if namesChannel, !operation.isIncidentCommand {
            throw header.fault("activity", "this action needs an activity")
        }
        if namesChannel, case .resetActivity(removesCards: true, _) = operation {
            throw header.fault("remove", "a reset of a channel sends nothing; end the channel first")
        }
        action = .operate(target, operation)
    }

    /// Reads `activities`.
    init(listing header: inout HeaderReader) throws(WireFault) {
        sequence = try header.requireSequence()
        app = try header.requireText("app", limit: Key.appBytesMax)
        user = ""
        device = ""
        isFromAdmin = try header.flag("from_admin")
        action = .listActivities(try ActivityListing(&header))
    }

    private static func activity(_ header: inout HeaderReader) throws(WireFault) -> Target {
        _ = try header.requireName("activity", limit: Key.nameBytesMax)
        return try Target(&header)
    }

    /// The request's frames after the protocol tag: the header, and then the NDJSON lines, if any.
    var frames: [[UInt8]] {
        var header = HeaderWriter(command: command)
        header.integer("seq", sequence)
        header.text("action", word?.rawValue ?? "")
        if let target { target.write(&header) } else { header.string("app", app) }
        header.text("user", user)
        header.text("device", device)
        header.flag("from_admin", isFromAdmin)
        header.flag("outside_claim", isOutsideClaim)
        header.flag("keep_owners", keepsOwners)
        header.integer("generation", generation.map { Int64($0) })
        switch action {
        case .update, .tokens, .erase: break
        // Always written, because 0.10 has the other default.
        case .remove(let ends): header.json("end", String(ends ?? true))
        case .list(let topic, let cursor, let limit):
            header.text("topic", topic)
            header.text("cursor", cursor == 0 ? "" : String(cursor))
            header.integer("limit", Int64(limit))
        case .transfer(let transfer): transfer.write(&header)
        case .operate(_, let operation): operation.write(&header)
        case .listActivities(let listing): listing.write(&header)
        case .topic(let topic): header.string("topic", topic)
        case .removeUpdateTokens(_, let reason): header.text("reason", reason?.rawValue ?? "")
        case .removeDeviceTokens(let kind, let type):
            header.string("kind", kind.rawValue)
            header.text("attributes_type", type)
        }
        header.finish()
        return [header.bytes] + (lines?.frames ?? [])
    }

    private var command: StaticString {
        switch action {
        case .operate(_, let operation): operation.words.command
        case .listActivities: "activities"
        default: word == nil ? "unregister" : "devices"
        }
    }

    private var word: Word? {
        switch action {
        case .transfer: .transfer
        case .update: .update
        case .tokens: .tokens
        case .remove: .remove
        case .erase: .erase
        case .list: .list
        case .topic: .topic
        case .removeUpdateTokens, .removeDeviceTokens, .operate, .listActivities: nil
        }
    }
}

extension ProducerMessage {
    /// How many NDJSON lines (devices, update tokens or imported records) the request carries.
    package var lineCount: Int {
        if case .devices(let request) = self { request.lines?.count ?? 0 } else { 0 }
    }

    /// The cost of parsing the request's NDJSON lines: their number, or one for each 256 bytes if that is more.
    package var lineCost: Int {
        guard case .devices(let request) = self, let lines = request.lines else { return 0 }
        return max(lines.count, lines.byteCount / 256)
    }

    /// The request as the node that has forwarded it means it. Only 0.10 omits a sign-out's `end`, if it is false.
    package var asForwarded: ProducerMessage {
        guard case .devices(var request) = self, request.action == .remove(ends: nil) else { return self }
        request.action = .remove(ends: false)
        return .devices(request)
    }

    package var isExport: Bool {
        if case .devices(let request) = self { request.transfer != nil && request.isReadOnly } else { false }
    }
}
