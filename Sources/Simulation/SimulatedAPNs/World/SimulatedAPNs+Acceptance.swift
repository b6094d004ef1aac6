internal import LiveActivity

/// Carries out the pushes, broadcasts and channel requests that have passed all checks.
extension SimulatedAPNs {
    /// Carries out a valid request and returns its response.
    mutating func carryOut(_ inquiry: inout Inquiry) throws(SimulatedRefusal) -> SimulatedResponse {
        let fields = identity(of: &inquiry)
        switch inquiry.route {
        case .device: return push(inquiry, fields)
        case .broadcast: return broadcast(inquiry, fields)
        case .channels(let bundle):
            switch inquiry.fields.method {
            case "POST": return createChannel(bundle, inquiry, fields)
            case "GET": return readChannel(inquiry, fields)
            default: return deleteChannel(bundle, inquiry, fields)
            }
        case .allChannels(let bundle): return listChannels(bundle, fields)
        case nil: throw SimulatedRefusal(.badPath)
        }
    }

    // MARK: - Device pushes

    private mutating func push(_ inquiry: Inquiry, _ fields: [SimulatedResponse.Field]) -> SimulatedResponse {
        noteMessageID(inquiry.fields.messageID)
        if var token = tokens[inquiry.token] {
            token.accepted += 1
            deliver(inquiry, to: &token)
            tokens[inquiry.token] = token
        }
        guard rules.environment == .sandbox else { return SimulatedResponse(status: 200, fields: fields) }
        return SimulatedResponse(
            status: 200, fields: fields + [SimulatedResponse.Field("apns-unique-id", random.uuid().lowercased())])
    }

    private mutating func deliver(_ inquiry: Inquiry, to token: inout SimulatedToken) {
        guard !token.isReplaced else {
            counters.toReplacedTokens += 1
            return
        }
        guard let reading = PayloadReading(inquiry.request.body) else {
            counters.unreadable += 1
            return
        }
        if let timestamp = reading.timestampSeconds {
            token.newestTimestampSeconds = max(timestamp, token.newestTimestampSeconds ?? timestamp)
        }
        switch token.kind {
        case .update(let index):
            let message = message(reading, schemas: activities[index].schema.map { [$0] } ?? [], inquiry)
            for released in Self.releases(message, faults.sabotage, holding: &activities[index].held) {
                send(Delivery(target: .activity(index), message: released), to: activities[index].device, inquiry)
            }
        case .start(let device, let type): start(reading, on: device, type, inquiry)
        case .ordinary(let device):
            let message = message(reading, schemas: [], inquiry, isOrdinary: true)
            send(Delivery(target: .banner(device: device), message: message), to: device, inquiry)
        }
    }

    /// A start that the device will drop is dropped here; the sender got its 200 (Docs/APNs.md 4.7).
    private mutating func start(_ reading: PayloadReading, on device: Int, _ tokenType: String, _ inquiry: Inquiry) {
        let type: String = tokenType == CardAttributes.anyType ? reading.attributesType ?? tokenType : tokenType
        let schema = schemaIndex(type)
        let attributesDecode = schema.map { index in
            schemas[index].decodesAttributes(reading.attributes.span)
        }
        guard reading.event == .start, reading.timestampSeconds != nil, !reading.alert.isEmpty, !reading.alertIsFlat,
            reading.attributesType == type, !reading.attributes.isEmpty, attributesDecode ?? true
        else {
            counters.startsDropped += 1
            devices[device].droppedStarts += 1
            return
        }
        let order = StartOrder(
            bundleID: inquiry.app?.bundleID ?? "", schema: schema,
            input: reading.inputChannel.map { .channel($0) } ?? .token,
            attributes: CardAttributes(type: type, json: reading.attributes))
        let message = message(reading, schemas: schema.map { [$0] } ?? [], inquiry)
        send(
            Delivery(target: .start(token: inquiry.token), message: message, start: order), to: device, inquiry)
    }

    // MARK: - Broadcasts

    private mutating func broadcast(_ inquiry: Inquiry, _ fields: [SimulatedResponse.Field]) -> SimulatedResponse {
        noteMessageID(inquiry.fields.requestID ?? inquiry.fields.messageID)
        if let id = inquiry.fields.channelID {
            if let reading = PayloadReading(inquiry.request.body) {
                publish(reading, on: id, inquiry)
            } else {
                counters.unreadable += 1
            }
        }
        return SimulatedResponse(
            status: 200, fields: fields + [SimulatedResponse.Field("apns-unique-id", random.uuid().lowercased())])
    }

    private mutating func noteMessageID(_ text: String?) {
        if let text, let id = UUIDBits(text), messageIDs.insert(id) { counters.acceptedTwice += 1 }
    }

