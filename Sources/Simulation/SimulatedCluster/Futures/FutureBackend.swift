internal import Codes
internal import LiveActivity
internal import Wire

/// The backend of one activity in the plan `futures`. It plans and changes its mind, one request at a time.
final class FutureBackend {
    enum Kind {
        /// Timelines that are replaced, cleared and left alone, until the activity ends.
        case timelines
        case scheduledUpdates
        /// Starts for single users, some of which are moved or cancelled.
        case userStarts
        case topicStart
    }

    let index: Int
    let kind: Kind
    /// The users of its phones, by their tokens.
    private(set) var users: [(name: String, token: String)] = []
    /// From when it may end its activity.
    var endsFrom: Int64 = .max
    private var unregistered: [(name: String, token: String)] = []
    private var isBusy: Bool = false
    private var hasEnded: Bool = false
    private var isPlanCleared: Bool = false
    private var nextAt: Int64 = 0
    private var startCount: Int = 0
    /// Event numbers are unique over all activities.
    private var lastNumber: Int
    private let client: StoryClient
    private let ledger: FutureLedger

    init(_ index: Int, _ kind: Kind, phones: Int, client: StoryClient, ledger: FutureLedger, apple: inout AppleSide) {
        self.index = index
        self.kind = kind
        self.client = client
        self.ledger = ledger
        lastNumber = index * 10_000
        for number in 0..<phones {
            let token: String =
                startsPhones ? apple.issueDeviceTokens().start : apple.issueUpdateToken(now: SimulatedClock.start)
            users.append(("person-\(index)-\(number)", token))
        }
        unregistered = users
    }

    private var startsPhones: Bool { kind == .userStarts || kind == .topicStart }
    private var now: Int64 { client.now }
    private var target: Target? { Target(app: Story.app, kind: .activity, name: StoryActivity.name(index)) }

    func step(_ dice: inout Dice) {
        guard !isBusy, !hasEnded else { return }
        if let user = unregistered.popLast() { return register(user.name, token: user.token) }
        guard now >= nextAt else { return }
        nextAt = now + dice.between(1_000, 7_000)
        let open: [Future] = ledger.futures(of: index).filter { !ledger.isSettled($0) }
        guard !startsPhones else { return planStart(among: open, &dice) }
        // A request in the place of an overdue future would excuse its loss.
        guard open.allSatisfy({ $0.dueAt > now }) else { return }
        guard kind == .timelines else { return scheduleUpdate(replacing: open, at: now + dice.between(2_000, 9_000)) }
        switch dice.below(8) {
        case 0: publish(.update, timeline: [], replacing: open)
        case 1, 2: publish(.update, timeline: nil, overtaking: open)
        case 3 where now >= endsFrom: publish(.end, timeline: nil, replacing: open)
        default: publishTimeline(replacing: open, &dice)
        }
    }

    func stepNow(_ dice: inout Dice) {
        nextAt = 0
        step(&dice)
    }

    /// Publishes a lost start again with its old ID.
    func republish(_ future: Future) {
        future.dueAt = now + 3_000
        future.isReportedLost = false
        future.awaitsRevival = false
        publishStart(future)
    }

    // MARK: Events

    private func takeNumber() -> Int {
        lastNumber += 1
        return lastNumber
    }

