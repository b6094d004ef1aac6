internal import Codes
internal import LiveActivity
internal import Wire

/// One channel or activity, parsed from a node's document.
struct KeyRow {
    let app: String
    let kind: String
    let name: String
    let instance: Int64
    let event: String
    let acceptedAt: Int64?
    /// For how many milliseconds the key's phones have lacked its newest state; nil if nothing is pending.
    let unsent: Int64?
    let delay: String
    /// Why the newest event is being retried, usually the reason that APNs gave.
    let deferral: String
    let eventID: String
    /// The channel's new ID at APNs if it was replaced recently; otherwise empty.
    let newChannelID: String
    /// The outcome of the key's latest state, such as `apns_accepted`, and the reason for it. Empty if there is none.
    let outcome: String
    let reason: String
    let isTokenless: Bool
    /// Whether `outcome`, such as a failure, applies to only some of the key's phones.
    let isPartial: Bool
    /// The key's attributes type in the app's schema, and why that type cannot decode the newest state. Each is empty
    /// if the node reports none.
    let typeName: String
    let undecodable: String
    /// The key's whole JSON object. It has more fields when it comes from `carillon why` or a key's page than in a
    /// list.
    let details: JSONValue
    /// The name of the node that owns the key; empty where the caller does not need it.
    let node: String
    /// The platform of the key's audience, or of the one device that a finding is about.
    private(set) var platform: Platform

    /// An update that has been pending for up to this long is not shown as late, since pacing and budgets cause such
    /// waits.
    private static let momentMilliseconds: Int64 = 3_000
    /// The same for the pacing of Android devices, whose intervals reach 5 s.
    private static let pacedMilliseconds: Int64 = 15_000

    /// Whether the newest state has waited unusually long, other than for its `not_before_ms`.
    var isLate: Bool {
        unsent ?? 0 > (isPaced ? Self.pacedMilliseconds : Self.momentMilliseconds) && delay != "not-before"
    }

    /// Whether the wait is for Carillon's own limit on the messages to one Android device.
    private var isPaced: Bool { details.text("awaits") == "android-pacing" }

    /// The platform whose devices have lacked a state longest.
    private var awaited: Platform { ["apns": .ios, "fcm": .android][details.text("awaits")] ?? platform }

    /// Whether the start was sent to nobody, and devices have Live Activities or notifications turned off.
    private var isTurnedOff: Bool { reason == "refused" && details.metric("turned_off") > 0 }

    init(_ document: JSONValue, node: String) {
        app = document.text("app")
        kind = document.text("kind")
        name = document.text("name")
        instance = document["instance"]?.integer ?? 1
        event = document.text("event")
        acceptedAt = document["accepted_at_ms"]?.integer
        unsent = document["unsent_ms"]?.integer
        delay = document.text("waits_for")
        deferral = document.text("deferral")
        eventID = document.text("event_id")
        newChannelID = document.text("new_channel_id")
        outcome = document.text("outcome")
        reason = document.text("reason")
        typeName = document.text("type")
        undecodable = document.text("undecodable")
        isTokenless = document["is_tokenless"]?.bool == true
        isPartial = document["is_partial"]?.bool == true
        details = document
        self.node = node
        platform = Platform(of: document)
    }

    func seen(on platform: Platform) -> KeyRow {
        var copy: KeyRow = self
        copy.platform = platform
        return copy
    }

    /// Returns a copy with the platforms that the activity's app sends to, because a key in a list has no `platform`
    /// field. A channel is returned unchanged.
    func listed(in known: Knowledge) -> KeyRow { kind == "activity" ? seen(on: known.platform(ofApp: app)) : self }

    /// The platform whose push service has deferred the newest event.
    var deferrer: Platform { Platform(ofReason: deferral) ?? awaited }
    /// Whether the newest event is being retried only for devices that are not of `platform`. `failedForOthers` says
    /// the same of a failure.
    var waitsForOthers: Bool { unsent != nil && platform.isSpared(by: deferral) }
    var failedForOthers: Bool { outcome == "failed" && platform.isSpared(by: reason) }

    /// When the activity's first start is due, in milliseconds since 1970; nil unless that is still to come.
    var startsAt: Int64? { details["starts_at_ms"]?.integer }

    /// When the key's scheduled end is due, in milliseconds since 1970; nil unless that is still to come.
    var endsAt: Int64? { details["ends_at_ms"]?.integer }

    var timeline: TimelineView? { details["timeline"].map { TimelineView($0) } }

    var isCancelled: Bool { details["is_cancelled"]?.bool == true }

    /// Whether the key's app sends to the APNs simulator.
    var isSimulated: Bool { details["is_simulated"]?.bool == true }

    /// How many phones get the key's updates, by token or on a channel; nil if the node does not report both counts.
    var phoneCount: Int64? { details["on_channel"]?.integer.map { $0 + details.metric("tokens") } }

    var audience: String {
        if kind == "channel" { return "broadcast" }
        if let phoneCount { return startsAt != nil && phoneCount == 0 ? "–" : Format.count(phoneCount, "phone") }
        return details["tokens"]?.integer.map { Format.count($0, "token") } ?? "–"
    }

