import Codes
import LiveActivity
public import Wire

/// Devices, topics, batches of update tokens and sign-out.
extension CarillonProducer {
    /// Creates or changes one device, and returns whether it is new.
    @discardableResult
    public func register(device: DeviceRegistration, app: String) async throws(Refusal) -> Bool {
        let result = try await register(devices: [device], app: app)
        if let fault = result.errors.first?.fault { throw Refusal(Nack(line: fault)) }
        return result.created > 0
    }

    /// Creates or changes any number of devices, in order. Check the result for those that were refused. If the call
    /// throws, some may be stored, and it is safe to repeat.
    public func register(devices: some Sequence<DeviceRegistration>, app: String) async throws(Refusal) -> BulkResult {
        try await upload(devices.lazy.map(\.line), app: app) { .update($0) }
    }

    /// Registers any number of update tokens for an activity, like `register(devices:app:)`.
    public func register(tokens: some Sequence<TokenRegistration>, activity: Target) async throws(Refusal) -> BulkResult
    {
        try await upload(tokens.lazy.map(\.line), app: activity.name.app) { .tokens(activity, $0) }
    }

    /// Signs out a device, or all devices of the user if `device` is nil. Their cards leave the screen, unless `end`
    /// is false. Only the app can end an activity that uses a channel.
    @discardableResult
    public func removeDevices(
        app: String, user: String = "", device: String? = nil, end: Bool = true
    ) async throws(Refusal) -> RemovedDevices {
        RemovedDevices(try await deviceDocument(try selecting(.remove(ends: end), app, user, device)))
    }

    /// Permanently removes a user's devices, tokens and start records, and the activities that were for that user
    /// alone. The user's cards leave the screen. It returns once the erasure is durable; the nodes complete it in the
    /// background.
    @discardableResult
    public func erase(user: String, app: String) async throws(Refusal) -> RemovedDevices {
        RemovedDevices(try await deviceDocument(DeviceRequest(app: app, .erase, user: user)))
    }

    /// Removes the update tokens of a user or device from an activity.
    @discardableResult
    public func removeTokens(
        activity: Target, user: String = "", device: String? = nil, reason: Registration.Reason? = nil
    ) async throws(Refusal) -> Registered {
        let response = try await send(
            try selecting(.removeUpdateTokens(activity, reason), activity.name.app, user, device))
        guard case .registered(let registered) = response else { throw unexpected(response) }
        return registered
    }

    /// Removes the push-to-start or ordinary tokens of a user or device. An empty `attributesType` means all types.
    @discardableResult
    public func removeTokens(
        _ kind: Registration.TokenKind, app: String, user: String = "", device: String? = nil,
        attributesType: String = ""
    ) async throws(Refusal) -> RemovedDevices {
        let action = DeviceRequest.Action.removeDeviceTokens(kind, attributesType: attributesType)
        return RemovedDevices(try await deviceDocument(try selecting(action, app, user, device)))
    }

    /// One page of up to 1,000 devices. Pass its `next` as `cursor` until that is nil. Empty filters match all.
    public func devices(
        app: String, user: String = "", device: String = "", topic: String = "", cursor: String? = nil, limit: Int = 100
    ) async throws(Refusal) -> DeviceList {
        guard let position = UInt64(cursor ?? "0") else {
            throw Refusal(Fault(.badField, "must be the `next` of the previous page", at: "cursor"))
        }
        let action = DeviceRequest.Action.list(topic: topic, cursor: position, limit: limit)
        return DeviceList(try await deviceDocument(DeviceRequest(app: app, action, user: user, device: device)))
    }

    /// How many devices follow a topic.
    public func topicSize(_ topic: String, app: String) async throws(Refusal) -> Int {
        Int(try await deviceDocument(DeviceRequest(app: app, .topic(topic)))["size"]?.integer ?? 0)
    }

    /// Sends one batch of lines.
    package func upload(_ request: DeviceRequest) async throws(Refusal) -> BulkResult {
        BulkResult(try await deviceDocument(request))
    }

    private func upload(
        _ items: some Sequence<[UInt8]>, app: String, _ action: (JSONLines) -> DeviceRequest.Action
    ) async throws(Refusal) -> BulkResult {
        var total = BulkResult()
        var first = 1
        var items = items.makeIterator()
        while true {
            var lines = JSONLines()
            while !lines.isFull, let line = items.next() { lines.append(line) }
            guard lines.count > 0 else { return total }
            let result = try await upload(DeviceRequest(app: app, action(lines)))
            total.add(result, numbers: Array(first..<first + lines.count))
            first += lines.count
        }
    }

    func selecting(
        _ action: DeviceRequest.Action, _ app: String, _ user: String, _ device: String?
    ) throws(Refusal) -> DeviceRequest {
        // An ID that is empty by mistake must not widen the request to all devices of the user.
        guard device != "" else { throw Refusal(Fault(.badField, "must not be empty", at: "device")) }
        return DeviceRequest(app: app, action, user: user, device: device ?? "")
    }

    func deviceDocument(_ request: DeviceRequest) async throws(Refusal) -> JSONValue {
        let response = try await send(request)
        guard let document = response.devicesDocument else { throw unexpected(response) }
        return document
    }

    func send(_ request: DeviceRequest) async throws(Refusal) -> GatewayMessage {
        try await ask { sequence in
            var request = request
            request.sequence = sequence
            return .devices(request)
        }
    }
}
