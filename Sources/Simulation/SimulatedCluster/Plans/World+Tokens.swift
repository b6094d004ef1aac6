internal import CarillonDelivery
internal import Wire

/// The plan `tokens`: apps unregister their tokens before the producer ends the activity, and some register again.
extension World {
    mutating func plotTokens() {
        guard time >= scheme.restsUntil else { return }
        scheme.restsUntil = time + scheme.dice.between(200, 1_500)
        let following = phones.filter { $0.token != nil && $0.isRegistered && $0.isSettled && !$0.isDead }
        let devices = startDevices.filter { $0.registeredAt != nil && $0.isSettled }
        if !devices.isEmpty, scheme.dice.chance(perMille: 100) {
            return attempt(.deviceLeaves(devices[scheme.dice.below(devices.count)].index))
        }
        guard !following.isEmpty else { return }
        let phone = following[scheme.dice.below(following.count)]
        phone.reason = [nil, nil, .dismissed, .ended][scheme.dice.below(4)]
        attempt(.unregister(phone: phone.index))
    }

    /// Counts a request to register or unregister a token.
    mutating func noteRequest(_ wish: Attempt.Wish) {
        switch wish {
        case .register(let phone): phones[phone].askToRegister()
        case .unregister(let phone): phones[phone].requests += 1
        case .device(let device), .deviceLeaves(let device):
            startDevices[device].requests += 1
            if !fans.isEmpty, fans[device].tokenAskedAt == nil { fans[device].tokenAskedAt = time }
        case .fan(let fan, let request):
            fans[fan].requests[request, default: Fan.Progress(askedAt: time)].attempts += 1
        case .publish, .channel, .ordinary, .status, .records: break
        }
    }

    /// Records that a phone's token was unregistered, and sometimes schedules a new registration.
    mutating func left(_ phone: Phone) {
        phone.leave(after: producers[phone.producer].number)
        guard phone.isSettled, phone.reason == nil, scheme.dice.chance(perMille: 600) else { return }
        plan(.retry(.register(phone: phone.index)), after: scheme.dice.between(100, 8_000))
    }

    // MARK: Push-to-start tokens

    mutating func left(_ device: StartDevice) {
        device.leave(at: time)
        guard device.isSettled, scheme.dice.chance(perMille: 600) else { return }
        plan(.retry(.device(device.index)), after: scheme.dice.between(100, 8_000))
    }

    /// I19: after healing, no start is sent to a device that unregistered its token several seconds earlier.
    private mutating func checkStart(_ node: SimulatedNode, _ place: Destination, _ mark: EventMark) {
        guard let device = startDevices.first(where: { $0.token == place.address }), let leftAt = device.leftAt,
            device.requests == 0, let madeAt = producer(of: mark).startedAt[mark.instance],
            madeAt >= max(leftAt, options.chaosMilliseconds) + Self.startMilliseconds
        else { return }
        fail(.deletedStaysDeleted, node, "starts \(mark) on a device whose token was taken off at \(leftAt) ms")
    }

    /// I19: a token gets no event that was made after it was unregistered, even if the owner has restarted or changed.
    mutating func checkFollows(_ node: SimulatedNode, _ place: Destination, _ mark: EventMark) {
        guard scheme.plan == .tokens else { return }
        if place.kind == .startToken { return checkStart(node, place, mark) }
        guard place.kind == .token else { return }
        for phone in audience[place] ?? [] where phone.instance == mark.instance {
            guard let last = phone.leftAfter, mark.number > last else { continue }
            return fail(
                .deletedStaysDeleted, node, "writes \(mark) to a token that was taken off when \(last) was the newest")
        }
    }
}
