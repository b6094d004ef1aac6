internal import CarillonAPI
import Codes

/// Explains the state of one card on one device for `carillon why`. It words the reason that the activity's owner
/// reports for the card, and adds what is known of its token and its updates.
struct CardStatus {

    private let key: KeyListRow
    private let device: DiagnosedDevice
    private let card: CardReport
    private let start: StartReport?
    /// The device's token for this activity, preferring the latest that is not quarantined; nil if there is none.
    private let token: TokenReport?
    private let isLeftToApp: Bool
    private let now: Int64

    /// `rows` are the search results for this device and activity.
    init(_ key: KeyListRow, on device: DiagnosedDevice, rows: [SearchReport.Match], now: Int64) {
        let tokens: [TokenReport] = rows.compactMap(\.token)
        self.key = key.seen(on: device.platform)
        self.device = device
        self.now = now
        card = rows.compactMap(\.card).first ?? CardReport()
        start = rows.compactMap(\.start).first
        isLeftToApp = rows.contains { $0.isLeftToApp }
        let usable: [TokenReport] = tokens.filter { $0.quarantine.isEmpty }
        token = usable.max { $0.registeredAt ?? 0 < $1.registeredAt ?? 0 } ?? tokens.first
    }

    private var reason: String { card.reason }
    private var isOnChannel: Bool { card.isOnChannel }
    private var nextAt: Int64? { card.nextAt }
    private var cancelledAt: Int64? { card.cancelledAt }
    private var typeMismatch: DiagnosisFinding? { DiagnosisFinding.typeMismatch(card.typeMismatch, of: key) }
    private var hasWorkingToken: Bool { token?.quarantine == "" }

    /// The advice for a card that has gone.
    private var restart: String { "`\(restartCommand)` brings it back." }

    private var restartCommand: String {
        let options: [(name: String, value: String)] = [
            ("app", key.app), ("user", device.user), ("device", device.name),
        ]
        let words: [String] = options.filter { !$0.value.isEmpty }.map { "--\($0.name) \(ShellWord.quoted($0.value))" }
        return "carillon card restart \(words.joined(separator: " ")) \(ShellWord.argument(key.name))"
    }

    private var frozen: DiagnosisFinding? { DiagnosisFinding.frozenCard(card, of: key, restart: restartCommand) }

    /// Nil unless the device has or is getting a card that follows the activity's current run.
    var content: CardContent? {
        let withCard: [String] = [
            "shown", "renewing", "replacing", "no-update-token", "token-lost", "starting", "awaiting-phone",
        ]
        let isOwn: Bool = token != nil && ["", "not-in-audience", "too-late", "no-start-token"].contains(reason)
        let isOfOtherRun: Bool = token?.awaitsNextRun == true || token?.awaitsRunUntil != nil || token?.isLate == true
        let followsOtherKey: Bool = isOnChannel && !key.details.hasAutomaticChannel
        guard withCard.contains(reason) || isOwn, !isOfOtherRun, !followsOtherKey, card.frozenBy == nil else {
            return nil
        }
        return CardContent(of: key, now: now)
    }

    /// Whether the card is waiting for an update token, or has lost it, so that `refusal` of one explains its state.
    private func isExplained(by refusal: RefusalReport) -> Bool {
        let reasons: [String] = ["no-update-token", "awaiting-phone"] + (refusal.isTemporary ? [] : ["token-lost"])
        return refusal.activity == key.name && (reasons.contains(reason) || isLeftToApp) && !hasWorkingToken
            && !isOnChannel
    }

    /// The finding about this card. `isWhole` says that the search has missed no token. `refusals` are the device's.
    func finding(isWhole: Bool, refusals: [RefusalReport]) -> DiagnosisFinding {
        if removed == nil, failed == nil, rejection == nil, let pause = DiagnosisFinding.pause(of: key) { return pause }
        if let token, let waiting = DiagnosisFinding.waitingCard(token, of: key, now: now) {
            return waiting
        }
        // With a working update token, these reasons mean that the app started the card itself, so they are no problem.
        let isOwn: Bool = hasWorkingToken && ["not-in-audience", "too-late", "no-start-token"].contains(reason)
        let own: DiagnosisFinding = reason.isEmpty || isOwn || isLeftToApp ? undecided(isWhole: isWhole) : decided
        var found: DiagnosisFinding = cancelledAt == nil ? own.explainingIdleEnd(of: key, now: now) : own
        if let refusal = refusals.first(where: isExplained) { found = refusal.finding(now: now) }
        found.reason = reason
        return found
    }

