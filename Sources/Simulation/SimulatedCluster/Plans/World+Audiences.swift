internal import CarillonActivityTypes
internal import CarillonDelivery
internal import Codes
internal import Wire

/// The plan `audiences`: starts name two overlapping topics, and later starts add a topic and a user. Fans follow and
/// register late, dismiss the activity and sign out.
extension World {
    mutating func addFans(_ producer: Int) {
        let both: [String] = Fan.topics(of: producer)
        let red = [both[0]]
        let blue = [both[1]]
        let kinds: [(os: String, topics: [String], isGuest: Bool)] = [
            ("18.2", both, false), ("17.5", both, false), ("26.0", red, false), ("", blue, false),
            ("18.0", blue, false), ("17.2", red, false), ("18.2", both, false), ("18.2", [], true),
            ("18.2", ["t\(producer).green"], true), ("18.2", ["t\(producer).gray"], false),
        ]
        for (number, kind) in kinds.enumerated() {
            guard let made = apple.addStartDevice(app: 0, attributesType: StartDevice.attributesType) else { return }
            let name = DeviceName(app: 0, user: StartDevice.user(producer) + ".\(number)".utf8, device: Array("d".utf8))
            let device = StartDevice(
                index: startDevices.count, producer: producer, device: made.device, name: name, token: made.token)
            startDevices.append(device)
            fans.append(Fan(device, osVersion: kind.os, topics: kind.topics, isGuest: kind.isGuest))
            for wish in [Attempt.Wish.device(device.index), .fan(device.index, .profile)] {
                let isLate = number > 1 && scheme.dice.chance(perMille: 350)
                let latest: Int64 = isLate ? options.chaosMilliseconds + options.restMilliseconds / 3 : 500
                plan(.retry(wish), after: 700 + scheme.dice.below(latest))
            }
        }
    }

    /// Slows the other names down, which pays for the fans. One starter stops among the faults, so that no later event
    /// hides a lost start or state.
    mutating func shiftLoadToAudiences() {
        for producer in producers {
            producer.startsByTopic = producer.startsByPush
            guard producer.startsByPush else {
                producer.periodMilliseconds = max(producer.periodMilliseconds, 1_000)
                continue
            }
            producer.periodMilliseconds = scheme.dice.between(100, 1_200)
            producer.endsPerMille = producer.periodMilliseconds / 15
            guard producer.index % 2 == 0 else { continue }
            producer.stopsAt = scheme.dice.between(options.chaosMilliseconds / 2, options.chaosMilliseconds)
        }
    }

    mutating func plotAudiences() {
        let fan = fans[scheme.dice.below(fans.count)]
        let producer = producers[fan.device.producer]
        let index = fan.device.index
        let instance = producer.instance
        guard fan.requests[.signOut] == nil, producer.acknowledged[instance] != nil else { return }
        if fan.isGuest, fan.requests[.invite(instance: instance)] == nil {
            attempt(.fan(index, .invite(instance: instance)))
        } else if scheme.dice.chance(perMille: 50), fan.requests[.dismiss(instance: instance)] == nil {
            if let phone = fan.device.phones[instance] { phones[phone].isDead = true }
            attempt(.fan(index, .dismiss(instance: instance)))
        } else if scheme.dice.chance(perMille: 25) {
            signOut(fan)
        }
    }

    /// A fan signs out only when no duplicate of a registration can still arrive.
    private mutating func signOut(_ fan: Fan) {
        guard fan.device.isSettled, let profile = fan.requests[.profile], profile.confirmedAt != nil,
            profile.attempts == 1
        else { return }
        // The clocks of two nodes decide which tokens a sign-out covers.
        let margin: Int64 = faults.isDisjoint(with: [.clocks, .wrongClock]) ? 100 : 8_000
        for phone in phones where phone.device == fan.device.device && phone.token != nil {
            let isRunning = !phone.isDead && producers[phone.producer].endedAt[phone.instance] == nil
            if isRunning, phone.isSettled, phone.registeredAt < time - margin { fan.signedOutPhones.append(phone) }
            phone.isDead = true
        }
        attempt(.fan(fan.device.index, .signOut))
    }

    mutating func answered(_ request: Fan.Request, of fan: Fan, _ response: ProducerResponse) {
        switch (request, response) {
        case (_, .registered), (_, .acknowledged):
            fan.requests[request]?.confirmedAt = time
            if request == .signOut { fan.device.leave(at: time) }
        case (.invite(let instance), .never(Code.ended.slug))
        where producers[fan.device.producer].endedAt[instance] != nil:
            break
        case (.invite(let instance), .never) where fan.requests[.dismiss(instance: instance)] != nil: break
        case (_, .never(let text)): fail(.responsesAreTrue, nil, "\(request) of \(fan.user) is refused: \(text)")
        default: plan(.retry(.fan(fan.device.index, request)), after: dice.between(150, 500))
        }
    }
}
