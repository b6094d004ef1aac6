internal import CarillonDelivery
internal import Wire

/// A channel that both hosts of APNs deny from some time on.
struct LostChannel: Sendable {
    /// An ID that APNs does not have. It is asked for in the place of a denied one, so that APNs words the refusal.
    static let unknownID = Array("AAAAAAAAAAAAAAAAAAAAAA==".utf8)

    let id: [UInt8]
    let since: Int64
    /// When APNs knows the channel again; `Int64.max`: never.
    let until: Int64
    /// The channel that was made in its place, once something was sent there.
    var replacement: [UInt8]?
}

/// The fault `lostChannels`. A channel that is gone for 10 s is replaced and the newest state goes to the new one. A
/// channel that comes back gets the newest state too, whether it was replaced or not.
extension World {
    /// The shortest denial after which a channel may be replaced: 10 s, less an allowance for clock drift.
    private static var missedMilliseconds: Int64 { 9_500 }

    mutating func planLostChannels() {
        guard faults.contains(.lostChannels) else { return }
        var dice = Dice(seed: seed ^ 0x5851_f42d_4c95_7f2d)
        for producer in producers where producer.key.kind == .channel {
            guard producer.index == 0 || dice.chance(perMille: 400) else { continue }
            let length: Int64? = dice.chance(perMille: 400) ? nil : dice.between(500, 30_000)
            let at = dice.between(4_000, max(options.chaosMilliseconds / 2, 5_000))
            agenda.plan(.fault(.loseChannel(producer: producer.index, milliseconds: length)), at: at)
        }
    }

    mutating func loseChannel(of producer: Producer, for length: Int64?) {
        guard let id = producer.channelID else {
            return plan(.fault(.loseChannel(producer: producer.index, milliseconds: length)), after: 2_000)
        }
        let until = length.map { min(time + $0, options.chaosMilliseconds) } ?? .max
        lostChannels[producer.index] = LostChannel(id: id, since: time, until: until)
    }

    func denies(_ id: [UInt8]?) -> Bool { lostChannels.values.contains { $0.id == id && time < $0.until } }

    /// I5: a name gets another channel only if APNs has denied its own for 10 s, and gets no third. Devices follow the
    /// new channel from its first broadcast on, as if their apps had asked for its ID in time.
    mutating func noteBroadcast(_ push: PushUnderWay) {
        guard faults.contains(.lostChannels), let mark = EventMark(in: push.item.payload) else { return }
        let producer = producer(of: mark)
        let id = push.destination.address
        guard !producer.startsByTopic, id != producer.channelID, id != lostChannels[producer.index]?.replacement else {
            return
        }
        guard let lost = lostChannels[producer.index], lost.replacement == nil, audience[push.destination] == nil,
            min(time, lost.until) - lost.since >= Self.missedMilliseconds
        else { return fail(.acceptedSurvives, nodes[push.node], "\(mark) goes to a channel that is not its name's") }
        trace(nodes[push.node], "sends to a new channel of name \(producer.index)")
        lostChannels[producer.index]?.replacement = id
        // Devices that follow a channel which is gone for good get nothing any more.
        for phone in phones where phone.producer == producer.index && lost.until == .max { phone.isDead = true }
        addFollowers(of: producer, to: id)
    }

    /// I17: APNs accepts the newest state for every channel of a name that it has. The coordinator looks for a former
    /// channel ever more rarely, with pauses of up to four times the time that has passed, so the run may take longer.
    mutating func awaitLostChannels() {
        let limit = time + 4 * max(options.chaosMilliseconds, 30_000)
        while violation == nil, time < limit, followerInWant != nil {
            advance(to: time + 1_000)
            // Receipts and copies need a moment more.
            if followerInWant == nil { advance(to: time + 3_000) }
        }
        guard let phone = followerInWant else { return }
        fail(
            .lastStateArrives, nil,
            "APNs had lost the channel of name \(phone.producer), and a follower was sent only \(phone.newestTaken)")
    }

    /// A follower of a name whose channel was lost, for which APNs has not accepted the newest acknowledged state.
    private var followerInWant: Phone? {
        phones.first { phone in
            let producer = producers[phone.producer]
            guard lostChannels[phone.producer] != nil, !phone.isDead, let newest = producer.acknowledged[phone.instance]
            else { return false }
            return phone.newestTaken < newest && !producer.mayEndExpired(phone.instance, from: newest)
        }
    }
}
