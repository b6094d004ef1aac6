internal import Codes
internal import LiveActivity
internal import Wire

/// A backend whose runs for a topic follow each other closely, and an admin who ends and resets them. Each automatic
/// channel must get the states of one run only, and never its opening alert (I43).
final class TopicRuns {
    private(set) var run: Int = 0
    private(set) var repairs: Int = 0
    /// The run of each state, by its number.
    private var runs: [Int] = []
    /// The numbers of the states that opened their runs, each with an alert.
    private var openings: Set<Int> = []
    /// The run of the first start or broadcast that has named each channel.
    private(set) var channelRuns: [String: Int] = [:]
    /// When the next call may be made; nil while one is open.
    private var readyAt: Int64?
    private let index: Int
    private let client: StoryClient

    /// The first topic has enough followers to be split, in the seeds that split audiences.
    init(_ index: Int, client: StoryClient, apple: inout AppleSide) {
        self.index = index
        self.client = client
        var lines = JSONLines()
        for place in 0..<(index == 0 ? 8 : 1) {
            let follower = DeviceRegistration(
                user: BackendStyle.user(place, of: index), device: "d", osVersion: "18.2",
                topics: [BackendStyle.topic(of: index)], startToken: PushToken(apple.issueDeviceTokens().start))
            lines.append(follower.line)
        }
        client.send { [lines] in
            .devices(DeviceRequest(sequence: $0, app: Story.app, .update(lines)))
        } completion: { [unowned self] _ in
            readyAt = client.now
        }
    }

    private var name: String { StoryActivity.name(index) }

    func step(_ dice: inout Dice) {
        guard let readyAt, client.now >= readyAt, let target = Target(app: Story.app, kind: .activity, name: name)
        else { return }
        let pause: Int64 = dice.chance(perMille: 300) ? 0 : dice.below(4_000)
        let removes: Bool = dice.chance(perMille: 500)
        switch run == 0 ? 0 : dice.below(10) {
        case 0...3:
            run += 1
            openings.insert(runs.count)
            call(.update, target, pause: pause)
        case 4...6: call(.update, target, pause: pause)
        case 7: call(.end, target, pause: pause)
        case 8: repair(.endActivity(removesCards: removes), target, pause: pause)
        default:
            repair(.resetActivity(removesCards: removes, skipsEnded: dice.chance(perMille: 500)), target, pause: pause)
        }
    }

    private func call(_ kind: EventKind, _ target: Target, pause: Int64) {
        let number: Int = runs.count
        var fields: String = #""state":\#(BackendStyle.statePrefix(of: index))\#(number)},"run":\#(run)"#
        if kind == .update { fields += #","topics":["\#(BackendStyle.topic(of: index))"],"attributes_type":"Score""# }
        if openings.contains(number) { fields += #","alert":{"title":"Kick-off","body":"\#(number)"}"# }
        guard var request = try? PutBody.decode(Array("{\(fields)}".utf8), as: kind, for: target) else { return }
        runs.append(run)
        readyAt = nil
        client.send(expecting: [.ended]) { sequence in
            request.sequence = sequence
            return .publish(request)
        } completion: { [unowned self] _ in
            readyAt = client.now + pause
        }
    }

    private func repair(_ operation: ActivityOperation, _ target: Target, pause: Int64) {
        readyAt = nil
        client.send(isAdmin: true, expecting: [.ended]) {
            .devices(DeviceRequest(sequence: $0, app: Story.app, .operate(target, operation)))
        } completion: { [unowned self] _ in
            readyAt = client.now + pause
            repairs += 1
        }
    }

    func problem(with push: StoryPush, number: Int) -> String? {
        guard let channel = push.isStart ? push.channel : push.address else { return nil }
        let own: Int = channelRuns[channel] ?? runs[number]
        channelRuns[channel] = own
        guard own == runs[number] else {
            return "a channel of run \(own) of \(name) gets a state of run \(runs[number])"
        }
        guard !push.isStart, push.hasAlert, push.alertNumber.map(openings.contains) == true else { return nil }
        return "the opening alert of run \(own) of \(name) is broadcast"
    }
}