    /// The finding for a card that the owner's `reason` does not explain, judged from its token or its start. That is
    /// the case if the app started the card.
    private func undecided(isWhole: Bool) -> DiagnosisFinding {
        if device.isOff, key.event != "end" { return Self.off(key, on: device.platform) }
        if isLeftToApp, token == nil { return DiagnosisFinding.cardLeftToApp(of: key, on: device.platform) }
        guard let token else {
            return DiagnosisFinding(
                start: start ?? StartReport(), key: key, lacksToken: isWhole)
        }
        let found = DiagnosisFinding(token: token, key: key, app: key.app, now: now)
        return found.isCause
            ? found : DiagnosisFinding.staleness(of: key, at: key.details.staleAt, now: now) ?? found
    }

    private var decided: DiagnosisFinding {
        if let cancelledAt { return DiagnosisFinding.cancellation(of: key, at: cancelledAt, now: now) }
        if reason == "too-late", let lost = DiagnosisFinding.lostPlan(of: key) { return lost }
        if reason == "activity-ended" {
            let failure: DiagnosisFinding? =
                key.isTokenless
                ? DiagnosisFinding.lostPlan(of: key) : DiagnosisFinding.problem(of: key, isReached: true)
            return frozen ?? failure ?? DiagnosisFinding(isCause: false, fact: DiagnosisFinding.end(of: key))
        }
        if reason == "signed-out" || device.signedOutAt != nil && !hasWorkingToken { return signedOut }
        if reason == "refused", let limit = DiagnosisFinding.ownLimit(start?.reason ?? "", of: key) { return limit }
        // An Android card and its start use the same token, so a dead token also shows as a refused start.
        let isLost: Bool = reason == "refused" && device.platform == .android && start?.state == "joined"
        if let found = DiagnosisFinding.androidCard(isLost ? "token-lost" : reason, of: key) {
            return rejection ?? found
        }
        return present ?? coming ?? failed ?? removed
            ?? DiagnosisFinding(fact: "The card of \(key.link) has the status \(reason).")
    }

    // MARK: A card that is on the phone

    private var present: DiagnosisFinding? {
        switch reason {
        case "shown": return subscribed(isListed: !isOnChannel || card.reportedAt != nil)
        case "awaiting-phone" where isOnChannel && start?.state == "channel": return subscribed(isListed: false)
        case "renewing":
            return DiagnosisFinding(
                isCause: false,
                fact: "The card of \(key.link) is being renewed. The phone has not confirmed the new one.")
        case "replacing":
            return DiagnosisFinding(
                isCause: false,
                fact: "The card of \(key.link) is being replaced, as after a restart, a renewal or a change of muting.")
        case "no-update-token":
            let guess: String = key.hasUnidentifiedCards ? "" : " The user may not have tapped Allow yet."
            return rejection
                ?? DiagnosisFinding(
                    fact: "\(key.link) was started, but has no update token.\(guess)",
                    advice: Words.missingToken(of: key) + (frozen.map { " " + $0.advice } ?? ""))
        case "token-lost":
            return rejection
                ?? DiagnosisFinding(
                    fact: "The card of \(key.link) gets no updates: its update token is no longer registered.",
                    advice: "APNs retires the token when the card or the app is removed, and sometimes earlier. "
                        + "With the kit, a card that still runs is replaced when the app opens. \(restart)")
        default: return nil
        }
    }

    /// A card on a channel has no update token, and the kit does not list one whose start arrived promptly.
    private func subscribed(isListed: Bool) -> DiagnosisFinding {
        let update: DiagnosisFinding = DiagnosisFinding.progress(of: key, now: now)
        let own: String = device.platform == .android ? "FCM" : "update"
        let way: String = isOnChannel ? "on a channel" : "by its \(own) token"
        let muted: String = card.isMuted ? ", with alerts muted" : ""
        let fact: String =
            isListed
            ? "The card is subscribed \(way)\(muted)."
            : "The device was started \(way)\(muted), so the card is unconfirmed until the app opens. That is normal."
        return updateProblem ?? DiagnosisFinding(isCause: false, fact: "\(fact) \(update.fact)", advice: update.advice)
    }

