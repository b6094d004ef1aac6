import CarillonCoreFixtures
import CarillonDelivery
import CarillonPrimitives
import LiveActivity
import Wire

@testable import CarillonActivityTypes
@testable import CarillonCoreTypes
@testable import CarillonEvents
@testable import CarillonKeys
@testable import CarillonOwner

/// One activity whose shard is handed over again and again while real lanes send its alerts. Each step does one thing,
/// so a crash can fall between any two. Every owner has a new core and new lanes.
struct HandoffWorld {
    /// How many alerts have rung at a later owner than the one that passed them on.
    struct Metrics {
        var newest = 0
        var protected = 0
        /// Those of them that had to ring.
        var owed = 0
    }

    private enum Phase { case serving, paused, passingOn }

    private struct Phone {
        var shows = 0
        var timestamp = Int64.min
        var alerted: Set<Int> = []
    }

    private struct Flight {
        let id: SendID
        let destination: Destination
        let item: PushItem
        let epoch: UInt64
        let at: BootTime
    }

    private let key = CoreDriver.activity()
    private let shard: UInt16
    /// Whether the seed has crashes and lost answers. The others hold more alerts to the promise that they ring.
    private let isRough: Bool
    private let tokenCount: Int64
    private var driver = OwnerDriver()
    private var lanes = LaneTable(seed: 0)
    private var dice: Dice
    private var epoch: UInt64 = 0
    private var phase = Phase.serving
    private var stepsLeft: Int64 = 0
    private var isKind = false
    private var flights: [Flight] = []
    private var phones: [Destination: Phone] = [:]
    /// Events are numbered in the order of their publication.
    private var published = 0
    private var acknowledged = 0
    /// The tokens on which each important alert has yet to ring. Events up to `excused` need not ring.
    private var owed: [Int: Set<Destination>] = [:]
    private var excused = 0
    /// The events of which it is decided whether they are owed.
    private var judged: Set<Int> = []
    private var passedOn: [Int: (epoch: UInt64, isProtected: Bool)] = [:]
    private(set) var metrics = Metrics()
    private(set) var problems: [String] = []
    private(set) var trace: [String] = []

    init(seed: UInt64) {
        dice = Dice(seed: seed)
        shard = driver.shard(key)
        isRough = seed % 2 == 0
        // An alert for a single token is put back instead of being passed on.
        tokenCount = seed % 5 == 0 ? 2 : 5
        adopt(skipsEpoch: false, isReassertion: false)
        for number in 0..<tokenCount { toggleToken(number) }
    }

    private var time: BootTime { driver.now.boot }
    private var keyState: KeyState? { driver.core.events.keys.states[key] }
    private var records: [StoredEvent] { [keyState?.protected, keyState?.newest].compactMap { $0 } }

    mutating func live(steps: Int) {
        for step in 0..<steps where problems.isEmpty {
            if isRough, dice.chance(percent: phase == .serving ? 1 : 4) { crash() }
            switch dice.below(40) {
            case 0..<7: publish(mayEnd: 4 * step > 3 * steps)
            case 7: toggleToken(dice.below(tokenCount))
            case 8..<14: commitBatch()
            default:
                if dice.chance(percent: 70) { commitAll() }
                pass(dice.between(10, phase == .serving ? 600 : 200))
            }
            moveOn()
        }
        if problems.isEmpty { comeToRest() }
    }

    private mutating func addTrace(_ line: String) { trace.append("\(time) ms, epoch \(epoch): \(line)") }

    // MARK: Producers and phones

    private mutating func publish(mayEnd: Bool) {
        guard keyState?.hasEnded != true else { return }
        published += 1
        let kind: EventKind = mayEnd && dice.chance(percent: 15) ? .end : .update
        let (alerts, important) = (dice.chance(percent: 65), dice.chance(percent: 45))
        addTrace("publish \(published), \(kind), alert \(alerts), important \(important)")
        let before = records.filter { !$0.isSettled }
        let sequence = keyState?.lastSequence
        let effects = driver.publish(CoreDriver.event("\(published)", key, kind, alerts: alerts, important: important))
        guard keyState?.lastSequence != sequence else {
            addTrace("refused")
            published -= 1
            return handle(effects)
        }
        // An end waits for nothing, and a name has two places only.
        if kind == .end { excuse(upTo: published - 1) }
        for old in before where !records.contains(where: { $0 === old }) { owed[old.eventNumber] = nil }
        handle(effects)
    }

    private mutating func toggleToken(_ number: Int64) {
        let token = CoreDriver.token("t\(number)")
        guard driver.core.events.tokens.active[token] != nil else {
            addTrace("t\(number) registers")
            return handle(driver.register("t\(number)", key))
        }
        addTrace("t\(number) leaves")
        excuse(token)
        let input = RegisterInput(origin: driver.origin(), key: key, destination: token)
        handle(driver.send(.unregister(input, end: nil)))
    }

