internal import CarillonActivityTypes
internal import CarillonCluster
internal import CarillonCoordination
internal import CarillonDelivery
internal import Wire

/// Push-to-start: registers the tokens of devices, tracks the activities that start on them, and checks both.
extension World {
    /// The time allowed, without faults, for a start to reach its device or for a device's token to reach all nodes. In
    /// milliseconds.
    static var startMilliseconds: Int64 { 5_000 }

    /// The devices of a producer's user; one of them registers late. A third, for fallbacks, never registers its
    /// push-to-start token.
    mutating func addStartDevices(_ producer: Int) {
        let app = producers[producer].app
        for number in 0..<(scheme.plan == .fallbacks ? 3 : 2) {
            guard let made = apple.addStartDevice(app: app, attributesType: StartDevice.attributesType) else { return }
            let name = DeviceName(app: app, user: StartDevice.user(producer), device: Array("d\(number)".utf8))
            let device = StartDevice(
                index: startDevices.count, producer: producer, device: made.device, name: name, token: made.token)
            startDevices.append(device)
            if scheme.plan == .fallbacks { addOrdinaryToken(device) }
            guard number < 2 else { continue }
            let wait = number == 0 ? dice.between(0, 500) : dice.between(0, 40_000)
            plan(.retry(.device(device.index)), after: 700 + wait)
        }
    }

    /// Adds a phone for each newly started activity, and schedules the registration of its update token.
    mutating func takeStarted() {
        for start in apple.takeStarted() {
            guard let device = startDevices.first(where: { $0.device == start.device }),
                let mark = EventMark(in: Array("\"content-state\":".utf8) + apple.shown(activity: start.activity).state)
            else { return fail(.liveness, nil, "an activity began that nobody asked for") }
            trace(nil, "name \(mark.producer)#\(mark.instance) begins on a device")
            guard device.phones[mark.instance] == nil else {
                return fail(.alertsOnce, nil, "name \(mark.producer)#\(mark.instance) began twice on a device")
            }
            report.starts += 1
            let phone = Phone(
                index: phones.count, producer: mark.producer, instance: mark.instance, device: start.device,
                activity: start.activity, token: start.token, name: device.name)
            device.phones[mark.instance] = phone.index
            if !fans.isEmpty { began(phone, of: fans[device.index], channel: start.channel) }
            guard let token = start.token else { continue }
            add(phone, at: Destination(kind: .token, app: producer(of: mark).app, address: token))
            plan(.retry(.register(phone: phone.index)), after: dice.between(100, 3_000))
        }
    }

    // MARK: Checks

    /// I16 for starts. If the newest update has expired, a start carries its own state, since no other is kept.
    mutating func checkStartOrder(_ node: SimulatedNode, _ mark: EventMark, _ item: PushItem) {
        let producer = producer(of: mark)
        guard producer.startsByPush else { return }
        let problem = checks.deliveries.follows(mark, item, in: node.partitions[item.keyHandle]) {
            producer.mayEndExpired($0.instance, from: $0.number)
        }
        if let problem { fail(problem.0, node, problem.1) }
    }

    /// Checks that every node that owns a shard knows the registered push-to-start tokens and none of the unregistered
    /// ones, since any owner may have to send a start.
    mutating func checkDeviceTokens() {
        for device in startDevices where device.registeredAt == nil && device.leftAt != nil {
            for node in nodes where owns(node) {
                guard
                    node.core.deviceToken(
                        of: device.name, .startToken, attributesType: StartDevice.attributesType) != nil
                else { continue }
                return fail(
                    .deletedStaysDeleted, node,
                    "a push-to-start token of name \(device.producer) was taken off and is known here")
            }
        }
        for device in startDevices where device.registeredAt != nil && !device.isDead {
            for node in nodes where owns(node) {
                let found = node.core.deviceToken(
                    of: device.name, .startToken, attributesType: StartDevice.attributesType)
                guard found?.address != device.token else { continue }
                let isKeeper = node.core.state.placement.owner(of: Shard.registry) == node.id
                return fail(
                    isKeeper ? .acknowledgedIsReplicated : .replicasAgree, node,
                    "a push-to-start token of name \(device.producer) was registered and is "
                        + (found == nil ? "not known" : "another one") + " here")
            }
        }
    }

    private func owns(_ node: SimulatedNode) -> Bool {
        let id = node.id
        return shards.contains { node.core.state.placement.owner(of: $0) == id }
    }

    /// Checks that an acknowledged start made after healing reached every device whose token was registered in time.
    mutating func checkStarts() {
        // With thousands of shards, rebalancing continues long after healing.
        guard !placesEveryShard else { return }
        for producer in producers where producer.startsByPush && !isHeldUp(producer.index) {
            for (instance, at) in producer.startedAt.sorted(by: { $0.key < $1.key }) {
                guard at >= options.chaosMilliseconds + Self.startMilliseconds, time >= at + Self.startMilliseconds,
                    producer.acknowledged[instance] != nil
                else { continue }
                // An activity that ends before its start is sent is never started.
                if let end = producer.endedAt[instance], end < at + Self.startMilliseconds { continue }
                if scheme.startsSufferedAt.contains(where: (at..<at + Self.startMilliseconds).contains) { continue }
                checkFallbacks(producer.index, instance, startedAt: at)
                for device in startDevices where device.producer == producer.index && !device.isDead {
                    let owedSince: Int64? = fans.isEmpty ? device.registeredAt : fans[device.index].owedSince(instance)
                    guard let since = owedSince, since + Self.startMilliseconds <= at else { continue }
                    report.startsOwed += 1
                    guard device.phones[instance] == nil else { continue }
                    return fail(
                        .lastStateArrives, nil,
                        "name \(producer.index)#\(instance) was acknowledged as started at \(at) ms and did not begin"
                            + " on a device that was registered at \(since) ms")
                }
            }
        }
    }
}