    private var updateProblem: DiagnosisFinding? {
        if isOnChannel, let found = frozen ?? DiagnosisFinding.channelProblem(of: key) {
            return found
        }
        // If the producer chose the card's channel, updates go to that channel and not to this activity, so the
        // activity's stale date says nothing about the card.
        if isOnChannel, !key.details.hasAutomaticChannel { return DiagnosisFinding.problem(of: key, isReached: true) }
        return DiagnosisFinding.problem(of: key, isReached: true)
            ?? DiagnosisFinding.staleness(of: key, at: card.staleAt, now: now)
    }

    private var rejection: DiagnosisFinding? {
        DiagnosisFinding.rejection(of: token ?? TokenReport(), app: key.app, on: device.platform).map {
            let hasGone: Bool = token?.quarantine == "dead" && device.platform != .android && start != nil
            return DiagnosisFinding(
                fact: "The card of \(key.link) gets no updates. \($0.fact)",
                advice: hasGone ? "APNs retires the token when the card or the app is removed. \(restart)" : $0.advice)
        }
    }

    // MARK: A card that is on its way

    private var coming: DiagnosisFinding? {
        switch reason {
        case "scheduled":
            let fact: HTML = "\(key.link) is scheduled for \(Format.due(nextAt ?? now, now: now))."
            guard device.isOff || device.lacksStartToken || typeMismatch != nil else {
                return DiagnosisFinding(isCause: false, fact: fact)
            }
            let obstacle: DiagnosisFinding = device.isOff ? Self.off(key, on: device.platform) : tokenless
            return DiagnosisFinding(fact: "\(fact) \(obstacle.fact)", advice: obstacle.advice)
        case "starting":
            return DiagnosisFinding.stall(of: key)
                ?? DiagnosisFinding(
                    isCause: false,
                    fact: "The start of \(key.link) is queued or on its way to \(device.platform.service).",
                    advice: "`carillon status` shows an outage, and `carillon budget` how many starts are waiting.")
        case "awaiting-phone":
            let age: String = Format.duration(now - (card.startedAt ?? start?.since ?? now))
            let sent: String = start?.state == "unknown" ? "APNs may have accepted" : "APNs accepted"
            let silence: String =
                key.hasUnidentifiedCards ? "" : "It has sent no update token, and may be offline or locked. "
            let waiting = DiagnosisFinding(
                isCause: false,
                fact: "\(sent) the start of \(key.link) \(age) ago. The phone has not confirmed the card yet.",
                advice: isOnChannel
                    ? "That is normal on a channel. It does when the app opens."
                    : silence + Words.missingToken(of: key))
            return (isOnChannel ? updateProblem : rejection) ?? waiting
        case "start-lost":
            let next: String = nextAt.map { " The next start is due in \(Format.duration($0 - now))." } ?? ""
            return DiagnosisFinding(
                fact:
                    "The phone has reported that the start of \(key.link) did not arrive.\(next)",
                advice:
                    "APNs keeps one push for an offline phone, and iOS limits starts. Opening the app repeats it."
            )
        default: return nil
        }
    }

    // MARK: A card that could not be started

    private var failed: DiagnosisFinding? {
        switch reason {
        case "activities-off": return Self.off(key, on: device.platform)
        case "no-start-token": return tokenless
        case DiagnosisFinding.phoneFull: return DiagnosisFinding.fullPhone(key)
        case "refused": return DiagnosisFinding.refusal(start?.reason ?? "", of: key)
        case "limited" where ["joined", "channel"].contains(start?.state):
            return DiagnosisFinding(
                fact: """
                    The card of \(key.link) cannot be renewed, restarted, muted or unmuted yet: the device has reached \
                    its hourly limit of starts.
                    """,
                advice: "It is replaced within the hour. To allow more, raise `limits.starts_per_device_hour`.")
        case "limited":
            return DiagnosisFinding(
                fact: "\(key.link) was not started: the device has reached its hourly limit of starts.",
                advice: Words.start(reason, on: device.platform).advice)
        case "too-late":
            return DiagnosisFinding(
                fact: "The device has no card of \(key.link): the start no longer takes devices.",
                advice:
                    "It has expired or was cancelled, or `delivery.late_start_ms` has passed. Publish another start.")
        case "not-in-audience":
            guard !key.topics.isEmpty else {
                return DiagnosisFinding(
                    fact: "The device has no card of \(key.link): no open start names it.",
                    advice: "Publish a start for it.")
            }
            return DiagnosisFinding(
                fact: """
                    The device has no card of \(key.link), which is for followers of \(Format.list(key.topics)). \
                    It follows \(device.topics()).
                    """, advice: "Each device follows its own topics.")
        default: return nil
        }
    }