    // MARK: Handoffs

    /// Takes the next step of a handoff when its time has come, in the order of `NodeCore.mayGo`.
    private mutating func moveOn() {
        stepsLeft -= 1
        let isQuiet = phase != .serving && driver.core.handoff.isQuiet(shard)
        guard stepsLeft <= 0 || isQuiet else { return }
        switch phase {
        case .serving:
            addTrace("pause")
            (phase, stepsLeft) = (.paused, dice.between(1, 4))
            driver.core.handoff.pause(shard)
            handle(driver.endTurn())
        case .paused:
            (phase, stepsLeft) = (.passingOn, isRough ? dice.between(1, 12) : 30)
            _ = driver.core.handoff.passOnAlerts(of: shard)
            let alerts = keyState?.passedOnAlerts ?? []
            addTrace("pass on \(alerts.map(\.eventNumber))")
            for alert in alerts { passedOn[alert.eventNumber] = (epoch, alert === keyState?.protected) }
            handle(driver.endTurn())
        case .passingOn:
            addTrace("relinquish, quiet \(isQuiet)")
            if !isQuiet { cutShort() }
            driver.relinquish([shard])
            adopt(skipsEpoch: !isQuiet && dice.chance(percent: 25), isReassertion: dice.chance(percent: 50))
        }
    }

    private mutating func crash() {
        addTrace("crash")
        cutShort()
        adopt(skipsEpoch: dice.chance(percent: 25), isReassertion: dice.chance(percent: 50))
    }

    /// Lets some of the uncommitted batches survive without the owner hearing of it.
    private mutating func cutShort() {
        excuse(upTo: published)
        let kept = dice.between(0, Int64(driver.uncommitted.count))
        addTrace("\(kept) of \(driver.uncommitted.count) batches survive")
        for _ in 0..<kept { _ = storeBatch() }
    }

    private mutating func adopt(skipsEpoch: Bool, isReassertion: Bool) {
        epoch += skipsEpoch ? 2 : 1
        // After the long gap the timestamps are stale.
        driver.now = driver.now.advanced(byMilliseconds: dice.chance(percent: 10) ? 12_000 : dice.between(10, 500))
        (driver.core, driver.uncommitted) = (OwnerDriver().core, [])
        var settings = LaneSettings()
        settings.provesTokens = false
        lanes = LaneTable(settings: settings, seed: dice.next())
        (phase, stepsLeft) = (.serving, dice.chance(percent: 25) ? dice.between(1, 3) : dice.between(6, 24))
        addTrace("adopt, reassertion \(isReassertion)")
        handle(driver.adopt([shard], epoch: epoch, isReassertion: isReassertion))
    }

    // MARK: The disk

    /// Stores the oldest uncommitted batch and returns its number.
    private mutating func storeBatch() -> UInt64 {
        let (batch, writes) = driver.uncommitted.removeFirst()
        for write in writes {
            let row = CoreDriver.Row(shard: write.shard, kind: write.kind, key: write.key)
            driver.tables[write.shard, default: [:]][row] = write.value
        }
        return batch
    }

    private mutating func commitBatch() {
        guard !driver.uncommitted.isEmpty else { return }
        let batch = storeBatch()
        addTrace("commit \(batch)")
        handle(driver.send(.committed(shard: shard, upTo: batch)))
    }

    private mutating func commitAll() {
        while !driver.uncommitted.isEmpty { commitBatch() }
    }

    // MARK: Lanes and APNs

    private mutating func pass(_ milliseconds: Int64) {
        handle(driver.wait(milliseconds: milliseconds))
        lanes.tick(now: driver.now)
        let due = flights.filter { [time] in $0.at <= time }
        flights.removeAll { [time] in $0.at <= time }
        for flight in due { land(flight) }
        // With little room an alert reaches its tokens one after another.
        let room = isKind ? 10 : Int(dice.between(0, 3))
        lanes.dispatch(LaneGroup(app: 0, broadcast: false), atMost: room, now: driver.now)
        takeFromLanes()
    }

    private mutating func land(_ flight: Flight) {
        guard flight.epoch == epoch else {
            if dice.chance(percent: 70) { arrive(flight) }
            return
        }
        switch isKind ? 0 : dice.below(isRough ? 20 : 17) {
        case 0..<13:
            arrive(flight)
            respond(flight, 200, nil)
        case 13..<16: respond(flight, 503, "ServiceUnavailable")
        case 16: lanes.failed(flight.id, .unprocessed, now: driver.now)
        default:
            if dice.chance(percent: 60) { arrive(flight) }
            excuse(flight.destination)
            lanes.failed(flight.id, .unknown, now: driver.now)
        }
    }

    private func respond(_ flight: Flight, _ status: UInt16, _ reason: String?) {
        let verdict = ResponseClassifier.classify(
            .device, ProviderResponse(status: status, reason: reason.map { Reason($0) }))
        lanes.answered(flight.id, verdict, now: driver.now)
    }

