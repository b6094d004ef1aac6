internal import Codes
internal import LiveActivity
internal import Wire

/// A backend that creates a channel, publishes to it, deletes it and reuses its name. Each call follows the response to
/// the previous one, so every acknowledged event must reach the channel that the name has then (I43).
final class OwnChannel {
    enum Call: Equatable {
        case create(StoragePolicy)
        /// Asks for the ID of a channel that an event has created.
        case show
        case publish(EventKind)
        case delete
    }

    /// One channel of the name.
    private struct Life {
        var channelID: String?
        /// The numbers of its events begin here.
        let firstNumber: Int
    }

    let target: Target
    private(set) var deletions: Int = 0
    private var lives: [Life] = []
    private var script: [Call] = []
    private var lastCall: Call?
    private var lastNumber: Int = 0
    /// The acknowledged event that APNs has not accepted yet.
    private var owed: Int?
    /// The channel on which each event has arrived.
    private var arrivals: [Int: String] = [:]
    /// When the next call may be made; nil while one is open.
    private var readyAt: Int64? = 0
    /// Whether data was lost, after which nothing is promised.
    private var isAbandoned: Bool = false
    private let index: Int
    private let makesChannels: Bool
    private let client: StoryClient

    init?(_ index: Int, makesChannels: Bool, client: StoryClient) {
        guard let target = Target(app: Story.app, kind: .channel, name: StoryActivity.name(index)) else { return nil }
        self.target = target
        self.index = index
        self.makesChannels = makesChannels
        self.client = client
    }

    /// Makes the next call, if it is time for one, and returns it.
    func step(_ dice: inout Dice) -> Call? {
        guard let readyAt, client.now >= readyAt, !isAbandoned else { return nil }
        // A deletion follows the ack of an end at once, and must not overtake it.
        guard owed == nil || lastCall == .publish(.end) else { return nil }
        if script.isEmpty { beginLife(&dice) }
        let call: Call = script.removeFirst()
        lastCall = call
        send(call, pause: call == .delete || dice.chance(perMille: 700) ? 0 : dice.below(1_500))
        return call
    }

    func abandon() { isAbandoned = true }

    private func beginLife(_ dice: inout Dice) {
        lives.append(Life(firstNumber: lastNumber + 1))
        let isImplied: Bool = makesChannels && dice.chance(perMille: 500)
        let policy: StoragePolicy = dice.chance(perMille: 500) ? .none : .mostRecent
        script = isImplied ? [.publish(.update), .show] : [.create(policy), .publish(.update)]
        if dice.chance(perMille: 300) { script.append(.publish(.update)) }
        if dice.chance(perMille: 500) { script.append(.publish(.end)) }
        script.append(.delete)
    }

    private func send(_ call: Call, pause: Int64) {
        if case .publish = call { lastNumber += 1 }
        var attempts: Int = 0
        readyAt = nil
        // The response to an earlier attempt may have been lost.
        client.send(expecting: call == .delete ? [.unknownChannel] : []) { [unowned self] sequence in
            attempts += 1
            return message(for: call, sequence: sequence)
        } completion: { [unowned self] response in
            readyAt = client.now + (attempts > 1 ? RequestGroup.settlingMilliseconds : pause)
            complete(call, response)
        }
    }

    private func message(for call: Call, sequence: Int64) -> ProducerMessage? {
        var request = ChannelRequest(sequence: sequence, action: .show, app: Story.app, channel: target.name.name)
        switch call {
        case .create(let policy):
            request.action = .create
            request.storage = policy
        case .show: break
        case .delete: request.action = .delete
        case .publish(let kind):
            let state: String = BackendStyle.statePrefix(of: index) + "\(lastNumber)}"
            let payload: [UInt8] = Array(#"{"aps":{"event":"\#(kind.name)","content-state":\#(state)}}"#.utf8)
            return EventID("e\(lastNumber)").map {
                // A call may wait for longer than the app's idle time, and must not find the channel ended.
                .publish(Publish(sequence: sequence, target: target, id: $0, payload: payload, event: kind))
            }
        }
        return .channel(request)
    }

    private func complete(_ call: Call, _ response: GatewayMessage) {
        switch (call, response) {
        case (.publish, _): owed = arrivals[lastNumber] == nil ? lastNumber : nil
        case (.delete, _): deletions += 1
        case (_, .channel(let answer)): lives[lives.count - 1].channelID = answer.channels.first?.channelID
        default: break
        }
    }

    // MARK: Checks

    func problem(with push: StoryPush, number: Int) -> String? {
        arrivals[number] = push.address
        if owed == number { owed = nil }
        return misdirection(of: number)
    }

    var problemAtRest: String? {
        if let owed, !isAbandoned {
            return "\(target.name.name) has acknowledged event \(owed), which no channel has got"
        }
        return arrivals.keys.sorted().lazy.compactMap(misdirection).first
    }

    private func misdirection(of number: Int) -> String? {
        guard !isAbandoned,
            let own = lives.last(where: { $0.firstNumber <= number })?.channelID,
            arrivals[number] != own
        else {
            return nil
        }
        return "event \(number) of \(target.name.name) goes to another channel than the one that was created for it"
    }
}