    private func payload(_ event: EventKind, _ number: Int, alerts: Bool = true) -> [UInt8] {
        var fields: String = #""event":"\#(event.name)","content-state":{"a":\#(index),"n":\#(number)}"#
        if alerts { fields += #","alert":{"title":"\#(index)","body":"\#(number)"}"# }
        if event == .start { fields += #","attributes-type":"Score","attributes":{}"# }
        return Array(#"{"aps":{\#(fields)}}"#.utf8)
    }

    private func publishTimeline(replacing open: [Future], _ dice: inout Dice) {
        let carrier: Int = takeNumber()
        let count: Int = 1 + dice.below(4)
        var entries: [TimelineEntry] = []
        var futures: [Future] = []
        var time: Int64 = now
        for place in 1...count {
            time += dice.between(1_000, 6_000)
            let future = Future(
                takeNumber(), of: index, id: "e\(carrier)~\(place)", carrier: carrier, sentAt: now, dueAt: time)
            let event: EventKind = place == count && now >= endsFrom ? .end : .update
            entries.append(
                TimelineEntry(atMilliseconds: SimulatedClock.start + time, payload: payload(event, future.number)))
            futures.append(future)
        }
        publish(.update, number: carrier, timeline: entries, adding: futures, replacing: open)
    }

    private func scheduleUpdate(replacing open: [Future], at time: Int64) {
        let number: Int = takeNumber()
        let future = Future(number, of: index, id: "e\(number)", carrier: number, sentAt: now, dueAt: time)
        publish(.update, number: number, timeline: nil, notBefore: time, adding: [future], replacing: open)
    }

    private func publish(
        _ event: EventKind, number: Int? = nil, timeline: [TimelineEntry]?, notBefore: Int64? = nil,
        adding futures: [Future] = [], replacing old: [Future] = [], overtaking kept: [Future] = []
    ) {
        let number: Int = number ?? takeNumber()
        guard let target, let id = EventID(bytes: Array("e\(number)".utf8)) else { return }
        var request = Publish(
            target: target, id: id, payload: payload(event, number, alerts: notBefore != nil), event: event,
            notBeforeMilliseconds: notBefore.map { SimulatedClock.start + $0 })
        request.timeline = timeline
        let unsent: [Future] = ledger.futures(of: index).filter { !$0.hasFired && $0.replacement == nil }
        futures.forEach(ledger.add)
        for future in old { future.replacement = Future.Replacement(sentAt: now) }
        send(request, expected: [.ended]) { [unowned self] isAccepted in
            hasEnded = event == .end || !isAccepted
            for future in futures { future.isAcknowledged = isAccepted }
            for future in old { future.replacement?.acknowledgedAt = isAccepted ? now : nil }
            for future in kept where future.dueAt <= now + ledger.clockError { future.isExcused = true }
            guard let timeline else { return }
            excuseHistory(in: timeline.last?.summary.event == .end ? futures.dropLast() : futures, after: unsent)
            isPlanCleared = timeline.isEmpty
        }
    }

    /// An entry that is past when it arrives is skipped if an entry of the former plan has been published since its
    /// time, or if that plan was cleared.
    private func excuseHistory(in entries: [Future], after unsent: [Future]) {
        let latest: Int64 = now + ledger.clockError
        guard isPlanCleared || unsent.contains(where: { $0.dueAt <= latest }) else { return }
        for entry in entries where entry.dueAt <= latest { entry.isExcused = true }
    }

    // MARK: Starts

    private func planStart(among open: [Future], _ dice: inout Dice) {
        let changeable: [Future] = open.filter { $0.dueAt > now + 1_000 && !$0.wasChanged && !$0.awaitsRevival }
        if let future = changeable.first, kind == .userStarts, dice.chance(perMille: 400) {
            return change(future, to: dice.chance(perMille: 500) ? now + dice.between(2_000, 15_000) : nil)
        }
        // The only start of a topic is kept for the time of the outage.
        guard startCount < (kind == .topicStart ? 1 : users.count), kind == .userStarts || now >= endsFrom else {
            return
        }
        let number: Int = takeNumber()
        let names: [String] = users.map(\.name)
        let future = Future(
            number, of: index, id: "e\(number)", carrier: number,
            users: kind == .topicStart ? names : [names[startCount]], sentAt: now,
            dueAt: now + dice.between(2_000, 25_000))
        startCount += 1
        ledger.add(future)
        publishStart(future)
    }

    private func publishStart(_ future: Future) {
        guard let target, let id = EventID(bytes: Array(future.id.utf8)) else { return }
        let request = Publish(
            target: target, id: id, payload: payload(.start, future.number), event: .start,
            notBeforeMilliseconds: SimulatedClock.start + future.dueAt,
            audience: kind == .topicStart ? Audience(topics: [Story.topic]) : Audience(users: future.users))
        send(request, expected: []) { future.isAcknowledged = $0 }
    }

    /// Without a time it cancels the start. The request may come after the start has left.
    private func change(_ future: Future, to time: Int64?) {
        guard let target, let id = EventID(bytes: Array(future.id.utf8)) else { return }
        let operation: ActivityOperation =
            time.map { .moveStarts(id, toMilliseconds: SimulatedClock.start + $0) } ?? .cancelStarts(id)
        let sentAt: Int64 = now
        future.wasChanged = true
        future.movingTo = time
        send(expected: [.superseded, .unknownKey]) {
            .devices(DeviceRequest(sequence: $0, app: Story.app, .operate(target, operation)))
        } completion: { [unowned self] isAccepted in
            guard let time else {
                if isAccepted { future.replacement = Future.Replacement(sentAt: sentAt, acknowledgedAt: now) }
                return
            }
            // An earlier attempt of a refused move may have been accepted.
            if isAccepted {
                future.dueAt = time
                future.movingTo = nil
            }
        }
    }

    // MARK: Requests

    private func register(_ user: String, token: String) {
        guard let target, let token = PushToken(token) else { return }
        var lines = JSONLines()
        let topics: [String] = kind == .topicStart ? [Story.topic] : []
        lines.append(
            DeviceRegistration(user: user, device: "d", osVersion: "17.5", topics: topics, startToken: token).line)
        send(expected: []) { [startsPhones] sequence in
            var registration = Registration(target: target, token: token, user: user, device: "d")
            registration.sequence = sequence
            return startsPhones
                ? .devices(DeviceRequest(sequence: sequence, app: Story.app, .update(lines))) : .register(registration)
        } completion: { _ in
        }
    }

    private func send(_ request: Publish, expected: [Code], completion: @escaping (Bool) -> Void) {
        let message: StoryClient.Message = { sequence in
            var request: Publish = request
            request.sequence = sequence
            return .publish(request)
        }
        send(expected: expected, message, completion: completion)
    }

    private func send(expected: [Code], _ message: @escaping StoryClient.Message, completion: @escaping (Bool) -> Void)
    {
        isBusy = true
        client.send(expecting: expected, message) { [unowned self] response in
            isBusy = false
            if case .nack = response { completion(false) } else { completion(true) }
        }
    }
}