    var topics: [HTML] { (details["topics"]?.array ?? []).map { .topic($0.text("topic")) } }

    /// Whether a problem on `count` devices is minor, because at least ten times as many get the activity's updates.
    func isFew(_ count: Int64) -> Bool { count > 0 && count <= (phoneCount ?? 0) / 10 }

    /// Whether the latest state failed for only some devices, and for a reason that blames their tokens.
    var missesOnlyBadTokens: Bool { isPartial && outcome == "failed" && Words.tokenFault(reason) != nil }
    var isMissMinor: Bool { missesOnlyBadTokens && isFew(max(1, details.metric("refused"))) }

    /// What to call the key's latest event in a sentence: "start", "end" or "latest update".
    var latest: String {
        // A scheduled end has not been sent, so a failure is that of the state before it.
        let isAboutEarlierState: Bool = endsAt != nil && miss != nil
        return event == "start" || event == "end" && !isAboutEarlierState ? event : "latest update"
    }

    /// Why the key's newest event is still pending, as a phrase to follow a colon.
    var wait: String {
        if isPaced { return "Carillon paces the messages to each Android device, to stay within FCM's limits" }
        guard delay == "apns-trouble", !deferral.isEmpty else { return Words.delay(delay, on: awaited) }
        return "the request to \(deferrer.service) failed (\(deferral)) and is being retried"
    }

    var delaySentence: HTML {
        "The \(latest) of \(link) has been pending for \(Format.duration(unsent ?? 0)): \(wait)."
    }

    /// A sentence that says why the newest event is pending, followed by advice if the cause is APNs or FCM.
    var waitAdvice: String {
        let fact: String = wait.capitalisedFirst
        if isPaced { return "\(fact). A device's activities share the limit, so update them less often." }
        guard delay == "apns-trouble" else { return "\(fact)." }
        if let advice = Words.settingsAdvice(deferral) { return "\(fact). \(advice)" }
        guard deferrer == .ios else {
            let reason: String = String(deferral.split(separator: " ").last ?? "")
            return "\(fact). \(AndroidWords.reason(reason) ?? "If this continues, run `carillon doctor`.")"
        }
        return deferral.hasSuffix("TooManyRequests")
            ? "\(fact). If this continues, publish to this key less often."
            : "\(fact). If this continues, run `carillon doctor` and check Apple's system status."
    }

    /// What to do about a channel that was replaced.
    var channelAdvice: String {
        "Devices on the old ID get no updates. The app must subscribe to \(newChannelID)."
    }

    /// Why the key's latest state was not delivered, as a phrase to follow a colon. Nil unless it failed, expired or
    /// had no token to go to.
    var miss: String? {
        if isTurnedOff { return "Live Activities \(platform == .ios ? "" : "or notifications ")are turned off" }
        if outcome == "failed" { return Words.failure(reason) }
        if isTokenless { return Words.delay("no-token", on: platform) }
        return outcome == "expired" ? "it expired before \(platform.service) accepted it" : nil
    }

    /// For a state that was not delivered, says whether it missed all phones or only some: `reach` within a sentence,
    /// and `missLabel` as a status label.
    var reach: String { isPartial ? "failed for some devices" : "was not delivered" }
    var missLabel: String { isPartial ? "partly failed" : "not delivered" }

    /// Advice for a key whose latest state was not delivered for the reason in `miss`.
    var remedy: String {
        if isTurnedOff { return Words.start("activities-off", on: platform).advice }
        if reason == "refused" { return "Run `carillon why \(ShellWord.argument(name))` for the reason." }
        if outcome == "failed" {
            if isSimulated, Words.tokenFault(reason) == "wrong-environment" { return Words.simulatorToken }
            // Carillon's own reasons for a failed start are in lower case; those of APNs are capitalised.
            let isOwn: Bool = reason.first?.isLowercase == true
            return AndroidWords.reason(reason)
                ?? (isOwn ? Words.start(reason, on: platform).advice : Words.reason(reason))
        }
        guard isTokenless else { return "Publish the state again with a later `expires_at_ms`." }
        if platform == .android { return "Its devices have dismissed the card, signed out or lost their FCM tokens." }
        let register = "If the activity is running, the app must register the tokens from `pushTokenUpdates`."
        guard details["start_counts"]?.metric("known") == 0 else { return register }
        return "If you published a start, the activity's page in the console shows its outcome. " + register
    }

    var address: Link { Link("/console/name", ("app", app), (kind == "activity" ? "activity" : "channel", name)) }

    /// A link to the trace of one of the key's events.
    func trace(of eventID: String) -> HTML {
        let address = Link("/console/event", ("id", eventID), ("key", "\(app)/\(kind)/\(name)"))
        return "<a href=\"\(address.text)\"><bdi>\(eventID)</bdi></a>"
    }

    /// A link to the key's page. `bdi` isolates names in right-to-left scripts.
    var link: HTML { "<a href=\"\(address.text)\"><bdi>\(name)</bdi></a>" }

    /// Whether its starts do not tell the app which activity they belong to.
    var hasUnidentifiedCards: Bool { details["identifies_cards"]?.bool == false }
}