    /// The finding for a device that has Live Activities or, on Android, notifications turned off. `key` is the
    /// activity that it cannot show, or nil if there is none.
    static func off(_ key: KeyListRow?, on platform: Platform) -> DiagnosisFinding {
        let card: HTML = key?.link ?? "a card"
        let what: String = platform == .android ? "The app's notifications" : "Live Activities"
        return DiagnosisFinding(
            fact: "\(what) are turned off on the device, so it cannot show \(card).",
            advice: Words.start("activities-off", on: platform).advice)
    }

    private var tokenless: DiagnosisFinding {
        if let typeMismatch { return typeMismatch }
        if let found = DiagnosisFinding.androidCard("no-start-token", of: key) { return found }
        guard device.predatesPushToStart else {
            return DiagnosisFinding(
                fact: "The device has no push-to-start token for the attributes type of \(key.link).",
                advice: Words.start("no-start-token").advice)
        }
        return DiagnosisFinding(
            fact: "A push cannot start \(key.link) on iOS \(device.osVersion); that needs iOS 17.2.",
            advice: "Start the card in the app, or publish with `fallback` to send a notification.")
    }

    // MARK: A card that has gone

    private var removed: DiagnosisFinding? {
        switch reason {
        case "time-limit":
            DiagnosisFinding(
                fact: "iOS has ended the card of \(key.link) after 8 hours.",
                advice: "The next event renews a stale card. For others, set `renew_after_ms`. \(restart)")
        case "dismissed": DiagnosisFinding(fact: "The user dismissed the card of \(key.link).", advice: restart)
        case "ended-by-app":
            DiagnosisFinding(isCause: false, fact: "The app has ended the card of \(key.link).", advice: restart)
        case "ended-by-producer":
            DiagnosisFinding(
                isCause: false, fact: "A producer has ended the card of \(key.link) for this user or device.",
                advice: "A card on a channel stays until the app next runs. \(restart)")
        case "replaced": DiagnosisFinding(isCause: false, fact: "A newer card of \(key.link) has replaced this one.")
        case "unfollowed": unfollowed
        default: nil
        }
    }

    private var unfollowed: DiagnosisFinding {
        let fact: HTML = "The device no longer follows a topic of \(key.link)"
        let state: String = start?.state ?? ""
        if let frozen { return frozen }
        if ["sending", "pending", "unknown", "overdue", "joined", "channel"].contains(state) {
            return DiagnosisFinding(isCause: false, fact: "\(fact). Its card still gets updates, but is not renewed.")
        }
        let advice: String = "Following the topic again brings the card back."
        guard state == "ended", let topic = card.endedTopic, let time = card.topicEndedAt else {
            return DiagnosisFinding(isCause: false, fact: "\(fact), and has no card of it.", advice: advice)
        }
        let result: HTML =
            isOnChannel
            ? "That ended the card of \(key.link). It is on a channel, so the app removes it."
            : "Carillon therefore ended the card of \(key.link)."
        return DiagnosisFinding(
            isCause: false,
            fact: """
                The device unfollowed \(.topic(topic)) \(Format.duration(now - time)) ago, and \
                asked to end its cards. \(result)
                """, advice: advice)
    }

    private var signedOut: DiagnosisFinding {
        let age: String = device.signedOutAt.map { " \(Format.duration(now - $0)) ago" } ?? ""
        let result: HTML =
            isOnChannel
            ? "The card of \(key.link) is on a channel, so only the app can end it."
            : "\(key.link) is no longer sent to it."
        return DiagnosisFinding(
            fact: "The user signed out of this device\(age). \(result)", advice: Words.start("signed-out").advice)
    }
}
