internal import Cluster
internal import Delivery
internal import Wire

/// The plan `tokens`: apps unregister their tokens before the producer ends the activity, and some register again.
extension World {
    mutating func plotTokens() {
        guard time >= scheme.restsUntil else { return }
        scheme.restsUntil = time + scheme.dice.between(200, 1_500)
        let following = phones.indices.filter {
            phones[$0].token != nil && phones[$0].isRegistered && phones[$0].isSettled && !phones[$0].isDead
        }
        let devices = startDevices.indices.filter {
            startDevices[$0].registeredAt != nil && startDevices[$0].isSettled
        }
        if !devices.isEmpty, scheme.dice.chance(perMille: 100) {
            return attempt(.deviceLeaves(devices[scheme.dice.below(devices.count)]))
        }
        guard !following.isEmpty else { return }
        let phone = following[scheme.dice.below(following.count)]
        phones[phone].reason = [nil, nil, .dismissed, .ended][scheme.dice.below(4)]
        attempt(.unregister(phone: phone))
    }

    /// Counts a request to register or unregister a token.
    mutating func noteRequest(_ wish: Attempt.Wish) {
        switch wish {
        case .register(let phone):
            phones[phone].requests += 1
            phones[phone].leftAfter = nil
        case .unregister(let phone): phones[phone].requests += 1
        case .device(let device), .deviceLeaves(let device): startDevices[device].requests += 1
        case .publish, .channel, .ordinary, .status: break
        }
    }

    /// Records the answer to a request about a phone's token. If the request was retried, a duplicate may arrive at any
    /// time and look like a new request, so the phone makes no further changes.
    mutating func settle(_ phone: Int) {
        phones[phone].isSettled = phones[phone].requests == 1
        phones[phone].requests = 0
    }

    /// Records that a phone's token was unregistered, and sometimes schedules a new registration.
    mutating func left(_ phone: Int) {
        phones[phone].isRegistered = false
        phones[phone].leftAfter = producers[phones[phone].producer].number
        settle(phone)
        guard phones[phone].isSettled, phones[phone].reason == nil, scheme.dice.chance(perMille: 600) else { return }
        plan(.retry(.register(phone: phone)), after: scheme.dice.between(100, 8_000))
    }

    // MARK: Push-to-start tokens

    mutating func deviceRegistered(_ device: Int) {
        startDevices[device].registeredAt = time
        startDevices[device].leftAt = nil
        settleDevice(device)
    }

    mutating func deviceLeft(_ device: Int) {
        startDevices[device].registeredAt = nil
        startDevices[device].leftAt = time
        settleDevice(device)
        guard startDevices[device].isSettled, scheme.dice.chance(perMille: 600) else { return }
        plan(.retry(.device(device)), after: scheme.dice.between(100, 8_000))
    }

    private mutating func settleDevice(_ device: Int) {
        startDevices[device].isSettled = startDevices[device].requests == 1
        startDevices[device].requests = 0
    }

    /// I19: after healing, no start is sent to a device that unregistered its token several seconds earlier.
    private mutating func checkStart(_ node: Int, _ place: Destination, _ mark: EventMark) {
        guard let device = startDevices.first(where: { $0.token == place.address }), let leftAt = device.leftAt,
            let madeAt = producers[mark.producer].startedAt[mark.instance],
            madeAt >= max(leftAt, options.chaosMilliseconds) + Self.startMilliseconds
        else { return }
        fail(.deletedStaysDeleted, node, "starts \(mark) on a device whose token was taken off at \(leftAt) ms")
    }

    /// I19: a token gets no event that was made after it was unregistered, even if the owner has restarted or changed.
    mutating func checkFollows(_ node: Int, _ place: Destination, _ mark: EventMark) {
        guard scheme.plan == .tokens else { return }
        if place.kind == .startToken { return checkStart(node, place, mark) }
        guard place.kind == .token else { return }
        for phone in audience[place] ?? [] where phones[phone].instance == mark.instance {
            guard let last = phones[phone].leftAfter, mark.number > last else { continue }
            return fail(
                .deletedStaysDeleted, node, "writes \(mark) to a token that was taken off when \(last) was the newest")
        }
    }
}
