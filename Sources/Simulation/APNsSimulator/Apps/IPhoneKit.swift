internal import CarillonSimulatedAPNs
internal import LiveActivity

/// What CarillonKit does on one simulated iPhone (Docs/Kit.md). The kit itself needs Foundation, which the executable
/// does not link.
struct IPhoneKit {
    /// Where iOS can depart from what the kit hopes for.
    struct Behavior {
        var startWakesApp: Bool = true
        /// Apple promises to wake the app only for a start that asks for a token.
        var channelStartWakesApp: Bool = false
        var swipeWakesApp: Bool = true
        var givesUpdateTokens: Bool = true
    }

    /// How long the app runs after it was used or woken.
    private static let awakeMilliseconds: Int64 = 30_000
    /// The wait before the list of cards, and again before their checks.
    private static let settlingMilliseconds: Int64 = 2_000
    /// A token that was registered this recently has had the latest state by push.
    private static let freshTokenMilliseconds: Int64 = 20_000
    /// A start that arrives this soon is not listed, unless a request of the last `crossingMilliseconds` crossed it.
    private static let promptMilliseconds: Int64 = 5_000
    private static let crossingMilliseconds: Int64 = 60_000

    let device: Int
    var behavior = Behavior()
    private let environment: String
    private var tokens: [AppRequest] = []
    private var ledger = AppLedger()
    /// How many of the device's cards the app has seen.
    private var seen: Int = 0
    private var awakeUntil: Int64
    private var listAt: Int64?
    private var checkAt: Int64?
    /// The list that is not sent, because its only news is a card that arrived promptly.
    private var withheldList: AppRequest?

    /// Adds the phone to `world`. Without an attributes type, its push-to-start token is for every type.
    init(bundleID: String, attributesType: String?, _ change: ProfileChange, in world: inout SimulatedAPNs, now: Int64)
        throws(PopulationFault)
    {
        device = try world.addDevices(1).lowerBound
        environment = world.rules.environment.rawValue
        awakeUntil = now + Self.awakeMilliseconds
        var profile = PhoneProfile()
        profile.keepsLastLowPriority = true
        profile.hasStartBudget = true
        try world.setProfile(profile, device: device, now: now)
        try change.apply(to: device, in: &world, now: now)
        if world.device(device)?.profile.supportsPushToStart == true {
            let token: String = try world.addStartToken(
                bundleID: bundleID, device: device, attributesType: attributesType ?? CardAttributes.anyType)
            let fields: JSONValue = [
                "start_token": .string(token), "attributes_type": attributesType.map { .string($0) } ?? .null,
                "environment": .string(environment),
            ]
            tokens.append(AppRequest(subject: "start", fields: fields))
        }
        let token: String = try world.addOrdinaryToken(bundleID: bundleID, device: device)
        let fields: JSONValue = ["ordinary_token": .string(token), "environment": .string(environment)]
        tokens.append(AppRequest(subject: "notifications", fields: fields))
    }

    /// Queues what has changed on the phone. `isOpened` says that the user has just brought the app to the foreground.
    mutating func run(_ world: inout SimulatedAPNs, _ outbox: inout AppOutbox, isOpened: Bool, now: Int64) {
        guard let phone: Device = world.device(device) else { return }
        if isOpened || isWoken(byNewCardsOf: phone, world, now: now) { wake(now: now) }
        let known: Int = seen
        if isOpened || behavior.startWakesApp && now < awakeUntil { addNewCards(of: phone, world, now: now) }
        observeCards(of: phone, world, isOpened: isOpened, now: now)
        for index in ledger.preferOwnCards(now: now) { remove(index, as: .replaced, &world, now: now) }
        let profile: JSONValue = [
            "os_version": .string("\(phone.profile.ios).2"), "language": "en",
            "activities_enabled": .bool(phone.profile.activitiesEnabled),
            "frequent_updates": .bool(phone.profile.frequentUpdates),
        ]
        outbox.putIfChanged(AppRequest(subject: "profile", fields: profile))
        for entry in ledger.current {
            let report: AppRequest? = entry.report(environment: environment)
            if let report { outbox.putIfChanged(report) }
            let getsUpdates: Bool = report.map { outbox.acceptanceTime(of: $0) != nil } ?? entry.card.isOnChannel
            if entry.status == .running, getsUpdates { removeDuplicates(of: entry, &world, now: now) }
        }
        for request in tokens { outbox.putIfChanged(request) }
        if seen > known, mayStaySilent(about: phone.activities[known], outbox, now: now) {
            withheldList = ledger.settled.list
        }
        let token: AppRequest? = ledger.settled.running.first?.report(environment: environment)
        if isOpened || outbox.problem != nil || outbox.hasPending(besides: token) { withheldList = nil }
        listAndCheck(&outbox, isOpened: isOpened, now: now)
    }