    /// Makes the message that devices will see, judged once for every schema in use.
    private mutating func message(
        _ reading: PayloadReading, schemas used: [Int], _ inquiry: Inquiry, isOrdinary: Bool = false
    ) -> Message {
        sequence += 1
        var timing = reading.timing
        timing.isLowPriority = (inquiry.fields.priority ?? "10") != "10"
        let alertIdentity = !rules.phones.quietStartsAlert && reading.isQuietStart ? nil : reading.alertIdentity
        return Message(
            sequence: sequence, event: reading.event, timestampSeconds: reading.timestampSeconds, state: reading.state,
            alertIdentity: alertIdentity, alert: reading.alert, acceptedAtMilliseconds: inquiry.now, timing: timing,
            verdicts: used.map { verdict($0, reading.state, reading.alertIsFlat) },
            notification: isOrdinary ? (inquiry.request.body, inquiry.fields.collapseID) : nil)
    }

    func verdict(_ index: Int, _ state: [UInt8], _ isDropped: Bool) -> Message.Verdict {
        let schema = schemas[index]
        guard !isDropped, schema.decodesState(state.span) else {
            return Message.Verdict(schema: index, decodes: false, monotone: nil)
        }
        let monotone = schema.monotoneField.flatMap { parsed(state)?[$0]?.double }
        return Message.Verdict(schema: index, decodes: true, monotone: monotone)
    }

    private mutating func publish(_ reading: PayloadReading, on id: String, _ inquiry: Inquiry) {
        guard var channel = channels.removeValue(forKey: id) else { return }
        defer { channels[id] = channel }
        let message = message(reading, schemas: channel.schemas, inquiry)
        channel.accepted += 1
        channel.newest = message
        if let timestamp = message.timestampSeconds {
            channel.newestTimestampSeconds = max(timestamp, channel.newestTimestampSeconds ?? timestamp)
        }
        if message.event == .end { channel.hasEnded = true }
        let expiration = min(
            inquiry.expirationMilliseconds ?? 0, inquiry.now + Limits.broadcastStoredMilliseconds)
        for released in Self.releases(message, faults.sabotage, holding: &channel.held) {
            if channel.policy == .mostRecent, expiration > inquiry.now {
                channel.stored = released
                channel.storedUntilMilliseconds = expiration
            }
            fanOut(released, channel, inquiry.now)
        }
    }

    /// The messages to deliver, under the current sabotage, now that `message` has been accepted. This is static
    /// because an instance method would read `self` while an activity is modified, which would copy all activities on
    /// every push.
    private static func releases(
        _ message: Message, _ sabotage: Faults.Sabotage?, holding held: inout Message?
    ) -> [Message] {
        switch sabotage {
        case .dropLast:
            defer { held = message }
            guard let earlier = held, !earlier.saysTheSame(as: message) else { return [] }
            return [earlier]
        case .reorder:
            guard let earlier = held else {
                held = message
                return []
            }
            held = nil
            return [message, earlier]
        case .doubleRing, nil: return [message]
        }
    }

    // MARK: - Channels

    private mutating func createChannel(_ bundle: String, _ inquiry: Inquiry, _ fields: [SimulatedResponse.Field])
        -> SimulatedResponse
    {
        let added = try? addChannel(bundleID: bundle, policy: inquiry.policy, nowMilliseconds: inquiry.now)
        guard let id = added else { return .failure(SimulatedRefusal(.cannotCreateChannelConfig), fields: fields) }
        return SimulatedResponse(status: 201, fields: fields + [SimulatedResponse.Field("apns-channel-id", id)])
    }

    private func readChannel(_ inquiry: Inquiry, _ fields: [SimulatedResponse.Field]) -> SimulatedResponse {
        let policy = channels[inquiry.fields.channelID ?? ""]?.policy ?? StoragePolicy.none
        return .json("{\"message-storage-policy\":\(policy.rawValue),\"push-type\":\"LiveActivity\"}", fields)
    }

    private mutating func deleteChannel(_ bundle: String, _ inquiry: Inquiry, _ fields: [SimulatedResponse.Field])
        -> SimulatedResponse
    {
        remove(channel: inquiry.fields.channelID ?? "", of: bundle)
        return SimulatedResponse(status: 204, fields: fields)
    }

    /// Forgets a channel that its owner has not deleted.
    package mutating func lose(channel id: String) throws(PopulationFault) {
        guard let channel = channels[id] else { throw .unknownChannel }
        remove(channel: id, of: channel.bundleID)
    }

    private mutating func remove(channel id: String, of bundle: String) {
        channels[id] = nil
        channelIDs[bundle]?.removeAll { $0 == id }
    }

    private func listChannels(_ bundle: String, _ fields: [SimulatedResponse.Field]) -> SimulatedResponse {
        let list = (channelIDs[bundle] ?? []).map { "\"\($0)\"" }.joined(separator: ",")
        return .json("{\"channels\":[\(list)]}", fields)
    }
}

extension SimulatedResponse {
    fileprivate static func json(_ text: String, _ fields: [Field]) -> SimulatedResponse {
        SimulatedResponse(
            status: 200, fields: fields + [Field("content-type", "application/json")], body: Array(text.utf8))
    }
}
