internal import CarillonDelivery
internal import LiveActivity
internal import Wire

/// I33: a start reaches its audience and nobody else. P5, I15 and I17 cover the fans' phones like all others.
extension World {
    private func fan(at place: Destination) -> Fan? { fans.first { $0.device.token == place.address } }

    /// Checks a push as it is written. Requests may overtake each other, so a start is wrong only if the end or the
    /// dismissal was confirmed before the fan asked for anything that makes it eligible.
    mutating func checkAudience(_ node: SimulatedNode, _ place: Destination, _ mark: EventMark) {
        for fan in fans where isCalm && fan.device.leftAt ?? time < time - Self.startMilliseconds {
            let tokens: [[UInt8]?] = [fan.device.token] + fan.signedOutPhones.map(\.token)
            guard tokens.contains(place.address) else { continue }
            return fail(.deletedStaysDeleted, node, "writes \(mark) to \(fan.user), who has signed out")
        }
        guard place.kind == .startToken, let fan = fan(at: place) else { return }
        guard fan.device.producer == mark.producer, let since = fan.eligibleSince(mark.instance) else {
            return fail(.audienceIsStarted, node, "starts \(mark) for \(fan.user), who is not in its audience")
        }
        if producer(of: mark).endConfirmedAt[mark.instance] ?? .max < since {
            fail(.audienceIsStarted, node, "starts \(mark) for \(fan.user), who came after its end")
        }
        if fan.requests[.dismiss(instance: mark.instance)]?.confirmedAt ?? .max < since {
            fail(.audienceIsStarted, node, "starts \(mark) for \(fan.user), who has dismissed it")
        }
    }

    /// A removal is no published event. It may go only to an earlier instance's card, or a fan that has asked for it.
    mutating func checkSignOutEnd(_ node: SimulatedNode, _ place: Destination) {
        if let phone = audience[place]?.first, phone.instance < producers[phone.producer].instance { return }
        let device: Int? = audience[place]?.first?.device
        guard !fans.contains(where: { $0.device.device == device && $0.requests[.signOut] != nil }) else { return }
        fail(.audienceIsStarted, node, "ends an activity on a device that has not signed out")
    }

    /// The repeat of an end is quiet, and goes only to the channel of the instance that it ends.
    mutating func checkRepeatedEnd(_ node: SimulatedNode, _ place: Destination, _ item: PushItem) {
        guard let mark = EventMark(in: item.payload), item.quiet, place.kind == .channel,
            audience[place]?.allSatisfy({ ($0.producer, $0.instance) == (mark.producer, mark.instance) }) != false
        else { return fail(.audienceIsStarted, node, "repeats an end with its alert, or for another instance") }
    }

    mutating func noteAcceptedForFans(_ push: PushUnderWay, _ mark: EventMark) {
        if push.destination.kind == .channel { scheme.lastBroadcasts[push.destination.address] = time }
        fan(at: push.destination)?.acceptedAt[mark.instance] = time
    }

    /// An activity has begun on a fan's device. `channel` is nil if it has a token.
    mutating func began(_ phone: Phone, of fan: Fan, channel: [UInt8]?) {
        phone.isDead = fan.requests[.signOut] != nil || fan.requests[.dismiss(instance: phone.instance)] != nil
        guard let channel else { return }
        guard !fan.osVersion.isEmpty, !fan.osVersion.hasPrefix("17") else {
            return fail(.audienceIsStarted, nil, "\(fan.user) has iOS '\(fan.osVersion)' and was given a channel")
        }
        let place = Destination(kind: .channel, app: 0, address: channel)
        let isShared = audience[place]?.contains { ($0.producer, $0.instance) != (phone.producer, phone.instance) }
        guard !checks.channels.isForeign(channel), isShared != true else {
            return fail(.channelsAreOwn, nil, "\(fan.user) was given the channel of another activity")
        }
        phone.isRegistered = true
        add(phone, at: place)
        // Broadcasts are repeated for starts that take up to five seconds. A slower one misses an update for good.
        let acceptedAt: Int64 = fan.acceptedAt[phone.instance] ?? time
        if time - acceptedAt > 5_000, scheme.lastBroadcasts[channel] ?? .min >= acceptedAt { phone.missBroadcast() }
    }

    // MARK: At rest

    /// Asks for the start records of each running instance, which `checkRecords` compares with the devices.
    mutating func checkFans() {
        for fan in fans where fan.signedOutPhones.contains(where: { !apple.shown(activity: $0.activity).hasEnded }) {
            fail(.lastStateArrives, nil, "\(fan.user) has signed out, and an activity with a token has not ended")
        }
        for producer in producers where producer.startsByTopic && producer.acknowledged[producer.instance] != nil {
            scheme.unreadRecords.insert(producer.index)
            attempt(.records(producer: producer.index))
        }
        let end: Int64 = time + 15_000
        while violation == nil, !scheme.unreadRecords.isEmpty, time < end { advance(to: time + 50) }
        if !scheme.unreadRecords.isEmpty { fail(.liveness, nil, "`activity` is not answered at rest") }
    }

    /// Every fan of the audience is started, or recorded as `unknown` if a fault can explain that.
    mutating func checkRecords(_ records: [StartView], of producer: Producer) {
        scheme.unreadRecords.remove(producer.index)
        let instance = producer.instance
        for fan in fans where fan.device.producer == producer.index && fan.owedSince(instance) != nil {
            report.startsOwed += 1
            let state: String = records.first { $0.user == fan.user }?.state ?? "missing"
            let since: Int64 = max(fan.eligibleSince(instance) ?? 0, producer.startedAt[instance] ?? 0)
            let metFaults =
                placesEveryShard || since < options.chaosMilliseconds + Self.startMilliseconds
                || scheme.startsSufferedAt.contains { $0 >= since }
            let phone: Phone? = fan.device.phones[instance].map { phones[$0] }
            let expected: String? = phone.map { $0.token == nil ? "channel" : "joined" }
            guard state != expected, !metFaults || state != "unknown" && (state != "pending" || expected != "joined")
            else { continue }
            fail(
                .audienceIsStarted, nil,
                "name \(producer.index)#\(instance) has \(phone == nil ? "not " : "")begun for \(fan.user),"
                    + " whose record is \(state)")
        }
    }
}

extension PushItem {
    var isSignOutEnd: Bool { offer.subject == .dismissal }
    var isRepeatedEnd: Bool { offer.subject == .reminder && event == .end }
}
