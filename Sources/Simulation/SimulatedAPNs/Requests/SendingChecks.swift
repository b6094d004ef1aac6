internal import Codes
internal import LiveActivity

/// Checks of a request's header fields, payload, device token and rate.
extension SimulatedAPNs {
    func checkMessageID(_ inquiry: Inquiry) throws(SimulatedRefusal) {
        if let id = inquiry.fields.messageID, UUIDBits(id) == nil { throw SimulatedRefusal(.badMessageID) }
        if let id = inquiry.fields.requestID, UUIDBits(id) == nil { throw SimulatedRefusal(.badMessageID) }
    }

    func checkDeviceTokenPresent(_ inquiry: Inquiry) throws(SimulatedRefusal) {
        if case .device(let token) = inquiry.route, token.isEmpty { throw SimulatedRefusal(.missingDeviceToken) }
    }

    /// A device push without a push type takes it from the topic. Broadcasts accept only `liveactivity`, ignoring case,
    /// because Apple's own texts spell it in three ways (Docs/APNs.md 3.2).
    func checkPushType(_ inquiry: inout Inquiry) throws(SimulatedRefusal) {
        if inquiry.isDevicePush {
            guard let name = inquiry.fields.pushType else {
                let isLive = inquiry.fields.topic?.hasSuffix(PushType.liveActivitySuffix) ?? false
                inquiry.pushType = isLive ? .liveactivity : .alert
                return
            }
            guard let type = PushType(rawValue: name) else { throw SimulatedRefusal(.invalidPushType) }
            inquiry.pushType = type
        } else {
            guard let name = inquiry.fields.pushType else { throw SimulatedRefusal(.missingPushType) }
            guard name.lowercased() == PushType.liveactivity.rawValue else { throw SimulatedRefusal(.invalidPushType) }
        }
    }

    func checkTopic(_ inquiry: inout Inquiry) throws(SimulatedRefusal) {
        // The topic may be omitted only with a certificate that lists exactly one.
        let onlyTopic = inquiry.certificate.flatMap { $0.topics.count == 1 ? $0.topics.first : nil }
        guard let topic = inquiry.fields.topic ?? onlyTopic else { throw SimulatedRefusal(.missingTopic) }
        guard !topic.isEmpty, topic.utf8.allSatisfy(isTopicByte) else { throw SimulatedRefusal(.badTopic) }
        guard let bundle = inquiry.pushType.bundleID(in: topic), let app = apps[String(bundle)],
            inquiry.covers(app, topic: topic)
        else { throw SimulatedRefusal(.topicDisallowed) }
        inquiry.app = app
    }

    func checkBundleID(_ inquiry: inout Inquiry) throws(SimulatedRefusal) {
        guard let bundle = inquiry.route?.bundleID else { return }
        if bundle.hasSuffix(PushType.liveActivitySuffix) { throw SimulatedRefusal(.topicDisallowed) }
        guard let app = apps[bundle], inquiry.covers(app, topic: app.liveActivityTopic)
        else { throw SimulatedRefusal(.topicMismatch) }
        inquiry.app = app
    }

    func checkPriority(_ inquiry: Inquiry) throws(SimulatedRefusal) {
        guard let priority = inquiry.fields.priority else {
            if !inquiry.isDevicePush, rules.readings.refusesIncompleteBroadcasts {
                throw SimulatedRefusal(.badPriority)
            }
            return
        }
        guard priority == "10" || priority == "5" || priority == "1" else { throw SimulatedRefusal(.badPriority) }
    }

    func checkExpiration(_ inquiry: inout Inquiry) throws(SimulatedRefusal) {
        guard let text = inquiry.fields.expiration else {
            if inquiry.isDevicePush { return }
            if rules.readings.refusesIncompleteBroadcasts { throw SimulatedRefusal(.badExpirationDate) }
            inquiry.expirationMilliseconds = 0
            return
        }
        guard let seconds = Int64(text), (0...Int64.max / 1000).contains(seconds)
        else { throw SimulatedRefusal(.badExpirationDate) }
        inquiry.expirationMilliseconds = seconds * 1000
    }

