import CarillonCoreFixtures
import CarillonDelivery
import CarillonEvents
import CarillonPrimitives
import CarillonTransfer
import LiveActivity
import Wire

@testable import CarillonActivityTypes
@testable import CarillonKeys
@testable import CarillonOwner

/// One name between a producer and real lanes, with tokens that come and go and an APNs that is slow, refuses and loses
/// answers. It sees what the simulated cluster does not: every tally, and every single request.
struct SubscriberWorld {
    /// What one destination has been sent.
    private struct Phone {
        var shows = 0
        var timestamp = Int64.min
        var alerted: Set<Int> = []
        var seen: Set<Int> = []
    }

    private var driver = CoreDriver()
    private var lanes: LaneTable
    private var dice: Dice
    private let key: Key
    private var flights: [(id: SendID, destination: Destination, item: PushItem, at: BootTime)] = []
    private var phones: [Destination: Phone] = [:]
    private var registered: Set<String> = []
    /// The number of the last accepted event, and of those that may expire.
    private var last = 0
    private var mayExpire: Set<Int> = []
    private var outcomes: [Int: EventOutcome] = [:]
    private var acknowledged: [Int] = []
    private var outageUntil = BootTime.distantPast
    private(set) var problems: [String] = []
    private(set) var heldBack = 0

    init(seed: UInt64) {
        dice = Dice(seed: seed)
        var settings = LaneSettings()
        settings.lanesMax = seed % 7 == 0 ? 2 : 100
        settings.provesTokens = false
        lanes = LaneTable(settings: settings, seed: seed)
        key = seed % 3 == 0 ? CoreDriver.channel() : CoreDriver.activity()
        if key.kind == .channel { driver.makeChannel(key) } else { toggleToken() }
    }

    private var time: BootTime { driver.now.boot }

    mutating func live(steps: Int) {
        for _ in 0..<steps {
            switch dice.below(40) {
            case 0..<6: publish()
            case 6 where key.kind == .activity: toggleToken()
            case 7 where dice.chance(percent: 15): outageUntil = time + dice.between(2_000, 30_000)
            default: pass(dice.between(10, 400), isKind: false)
            }
        }
        outageUntil = .distantPast
        for _ in 0..<400 where problems.isEmpty { pass(1_000, isKind: true) }
        checkRest()
    }

    private mutating func publish() {
        let wall = driver.now.wall
        let notBefore = dice.chance(percent: 8) ? wall.milliseconds + dice.between(500, 15_000) : nil
        let expires = dice.chance(percent: 10) ? (notBefore ?? wall.milliseconds) + dice.between(500, 15_000) : nil
        let event = CoreDriver.event(
            "\(last + 1)", key, alerts: dice.chance(percent: 50), important: dice.chance(percent: 30),
            notBefore: notBefore, expiresAt: expires)
        let out = driver.publishDurably(event)
        if !out.acknowledgments.isEmpty {
            last += 1
            acknowledged.append(last)
            if expires != nil { mayExpire.insert(last) }
        }
        handle(out)
    }

    private mutating func toggleToken() {
        let token = "t\(dice.below(4))"
        if registered.insert(token).inserted { return handle(driver.register(token, key)) }
        registered.remove(token)
        driver.unregister(token)
        handle(driver.effects + driver.commit())
    }

    private mutating func pass(_ milliseconds: Int64, isKind: Bool) {
        handle(driver.wait(milliseconds: milliseconds))
        if (driver.core.events.keys.states[key]?.heldCount ?? 0) > 0 { heldBack += 1 }
        var out: [LaneEffect] = []
        lanes.tick(now: driver.now)
        out += lanes.takeEffects()
        let due = flights.filter { $0.at <= time }
        flights.removeAll { [time] in $0.at <= time }
        for flight in due {
            let fate = isKind ? 0 : time < outageUntil ? 17 : dice.below(20)
            if fate < 16 { arrive(flight.item, at: flight.destination) }
            switch fate {
            case 0..<14: respond(flight.id, 200, nil, &out)
            case 14..<17:
                lanes.failed(flight.id, .unknown, now: driver.now)
                out += lanes.takeEffects()
            case 17: respond(flight.id, 503, "ServiceUnavailable", &out)
            case 18: respond(flight.id, 400, "SomethingNew", &out)
            default:
                lanes.failed(flight.id, .unprocessed, now: driver.now)
                out += lanes.takeEffects()
            }
        }
        lanes.dispatch(LaneGroup(app: 0, broadcast: key.kind == .channel), atMost: 10, now: driver.now)
        out += lanes.takeEffects()
        handle(out, isKind: isKind)
    }

