internal import CarillonDelivery

/// The phones of all backends' users.
final class BackendPhones {
    /// How long pushes are counted at rest, when every call repeats the previous one.
    static let countedMilliseconds: Int64 = 15_000

    private(set) var iPhones: [BackendPhone] = []
    private(set) var androids: [BackendAndroid] = []
    /// The pushes to each address since `beginCounting`.
    private var counts: [String: Int]?
    private let features: FeatureSet

    init(
        of activities: [BackendActivity], use: FeatureUse, client: StoryClient, dice: inout Dice, apple: inout AppleSide
    ) {
        features = use.drawn
        for place in 0..<(activities.map(\.style.users).max() ?? 0) {
            let followed: [BackendActivity] = activities.filter { place < $0.style.users }
            for own in features.contains(.severalCards) ? [followed] : followed.map({ [$0] }) {
                let pushed: [BackendActivity] = own.filter { $0.style.cards != .startedByApp }
                if features.contains(.android), [1, 6].contains(place), !pushed.isEmpty {
                    androids.append(BackendAndroid(place, of: pushed, use: use, client: client))
                } else {
                    // An erasure would take along an activity whose only token is the erased user's.
                    let isErased: Bool = features.contains(.erasure) && iPhones.isEmpty
                    let kind: PhoneKind = .drawn(features, &dice)
                    iPhones.append(
                        BackendPhone(place, kind, of: isErased ? pushed : own, use: use, client: client, apple: &apple))
                }
            }
        }
    }

    /// Whether the cluster knows all devices, and the cards that apps have started before the first run.
    var areReady: Bool { iPhones.allSatisfy(\.isReady) && androids.allSatisfy(\.isReady) }

    func step(isChanging: Bool, _ dice: inout Dice, apple: inout AppleSide) {
        for phone in iPhones where dice.chance(perMille: 200) { phone.step(isChanging: isChanging, apple: &apple) }
        for android in androids { android.step() }
    }

    func registerAgain() {
        for phone in iPhones { phone.registerAgain() }
        for android in androids { android.register() }
    }

    /// Has the phones without a card report that, so that the starts which faults have lost are repeated. Returns
    /// whether there are any.
    func reportMissingCards() -> Bool { iPhones.count { $0.reportMissingCards() } > 0 }

    func noteOffer(of start: StoryPush) { iPhones.first { $0.startToken == start.address }?.noteOffer(of: start) }

    // MARK: Pushes

    /// Gives the iPhones a push that APNs has accepted, and returns what is wrong with it.
    func deliver(_ push: StoryPush, priority: UInt8, apple: inout AppleSide) -> String? {
        var reached: BackendActivity?
        for phone in iPhones {
            guard let cards = phone.cards(reachedBy: push) else { continue }
            reached = cards.activity
            if let text = phone.receive(push, on: cards, apple: &apple) { return "\(cards.subject) \(text)" }
        }
        // The end on a channel is repeated for minutes, for the starts that APNs may have stored.
        guard let reached, !push.isEnd else { return nil }
        // An idle phone may have lost a push of priority 5, which is then repeated at priority 10.
        if priority == 10, !push.isStart, features.containsAny(.repeatPriority5, .severalCards) { return nil }
        // After a list, an update is sent again if another card's push may have displaced it.
        if !push.isStart, features.contains(.kit), features.contains(.severalCards) { return nil }
        return count(push.address, of: reached)
    }

    /// Gives its phone a message that FCM has accepted, and returns what is wrong with it.
    func deliver(_ request: PushRequest, after delay: Int64) -> String? {
        let token: String = request.destination.withFCMToken { String(decoding: $0, as: UTF8.self) }
        guard let phone = androids.first(where: { $0.token == token }) else {
            return "a message goes to a token that no phone has"
        }
        // The last update is sent once more, for FCM to store it.
        return phone.receive(request.item, after: delay).flatMap { count(token + $0.name, of: $0, others: 1) }
    }

    // MARK: At rest

    var missedAlert: String? {
        iPhones.lazy.compactMap(\.missedAlert).first ?? androids.lazy.compactMap(\.missedAlert).first
    }

    func problemAtRest() -> String? {
        iPhones.lazy.compactMap { $0.problemAtRest() }.first
            ?? androids.lazy.compactMap { $0.problemAtRest() }.first
    }

    func beginCounting() { counts = [:] }

    func endCounting() { counts = nil }

    private func count(_ address: String, of activity: BackendActivity, others: Int = 0) -> String? {
        counts?[address, default: 0] += 1
        let interval: Int64 = BackendStyle.staleSeconds * 1_000 / 3
        let refreshes: Int = activity.style.turnsStale ? Int(Self.countedMilliseconds / interval) + 1 : 0
        guard counts?[address] ?? 0 > refreshes + others else { return nil }
        return "\(activity.name) is pushed although no call has changed it"
    }
}
