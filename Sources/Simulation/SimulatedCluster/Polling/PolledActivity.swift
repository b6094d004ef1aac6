internal import Codes
internal import LiveActivity
internal import Wire

/// One activity of the plan `polling`: its data, the two replicas of its backend, and its phones.
final class PolledActivity {
    let index: Int
    let style: PollingStyle
    private(set) var iPhones: [PolledPhone] = []
    private(set) var androids: [PolledAndroid] = []
    private(set) var ledger = CallLedger()
    /// The first fault in a response.
    private(set) var problem: String?
    private var feed: Feed
    private var replicas: [PollingReplica]
    private let client: StoryClient

    /// With `forwardsTokens`, the iPhones' update tokens name their run.
    init(_ index: Int, _ style: PollingStyle, forwardsTokens: Bool, client: StoryClient, apple: inout AppleSide) {
        (self.index, self.style, self.client) = (index, style, client)
        feed = Feed(hasSeveralRuns: style.namesRuns)
        replicas = Array(repeating: PollingReplica(revisesEveryPoll: style.revisesEveryPoll), count: 2)
        for place in 0..<style.iPhones + style.androids {
            if (1..<1 + style.androids).contains(place) {
                androids.append(PolledAndroid(place, of: index, client: client))
            } else {
                let namesRuns: Bool = forwardsTokens && style.namesRuns
                iPhones.append(
                    PolledPhone(place, of: index, style.cards, namesRuns: namesRuns, client: client, apple: &apple))
            }
        }
    }

    var name: String { StoryActivity.name(index) }

    /// The data changes only while `isChanging`, but the replicas go on polling it.
    func step(isChanging: Bool, _ dice: inout Dice, apple: inout AppleSide) {
        for phone in iPhones where dice.chance(perMille: 200) {
            phone.step(run: feed.openOrNextRun, openedRun: ledger.run, isChanging: isChanging, apple: &apple)
        }
        for android in androids { android.step() }
        guard iPhones.allSatisfy(\.isReady), androids.allSatisfy(\.isReady) else { return }
        if isChanging || feed.readings.isEmpty { feed.step(now: client.now, acknowledgedRun: ledger.run, &dice) }
        // Fewer calls at rest keep a run short.
        guard let latest = feed.readings.last, isChanging || dice.chance(perMille: 50) else { return }
        for replica in replicas.indices {
            for call in replicas[replica].step(latest: latest, now: client.now, &dice) { send(call, from: replica) }
        }
    }

    func removeUnproven() -> Int? { ledger.removeUnproven() }

    private func send(_ call: PollingReplica.Call, from replica: Int) {
        let body: [UInt8] = style.body(of: call.reading, revision: call.revision, activity: index)
        guard let target = Target(app: Story.app, kind: .activity, name: name),
            var request = try? PutBody.decode(body, as: call.reading.isEnd ? .end : .update, for: target)
        else { return problem = problem ?? "has a call that cannot be read" }
        var floor: Int64 = .min
        ledger.recordSending(call)
        client.send(expecting: call.reading.isEnd ? [] : [.ended, .superseded]) { [unowned self] sequence in
            (request.sequence, floor) = (sequence, ledger.revision)
            return .publish(request)
        } completion: { [unowned self] response in
            replicas[replica].complete(call)
            let found: String? =
                switch response {
                case .ack(let ack): ledger.problem(with: ack, for: call, floor: floor)
                case .nack(let nack): ledger.problem(with: nack, for: call, isRunOver: feed.isOver(call.reading.run))
                default: "has a response that is neither an ack nor a refusal"
                }
            problem = problem ?? found
        }
    }

    // MARK: Phones

    /// Gives a push to the phones that it is for, and returns what is wrong with it.
    func deliver(_ push: StoryPush, apple: inout AppleSide) -> String? {
        for phone in iPhones where phone.isReached(by: push) {
            if let text = phone.receive(push, feed.readings, apple: &apple) {
                return "\(name) for \(phone.user) \(text)"
            }
        }
        return nil
    }

    /// Has the phones without a card report that, so that the starts which faults have lost are repeated.
    func reportMissingCards() {
        for phone in iPhones where style.cards != .startedByApp && phone.shown.isEmpty { phone.listNoCards() }
    }

    func problemAtRest() -> String? {
        guard let latest = feed.readings.last else { return "\(name) has not begun" }
        let phones: [any PolledScreen] = iPhones + androids
        for phone in phones {
            let wanted: [Int] = latest.isEnd || phone.place >= style.audienceSize(at: latest) ? [] : [latest.number]
            let subject: String = "\(name) for \(PollingStyle.user(phone.place, of: index))"
            if phone.shown != wanted { return "\(subject) shows the states \(phone.shown), not \(wanted)" }
            if Set(phone.alerts).count < phone.alerts.count { return "\(subject) has sounded \(phone.alerts)" }
        }
        return nil
    }
}

/// What an iPhone or an Android phone has shown of a polled activity.
protocol PolledScreen {
    /// Its user's place in the audience.
    var place: Int { get }
    /// The states of its running cards.
    var shown: [Int] { get }
    /// The numbers of the alerts that it has sounded.
    var alerts: [Int] { get }
}