    private mutating func respond(_ id: SendID, _ status: UInt16, _ reason: String?, _ out: inout [LaneEffect]) {
        let verdict = ResponseClassifier.classify(
            .device, ProviderResponse(status: status, reason: reason.map { Reason($0) }))
        lanes.answered(id, verdict, now: driver.now)
        out += lanes.takeEffects()
    }

    private mutating func handle(_ effects: [LaneEffect], isKind: Bool = false) {
        var reports: [LaneReport] = []
        for effect in effects {
            switch effect {
            case .report(let report): reports.append(report)
            case .send(let id, let destination, let item):
                let isSlow = !isKind && dice.chance(percent: 20)
                flights.append((id, destination, item, time + (isSlow ? dice.between(1_000, 6_000) : 0)))
            }
        }
        if !reports.isEmpty { handle(driver.send(.report(reports)) + driver.commit()) }
    }

    private mutating func handle(_ effects: [OwnerEffect]) {
        for receipt in effects.receipts where receipt.outcome.isFinal { check(receipt) }
        var out: [LaneEffect] = []
        for (item, destinations) in effects.offers {
            for destination in destinations {
                lanes.offer(item, to: destination, now: driver.now)
                out += lanes.takeEffects()
            }
        }
        handle(out)
    }

    // MARK: Promises

    private mutating func arrive(_ item: PushItem, at destination: Destination) {
        let number = Int(item.eventName)!
        var phone = phones[destination] ?? Phone()
        if number < phone.shows { problems.append("\(number) arrives after \(phone.shows)") }
        if number > phone.shows, item.timestampSeconds <= phone.timestamp {
            problems.append("\(number) has no newer stamp")
        }
        if item.layout.hasAlert, !item.quiet, !phone.alerted.insert(number).inserted {
            problems.append("\(number) rings twice")
        }
        (phone.shows, phone.timestamp) = (number, item.timestampSeconds)
        phone.seen.insert(number)
        phones[destination] = phone
    }

    private mutating func check(_ receipt: Receipt) {
        let number = Int(String(decoding: receipt.eventID, as: UTF8.self))!
        if outcomes.updateValue(receipt.outcome, forKey: number) != nil {
            problems.append("\(number) has two outcomes")
        }
        let tally = receipt.tally
        let counted = [tally.accepted, tally.superseded, tally.expired, tally.failed, tally.gone, tally.unknown]
        if counted.reduce(0, +) != tally.offered { problems.append("\(number) is counted wrongly: \(tally)") }
        let isTrue =
            switch receipt.outcome {
            case .apnsAccepted: phones.values.contains { $0.seen.contains(number) }
            case .superseded: number < last || tally.offered > 0
            case .expired: mayExpire.contains(number)
            default: true
            }
        if !isTrue { problems.append("\(number) is not \(receipt.outcome.name)") }
    }

    private mutating func checkRest() {
        guard problems.isEmpty, let keyState = driver.core.events.keys.states[key], let newest = keyState.newest else {
            return
        }
        // An event that found no subscriber stays open for the first one that comes.
        let open = acknowledged.filter { outcomes[$0] == nil && !($0 == last && keyState.audience(of: newest).isEmpty) }
        if !open.isEmpty { problems.append("\(open) have no outcome") }
        if driver.core.status.waitingCount > 0 || !keyState.pendingSubscribers.isEmpty {
            problems.append("the name does not come to rest")
        }
        guard !mayExpire.contains(last) else { return }
        for subscriber in keyState.subscribers.all where phones[subscriber.destination]?.shows != last {
            problems.append("a phone shows \(phones[subscriber.destination]?.shows ?? 0), not \(last)")
        }
    }
}
