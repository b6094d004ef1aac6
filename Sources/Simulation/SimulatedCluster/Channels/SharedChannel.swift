internal import Codes
internal import LiveActivity
internal import Wire

/// A backend's own channel that one activity names in each `put`, and a rival that tries to take it for short runs. A
/// card on it must see one run at a time, each up to its end (I43).
final class SharedChannel {
    private struct Run: Hashable {
        let isRivals: Bool
        let number: Int
    }

    /// What a card on the channel shows.
    private struct Shown {
        let run: Run
        let state: Int?
        let timestamp: Int64
        let hasEnded: Bool
    }

    static let name: String = "shared"
    /// The world places the shards of the first names.
    private static let rivalIndex: Int = Backends.firstChannel - 1

    private(set) var channelID: String?
    private var shown: Shown?
    private var alerts: Set<Int> = []
    private var rivalRun: Int = 0
    private var isRivalOpen: Bool = false
    /// The rival's runs that were open for so long that they may have ended by themselves.
    private var idleRivalRuns: Set<Int> = []
    private var rivalOpenedAt: Int64 = 0
    private var nextCallAt: Int64 = 0
    /// Whether data was lost, after which nothing is promised.
    private var isAbandoned: Bool = false
    private let activity: BackendActivity
    private let requests: RequestGroup

    init(of activity: BackendActivity, client: StoryClient) {
        self.activity = activity
        requests = RequestGroup(client: client)
        requests.send {
            .channel(ChannelRequest(sequence: $0, action: .create, app: Story.app, channel: Self.name))
        } completion: { [unowned self] response in
            if case .channel(let answer) = response { channelID = answer.channels.first?.channelID }
        }
    }

    var exists: Bool { channelID != nil }
    var hasRival: Bool { isRivalOpen || !requests.isIdle }

    func abandon() { isAbandoned = true }

    // MARK: The rival

    func step(isChanging: Bool, _ dice: inout Dice) {
        let use: FeatureUse = activity.context.use
        if isRivalOpen || !requests.isIdle, use.drawn.contains(.idleEnds),
            requests.now - rivalOpenedAt + requests.clockError >= Backends.idleMilliseconds
        {
            idleRivalRuns.insert(rivalRun)
        }
        guard requests.isIdle, requests.now >= nextCallAt, use.upgradedAt != nil,
            isRivalOpen || isChanging && !isAbandoned
        else { return }
        if !isRivalOpen {
            rivalRun += 1
            rivalOpenedAt = requests.now
        }
        // An attempt may have opened the run, even if the last one was refused.
        sendRivalCall(isEnd: isRivalOpen)
        isRivalOpen.toggle()
        nextCallAt = requests.now + dice.below(isRivalOpen ? 3_000 : 8_000)
    }

    private func sendRivalCall(isEnd: Bool) {
        let state: String = BackendStyle.statePrefix(of: Self.rivalIndex) + "\(rivalRun)}"
        let channel: String = isEnd ? "" : #","channel":"\#(Self.name)""#
        let body: [UInt8] = Array(#"{"state":\#(state),"run":"\#(rivalRun)"\#(channel)}"#.utf8)
        guard let target = Target(app: Story.app, kind: .activity, name: StoryActivity.name(Self.rivalIndex)),
            var call = try? PutBody.decode(body, as: isEnd ? .end : .update, for: target)
        else { return }
        requests.send(expecting: isEnd ? [] : [.channelInUse]) { sequence in
            call.sequence = sequence
            return .publish(call)
        }
    }

    // MARK: Checks

    /// Applies a push, and returns what is wrong with it.
    func problem(with push: StoryPush) -> String? {
        guard let run = run(of: push), push.timestamp >= shown?.timestamp ?? 0 else { return nil }
        let former: Shown? = shown
        shown = Shown(run: run, state: push.number, timestamp: push.timestamp, hasEnded: push.isEnd)
        guard isPromised(run) else { return nil }
        if push.hasAlert, let alert = push.alertNumber, !push.isEnd, !alerts.insert(alert).inserted,
            !activity.mayRingAgain(in: run.number)
        {
            return "the shared channel gets alert \(alert) twice"
        }
        guard let former, former.run != run, !former.hasEnded, isOwedEnd(former.run) else { return nil }
        // A new run that starts no cards keeps those of the last one.
        if !run.isRivals, !former.run.isRivals, activity.style.cards == .startedByApp { return nil }
        return "the shared channel gets \(run) before the end of \(former.run)"
    }

    var problemAtRest: String? {
        guard !isAbandoned, let latest = activity.feed.readings.last else { return nil }
        if !latest.isEnd, activity.context.uses(.namedChannels, at: latest) {
            let isCurrent: Bool = shown.map { !$0.run.isRivals && $0.state == latest.number && !$0.hasEnded } ?? false
            return isCurrent ? nil : "the shared channel lacks state \(latest.number) of \(activity.name)"
        }
        guard let shown, !shown.hasEnded, isOwedEnd(shown.run) else { return nil }
        return "the shared channel lacks the end of \(shown.run)"
    }

    /// An end without a state is of the run that the cards show.
    private func run(of push: StoryPush) -> Run? {
        guard let number = push.number else { return shown?.run }
        guard push.activity != Self.rivalIndex else { return Run(isRivals: true, number: number) }
        return activity.feed.readings.first { $0.number == number }.map { Run(isRivals: false, number: $0.run) }
    }

    private func isPromised(_ run: Run) -> Bool {
        !isAbandoned && (run.isRivals || !activity.isClosing && run.number >= activity.firstRun)
    }

    /// The channel gets no automatic end, and is given up with it.
    private func isOwedEnd(_ run: Run) -> Bool {
        guard isPromised(run) else { return false }
        if run.isRivals { return !idleRivalRuns.contains(run.number) }
        return !activity.interruptions.mayHaveIdled(in: run.number)
    }
}
