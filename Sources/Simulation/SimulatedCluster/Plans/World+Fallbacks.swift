internal import Delivery

/// The plan `fallbacks`: starts ask for a fallback, and devices have ordinary tokens. Their push-to-start tokens come
/// late, die, or never come.
extension World {
    mutating func plotFallbacks() {
        guard !startDevices.isEmpty, scheme.dice.chance(perMille: 8) else { return }
        let device = startDevices[scheme.dice.below(startDevices.count)]
        device.isDead = true
        apple.kill(token: device.token, now: SimulatedClock.start + time)
    }

    mutating func addOrdinaryToken(_ device: StartDevice) {
        let app = producers[device.producer].app
        device.ordinaryToken = apple.addOrdinaryToken(app: app, device: device.device)
        plan(.retry(.ordinary(device: device.index)), after: 700 + scheme.dice.below(5_000))
    }

    /// P5: for each instance, APNs takes either the start or the fallback alert for a device, and only once.
    mutating func checkRing(_ push: PushUnderWay) {
        let address = push.destination.address
        guard let device = startDevices.first(where: { $0.token == address || $0.ordinaryToken == address }),
            // The alert's title is the instance, and has the first digits of both payloads.
            let instance = push.item.payload.split(whereSeparator: { !(0x30...0x39).contains($0) }).first
                .flatMap({ Int(String(decoding: $0, as: UTF8.self)) })
        else { return }
        if push.destination.kind == .ordinaryToken { report.fallbacks += 1 }
        guard let before = device.rings.updateValue(push.destination.kind, forKey: instance) else {
            return
        }
        fail(
            .ringsOnce, nodes[push.node],
            "name \(device.producer)#\(instance) rings on a device by its \(before) and by its"
                + " \(push.destination.kind)")
    }

    /// I17: a start that nothing disturbed rings in one of the two ways on every device with an ordinary token.
    mutating func checkFallbacks(_ producer: Int, _ instance: Int, startedAt at: Int64) {
        for device in startDevices where device.producer == producer && device.rings[instance] == nil {
            guard let since = device.ordinarySince, since + Self.startMilliseconds <= at else { continue }
            return fail(
                .lastStateArrives, nil,
                "name \(producer)#\(instance) was started at \(at) ms, and a device got neither start nor fallback")
        }
    }
}
