internal import CarillonDelivery

/// The plan `fallbacks`: starts ask for a fallback, and devices have ordinary tokens. Their push-to-start tokens come
/// late, die, or never come.
extension World {
    mutating func plotFallbacks() {
        guard !startDevices.isEmpty, scheme.dice.chance(perMille: 8) else { return }
        let device = startDevices[scheme.dice.below(startDevices.count)]
        device.isDead = true
        apple.kill(token: device.token, now: SimulatedClock.start + time)
    }

    /// For three seconds of eight, so that crashes and handoffs meet notifications that wait for their retry.
    var putsOffFallbacks: Bool { scheme.plan == .fallbacks && time < options.chaosMilliseconds && time % 8_000 < 3_000 }

    mutating func addOrdinaryToken(_ device: StartDevice) {
        let app = producers[device.producer].app
        device.ordinaryToken = apple.addOrdinaryToken(app: app, device: device.device)
        plan(.retry(.ordinary(device: device.index)), after: 700 + scheme.dice.below(5_000))
    }

    mutating func noteAlertOffer(_ item: PushItem, _ places: [Destination]) {
        for place in places where !item.isRecall {
            if let (device, instance) = alert(of: item, at: place) { device.lastOffers[instance] = place.kind }
        }
    }

    /// P5: for each instance and device, APNs accepts at most one start and one fallback alert. It accepts both only if
    /// the start was offered after the fallback, for a token that came late.
    mutating func checkAlert(_ push: PushUnderWay) {
        guard let (device, instance) = alert(of: push.item, at: push.destination) else { return }
        let kind = push.destination.kind
        if kind == .ordinaryToken { report.fallbacks += 1 }
        let isRepeated = !device.alerts[instance, default: []].insert(kind).inserted
        guard isRepeated || device.alerts[instance]?.count == 2 && device.lastOffers[instance] != .startToken else {
            return
        }
        let text: String = isRepeated ? "twice by its \(kind)" : "by its start and then by a fallback"
        fail(.alertsOnce, nodes[push.node], "name \(device.producer)#\(instance) rings on a device \(text)")
    }

    private func alert(of item: PushItem, at place: Destination) -> (device: StartDevice, instance: Int)? {
        let address = place.address
        guard let device = startDevices.first(where: { $0.token == address || $0.ordinaryToken == address }),
            let instance = EventMark.alertField("title", in: item.payload)
        else { return nil }
        return (device, instance)
    }

    /// I17: a start that nothing disturbed rings in one of the two ways on every device with an ordinary token.
    mutating func checkFallbacks(_ producer: Int, _ instance: Int, startedAt at: Int64) {
        for device in startDevices where device.producer == producer && device.alerts[instance] == nil {
            guard let since = device.ordinarySince, since + Self.startMilliseconds <= at else { continue }
            return fail(
                .lastStateArrives, nil,
                "name \(producer)#\(instance) was started at \(at) ms, and a device got neither start nor fallback")
        }
    }
}