    /// Acts on the response to an accepted request.
    mutating func handle(_ response: JSONValue, to request: AppRequest, _ world: inout SimulatedAPNs, now: Int64) {
        if request.fields["cards"]?.array?.isEmpty == false { checkAt = now + Self.settlingMilliseconds }
        guard let index = request.checkedCard, ledger.running.contains(where: { $0.index == index }) else { return }
        if response["keep"]?.bool == false {
            remove(index, as: .removed, &world, now: now)
        } else if let payload = response["payload"], let timestamp = response["timestamp"]?.integer {
            world.showInApp(Array(payload.line.utf8), timestampSeconds: timestamp, activity: index, now: now)
        }
    }

    /// The token that the app registers in this field.
    func token(_ field: String) -> String? { tokens.lazy.compactMap { $0.fields[field]?.string }.first }

    mutating func wake(now: Int64) { awakeUntil = now + Self.awakeMilliseconds }

    private func isWoken(byNewCardsOf phone: Device, _ world: SimulatedAPNs, now: Int64) -> Bool {
        phone.activities.dropFirst(seen).compactMap(world.report(ofActivity:)).contains { card in
            card.channelID == nil || behavior.channelStartWakesApp
                || behavior.swipeWakesApp && card.lifetime.end(by: now)?.cause == .user
        }
    }

    private mutating func addNewCards(of phone: Device, _ world: SimulatedAPNs, now: Int64) {
        for report in phone.activities.dropFirst(seen).compactMap(world.report(ofActivity:)) {
            let cameAndWent: Bool = !behavior.startWakesApp && report.lifetime.status(at: now) == .dismissed
            if !cameAndWent, let card = CardIdentity(report.attributes) {
                ledger.add(card, index: report.index, now: now)
            }
        }
        seen = phone.activities.count
    }

    private mutating func observeCards(of phone: Device, _ world: SimulatedAPNs, isOpened: Bool, now: Int64) {
        ledger.forgetOld(now: now)
        for entry in ledger.running {
            guard let report = world.report(ofActivity: entry.index) else { continue }
            let hasToken: Bool = behavior.givesUpdateTokens || entry.card.generation == 0
            switch report.lifetime.end(by: now)?.cause {
            case nil: if hasToken { ledger.setToken(report.token, of: report.index) }
            case .push: ledger.stop(report.index, as: .ended, now: now)
            case .app: ledger.stop(report.index, as: .closed, now: now)
            case .timeLimit: ledger.stop(report.index, as: .removed, now: now)
            case .user where !phone.profile.activitiesEnabled: ledger.stop(report.index, as: .removed, now: now)
            case .user where behavior.swipeWakesApp: ledger.stop(report.index, as: .dismissed, now: now)
            case .user: if isOpened { ledger.stop(report.index, as: .vanished, now: now) }
            }
        }
    }

    /// A name has one card, so its ended cards go too.
    private mutating func removeDuplicates(of kept: AppLedger.Entry, _ world: inout SimulatedAPNs, now: Int64) {
        for other in ledger.entries where other.index != kept.index && other.card.activity == kept.card.activity {
            remove(other.index, as: .replaced, &world, now: now)
        }
    }

    private mutating func remove(_ index: Int, as cause: AppLedger.Status, _ world: inout SimulatedAPNs, now: Int64) {
        ledger.stop(index, as: cause, now: now)
        try? world.endActivity(index, by: .app, immediately: true, now: now)
    }

    /// Follows the kit's `Silence`. This app has reported the ends of earlier cards already.
    private func mayStaySilent(about index: Int, _ outbox: AppOutbox, now: Int64) -> Bool {
        let running: [AppLedger.Entry] = ledger.settled.running
        guard running.map(\.index) == [index], let entry = running.first, let sentAt = entry.card.sentAt,
            entry.card.generation == 1, entry.card.isOnChannel || entry.report(environment: environment) != nil
        else { return false }
        return abs(now - sentAt) <= Self.promptMilliseconds
            && now - (outbox.lastAcceptedAt ?? now) >= Self.crossingMilliseconds
    }

    private mutating func listAndCheck(_ outbox: inout AppOutbox, isOpened: Bool, now: Int64) {
        let list: AppRequest = ledger.list
        if listAt == nil, isOpened || !outbox.contains(list) && ledger.settled.list != withheldList {
            listAt = now + Self.settlingMilliseconds
            // An app that lists its cards is running, and so sees all of them.
            wake(now: now)
        }
        // An outdated list would make the server repeat a start.
        if listAt ?? .max <= now || outbox.holdsOutdated(list) {
            listAt = nil
            outbox.put(list)
        }
        guard checkAt ?? .max <= now else { return }
        checkAt = nil
        for entry in ledger.running where entry.card.isKnownToServer {
            let registeredAt: Int64? = entry.report(environment: environment).flatMap(outbox.acceptanceTime)
            if now - (registeredAt ?? 0) > Self.freshTokenMilliseconds { outbox.put(entry.check) }
        }
    }
}