    func checkCollapseID(_ inquiry: Inquiry) throws(SimulatedRefusal) {
        if let id = inquiry.fields.collapseID, id.utf8.count > Limits.collapseIDBytes {
            throw SimulatedRefusal(.badCollapseID)
        }
    }

    func checkPayloadReadable(_ inquiry: Inquiry) throws(SimulatedRefusal) {
        guard rules.readings.refusesUnreadableBodies else { return }
        if parsed(inquiry.request.body)?.object == nil { throw SimulatedRefusal(.badRequestPayload) }
    }

    func checkDeviceToken(_ inquiry: inout Inquiry) throws(SimulatedRefusal) {
        guard case .device(let text) = inquiry.route else { return }
        let token = text.lowercased()
        let isHex = token.utf8.count % 2 == 0 && token.utf8.allSatisfy { Hex.value(of: $0) != nil }
        guard isHex, Limits.tokenBytes.contains(token.utf8.count / 2) else { throw SimulatedRefusal(.badDeviceToken) }
        if let denial = faults.denial, denial != .channelNotRegistered {
            throw SimulatedRefusal(denial, sinceMilliseconds: denial.status == 410 ? inquiry.now : nil, isOrdered: true)
        }
        inquiry.token = token
        guard let known = tokens[token] else {
            if rules.acceptsUnknownTokens { return }
            throw SimulatedRefusal(.badDeviceToken)
        }
        if known.life == .foreign { throw SimulatedRefusal(.badDeviceToken) }
    }

    /// A Live Activity token takes its app's Live Activity topic, an ordinary token any other of its app.
    func checkTokenTopic(_ inquiry: Inquiry) throws(SimulatedRefusal) {
        guard let token = tokens[inquiry.token] else { return }
        let isOrdinary = if case .ordinary = token.kind { true } else { false }
        guard token.bundleID == inquiry.app?.bundleID, isOrdinary == (inquiry.pushType != .liveactivity)
        else { throw SimulatedRefusal(.deviceTokenNotForTopic) }
    }

    func checkTokenLife(_ inquiry: Inquiry) throws(SimulatedRefusal) {
        guard let token = tokens[inquiry.token] else { return }
        switch token.life {
        case .unregistered(let since): throw SimulatedRefusal(.unregistered, sinceMilliseconds: since)
        case .expired(let since): throw SimulatedRefusal(.expiredToken, sinceMilliseconds: since)
        case .active, .foreign: break
        }
        guard rules.readings.endedTokensAreUnregistered, case .update(let index) = token.kind,
            let end = activities[index].lifetime.end(by: inquiry.now)
        else { return }
        throw SimulatedRefusal(.unregistered, sinceMilliseconds: end.at)
    }

    mutating func checkOperationRate(_ inquiry: Inquiry) throws(SimulatedRefusal) {
        guard let burst = rules.manageBurst, let app = inquiry.app else { return }
        let isTaken = operations[app.bundleID, default: Bucket()].charge(
            burst: burst, refillMilliseconds: rules.pushRefillMilliseconds, nowMilliseconds: inquiry.now)
        if !isTaken { throw SimulatedRefusal(.tooManyRequests) }
    }

    mutating func checkRate(_ inquiry: Inquiry) throws(SimulatedRefusal) {
        guard let burst = rules.pushBurst else { return }
        let refill = rules.pushRefillMilliseconds
        let taken: Bool?
        if inquiry.isDevicePush {
            taken = tokens[inquiry.token]?.bucket.charge(
                burst: burst, refillMilliseconds: refill, nowMilliseconds: inquiry.now)
        } else {
            taken = channels[inquiry.fields.channelID ?? ""]?.bucket.charge(
                burst: burst, refillMilliseconds: refill, nowMilliseconds: inquiry.now)
        }
        if taken == false { throw SimulatedRefusal(.tooManyRequests) }
    }
}

/// Bundle IDs and their suffixes consist of these.
private func isTopicByte(_ byte: UInt8) -> Bool {
    switch byte {
    case UInt8(ascii: "a")...UInt8(ascii: "z"), UInt8(ascii: "A")...UInt8(ascii: "Z"),
        UInt8(ascii: "0")...UInt8(ascii: "9"), UInt8(ascii: "."), UInt8(ascii: "-"):
        true
    default: false
    }
}
