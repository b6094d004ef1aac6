package import LiveActivity

/// The fixed part of a card, as the app reads it from `Activity.attributes`.
package struct CardAttributes: Hashable, Sendable {
    /// The type of a push-to-start token that starts cards of every type.
    package static let anyType: String = "*"

    package let type: String
    package let json: [UInt8]

    package init(type: String, json: [UInt8]) {
        self.type = type
        self.json = json
    }
}

/// What the app, the user and iOS do on a phone. A method that throws leaves the phone unchanged.
extension SimulatedAPNs {
    /// Changes a phone's version and switches. Turning Live Activities off removes its cards.
    package mutating func setProfile(_ profile: PhoneProfile, device: Int, now: Int64) throws(PopulationFault) {
        guard devices.indices.contains(device) else { throw .unknownDevice }
        devices[device].profile = profile
        guard !profile.activitiesEnabled else { return }
        for index in devices[device].activities { try endActivity(index, by: .user, immediately: true, now: now) }
    }

    /// Starts an activity as `Activity.request` does, with an update token unless it has a channel. Returns its index.
    package mutating func startActivity(
        _ attributes: CardAttributes, state: [UInt8], channel: String?, bundleID: String, device: Int, now: Int64
    ) throws(PopulationFault) -> Int {
        let token = try newToken(bundleID, device, 32)
        try devices[device].profile.checkStart(onChannel: channel != nil)
        if let channel, channels[channel]?.bundleID != bundleID { throw .unknownChannel }
        let schema = schemaIndex(attributes.type)
        if let schema {
            let json = attributes.json
            guard schemas[schema].decodesAttributes(json.span), schemas[schema].decodesState(state.span) else {
                throw .refused("the attributes or the state do not decode as \(attributes.type)")
            }
        }
        var activity = Activity(
            device: device, bundleID: bundleID, way: channel.map { .channel($0) } ?? .token(token), schema: schema)
        activity.attributes = attributes
        sequence += 1
        activity.beginLocally(
            Message(
                sequence: sequence, event: .start, timestampSeconds: nil, state: state, alertIdentity: nil, alert: [],
                acceptedAtMilliseconds: now, timing: Message.Timing(), verdicts: []))
        guard let index = add(activity, now) else { throw .full }
        return index
    }

    /// Ends an activity on the phone. APNs does not learn of it.
    package mutating func endActivity(
        _ index: Int, by cause: CardLifetime.Cause, immediately: Bool, now: Int64
    ) throws(PopulationFault) {
        guard activities.indices.contains(index) else { throw .unknownActivity }
        activities[index].lifetime.finish(cause, dismissalAt: immediately ? now : nil, now: now)
    }

    /// Applies a payload as `Activity.update` and `end` do, unless the card already shows one that is as new. The push
    /// with this timestamp still applies if it arrives later.
    package mutating func showInApp(_ payload: [UInt8], timestampSeconds: Int64, activity index: Int, now: Int64) {
        guard activities.indices.contains(index), let reading = PayloadReading(payload),
            timestampSeconds > activities[index].timestampSeconds ?? 0
        else { return }
        sequence += 1
        let message = Message(
            sequence: sequence, event: reading.event == .end ? .end : .update, timestampSeconds: timestampSeconds - 1,
            state: reading.state, alertIdentity: nil, alert: [], acceptedAtMilliseconds: now, timing: reading.timing,
            verdicts: activities[index].schema.map { [verdict($0, reading.state, false)] } ?? [])
        var uncounted = Counters()
        activities[index].receive(message, obeying: nil, nowMilliseconds: now, counting: &uncounted)
    }

    package func lastAlert(ofActivity index: Int) -> Message? { activities[index].lastAlert }

