internal import CarillonDelivery

/// Devices and the activities on them.
extension World {
    private var wall: Int64 { SimulatedClock.start + time }

    /// Tokens belong to one instance of an activity: each instance gets devices of its own, the first at once.
    mutating func addPhones(_ producer: Producer, instance: Int) {
        let throttles = scheme.plan == .followers || scheme.plan == .expiry
        for number in 0..<(scheme.plan == .followers ? 2 : 1 + dice.below(2)) {
            guard let made = apple.addActivity(app: producer.app, now: wall) else { return }
            let phone = Phone(
                index: phones.count, producer: producer.index, instance: instance, device: made.device,
                activity: made.activity, token: made.token, isSlow: throttles && number == 1)
            add(phone, at: Destination(kind: .token, app: producer.app, address: made.token))
            let wait = number == 0 ? 0 : dice.between(0, 8_000)
            plan(.retry(.register(phone: phone.index)), after: 700 + wait)
            if !isHealed, dice.chance(perMille: 50) { plan(.die(phone: phone.index), after: dice.below(20_000)) }
            goOffline(phone)
        }
    }

    /// The channel exists: devices follow it.
    mutating func made(_ producer: Producer, _ id: [UInt8]) {
        guard producer.channelID == nil else { return }
        producer.channelID = id
        if let problem = checks.channels.made(producer.index, id) { return fail(.acceptedSurvives, nil, problem) }
        addFollowers(of: producer, to: id)
    }

    mutating func addFollowers(of producer: Producer, to id: [UInt8]) {
        let place = Destination(kind: .channel, app: producer.app, address: id)
        guard !checks.channels.isForeign(id) else {
            return fail(.channelsAreOwn, nil, "name \(producer.index) was given a channel of another system")
        }
        for _ in 0..<2 {
            guard let follower = apple.addFollower(app: producer.app, channelID: id, now: wall) else {
                return fail(.acceptedSurvives, nil, "a channel was answered that APNs does not have")
            }
            let phone = Phone(
                index: phones.count, producer: producer.index, instance: 1, device: follower.device,
                activity: follower.activity)
            phone.isRegistered = true
            add(phone, at: place)
            // Without storage a device that is offline gets nothing afterwards.
            if producer.index % 4 == 0 { goOffline(phone) }
        }
    }

    mutating func add(_ phone: Phone, at place: Destination) {
        phones.append(phone)
        audience[place, default: []].append(phone)
    }

    private mutating func goOffline(_ phone: Phone) {
        guard faults.contains(.offline), !isHealed, dice.chance(perMille: 300) else { return }
        let from = dice.between(1_000, 20_000)
        plan(.online(phone: phone.index, false), after: from)
        plan(.online(phone: phone.index, true), after: from + dice.between(300, 9_000))
    }

    mutating func setOnline(_ phone: Phone, _ isOnline: Bool) {
        guard isOnline || !isHealed, phone.isOnline != isOnline else { return }
        phone.setOnline(isOnline, at: time)
        apple.setOnline(isOnline, device: phone.device, now: wall)
        planDelivery()
    }

    mutating func die(_ phone: Phone) {
        guard !isHealed, let token = phone.token else { return }
        phone.isDead = true
        apple.kill(token: token, now: wall)
    }
}