    private mutating func takeFromLanes() {
        var reports: [LaneReport] = []
        for effect in lanes.takeEffects() {
            switch effect {
            case .report(let report):
                addTrace("\(report.destination.label) reports \(report.outcome) on offer \(report.offer.number)")
                reports.append(report)
            case .send(let id, let destination, let item):
                addTrace("\(item.eventName) leaves for \(destination.label)")
                let delay = !isKind && dice.chance(percent: 15) ? dice.between(300, isRough ? 5_000 : 1_200) : 0
                flights.append(Flight(id: id, destination: destination, item: item, epoch: epoch, at: time + delay))
            }
        }
        if !reports.isEmpty { handle(driver.send(.report(reports))) }
    }

    private mutating func handle(_ effects: [OwnerEffect]) {
        guard !effects.isEmpty else { return }
        for response in effects.acknowledgments {
            acknowledged = max(acknowledged, Int(String(decoding: response.eventID, as: UTF8.self))!)
        }
        for (item, destinations) in effects.offers {
            let what = item.isRecall ? "recall" : "offer \(item.offer.number) of \(item.eventName), quiet \(item.quiet)"
            addTrace("\(what): \(destinations.map(\.label))")
            if !item.isRecall { noteRelease(item) }
            for destination in destinations { lanes.offer(item, to: destination, now: driver.now) }
        }
        takeFromLanes()
    }

    // MARK: Promises

    /// The first offer of an important alert makes it owed to the tokens that were there at its release.
    private mutating func noteRelease(_ item: PushItem) {
        let number = Int(item.eventName)!
        guard judged.insert(number).inserted, number > excused, item.layout.hasAlert, !item.quiet,
            let keyState, let alert = records.first(where: { $0.eventNumber == number }), alert.record.important
        else { return }
        owed[number] = Set(keyState.audience(of: alert).filter(alert.counts).map(\.destination))
    }

    private mutating func excuse(upTo number: Int) {
        excused = number
        owed = owed.filter { $0.key > number }
    }

    private mutating func excuse(_ token: Destination) { owed = owed.mapValues { $0.subtracting([token]) } }

    private mutating func arrive(_ flight: Flight) {
        let (item, token, number) = (flight.item, flight.destination, Int(flight.item.eventName)!)
        let alerts = item.layout.hasAlert && !item.quiet
        addTrace(
            "\(number) of epoch \(flight.epoch) arrives at \(token.label), stamp \(item.timestampSeconds),"
                + " rings \(alerts)")
        var phone = phones[token] ?? Phone()
        if alerts {
            if !phone.alerted.insert(number).inserted { problems.append("\(number) rings twice on \(token.label)") }
            let wasOwed = owed[number]?.remove(token) != nil
            if let passed = passedOn[number], passed.epoch < flight.epoch {
                if passed.isProtected { metrics.protected += 1 } else { metrics.newest += 1 }
                if wasOwed { metrics.owed += 1 }
            }
        }
        // Nobody can stop the request of a former owner, so the phone must be able to discard it by its timestamp.
        let isDiscarded = flight.epoch < epoch && item.timestampSeconds < phone.timestamp
        if number < phone.shows, !isDiscarded {
            problems.append("\(number) arrives after \(phone.shows) at \(token.label)")
        }
        if number > phone.shows, item.timestampSeconds <= phone.timestamp {
            problems.append("\(number) has no newer stamp at \(token.label)")
        }
        (phone.shows, phone.timestamp) = (max(phone.shows, number), max(phone.timestamp, item.timestampSeconds))
        phones[token] = phone
    }

    /// Finishes the handoff that is under way, and lets APNs accept everything until nothing is left to do.
    private mutating func comeToRest() {
        isKind = true
        var calm = 0
        for _ in 0..<400 where calm < 3 && problems.isEmpty {
            commitAll()
            pass(1_000)
            if phase != .serving { moveOn() }
            calm = phase == .serving && flights.isEmpty && shortfalls.isEmpty ? calm + 1 : 0
        }
        problems += shortfalls
    }

    private var shortfalls: [String] {
        let newest = keyState?.newest?.eventNumber ?? 0
        var found = newest < acknowledged ? ["\(acknowledged) was acknowledged and is lost"] : []
        for subscriber in keyState?.subscribers.all ?? [] {
            let shows = phones[subscriber.destination]?.shows ?? 0
            if shows != newest { found.append("\(subscriber.destination.label) shows \(shows), not \(newest)") }
        }
        for (number, tokens) in owed { found += tokens.map { "\(number) never rings on \($0.label)" } }
        return found.sorted()
    }
}

extension StoredEvent {
    fileprivate var eventNumber: Int { Int(String(decoding: record.eventID, as: UTF8.self))! }
}

extension Destination {
    fileprivate var label: String { String(decoding: address, as: UTF8.self) }
}