    /// Replaces an activity's update token, and returns the new one.
    package mutating func rotateToken(ofActivity index: Int) throws(PopulationFault) -> String {
        guard activities.indices.contains(index) else { throw .unknownActivity }
        guard case .token(let old) = activities[index].way, var record = tokens[old] else {
            throw .refused("activity \(index) is on a channel and has no token")
        }
        let token = try newToken(record.bundleID, activities[index].device, old.utf8.count / 2)
        record.life = .active
        tokens[token] = record
        tokens[old]?.isReplaced = true
        activities[index].way = .token(token)
        if let place = issuedTokens.firstIndex(of: old) { issuedTokens[place] = token }
        return token
    }

    /// Gives a phone a push-to-start token that replaces its earlier ones for this type.
    package mutating func rotateStartToken(
        bundleID: String, device: Int, attributesType: String
    ) throws(PopulationFault) -> String {
        let kind = SimulatedToken.Kind.start(device: device, attributesType: attributesType)
        let earlier = tokens.filter { $0.value.kind == kind && $0.value.bundleID == bundleID }
        let token = try addStartToken(bundleID: bundleID, device: device, attributesType: attributesType)
        for old in earlier.keys { tokens[old]?.isReplaced = true }
        return token
    }

    /// Where a real phone may differ, for the latest start and the latest push to each visible card.
    package func doubts(on device: Device, now: Int64) -> [PhoneDoubt] {
        let visible: [Int] = device.activities.filter { activities[$0].lifetime.status(at: now) != .dismissed }
        return PhoneDoubt.allCases.filter((device.doubts + visible.flatMap { activities[$0].doubts }).contains)
    }

    /// The phone's record up to the last `advance`.
    package func coverage(of device: Device) -> Coverage {
        Coverage(of: device.activities.map { activities[$0].lifetime }, now: clockMilliseconds)
    }

    /// Whether a phone can take this card. Ended cards take no room.
    func hasRoom(for activity: Activity, _ now: Int64) -> Bool {
        let device = devices[activity.device]
        if case .channel = activity.way, !device.profile.supportsChannels { return false }
        guard device.profile.activitiesEnabled else { return false }
        return runningCardCount(on: activity.device, now) < device.profile.runningCardsMax
    }

    func runningCardCount(on device: Int, _ now: Int64) -> Int {
        devices[device].activities.count { !activities[$0].hasEnded(by: now) }
    }

    /// Dismisses the oldest ended card if the screen has no place for another.
    mutating func makeRoom(on device: Int, _ now: Int64) {
        let visible: [Int] = devices[device].activities.filter { activities[$0].lifetime.status(at: now) != .dismissed }
        guard visible.count >= devices[device].profile.runningCardsMax,
            let ended = visible.first(where: { activities[$0].hasEnded(by: now) })
        else { return }
        try? endActivity(ended, by: .timeLimit, immediately: true, now: now)
    }

    /// Charges a start to the phone's budget. Returns false if the phone drops it.
    mutating func admitStart(on device: Int, _ now: Int64) -> Bool {
        let profile = devices[device].profile
        let phones = rules.phones
        guard profile.activitiesEnabled, profile.supportsPushToStart else { return false }
        guard phones.isRealistic || profile.hasStartBudget else { return true }
        if phones.spend(&devices[device].startBudget, size: phones.startBudget, now: now) { return true }
        counters.overBudget += 1
        return false
    }

    /// Charges a priority-10 update of a running card to the phone's budget. Returns false if the phone drops it.
    mutating func admit(_ message: Message, toActivity index: Int, _ now: Int64) -> Bool {
        guard rules.phones.isRealistic, message.event == .update, !message.timing.isLowPriority,
            !activities[index].hasEnded(by: now)
        else { return true }
        let device = activities[index].device
        let phones = rules.phones
        let size = devices[device].profile.frequentUpdates ? phones.updateBudget : phones.reducedUpdateBudget
        if phones.spend(&devices[device].updateBudget, size: size, now: now) { return true }
        counters.overBudget += 1
        return false
    }
}
