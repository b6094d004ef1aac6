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
    /// For how long its phones have lacked the newest state, in milliseconds; nil: nothing waits.
    let unsent: Int64?
    let delay: String
    /// Why the newest event is being retried, usually the reason that APNs gave.
    let deferral: String
    let eventID: String
    /// Empty unless its channel was replaced lately.
    let newChannelID: String
    /// The outcome of the last state, and the reason for it.
    let outcome: String
    let reason: String
    let isTokenless: Bool
    /// Whether the outcome holds for only some of its phones.
    let isPartial: Bool
    /// The key's attributes type, and why it cannot decode the newest state; empty when the node reports none.
    let typeName: String
    let undecodable: String
    /// The whole document, including the fields that only `why` and the page of a key get.
    let details: JSONValue
    /// The node that owns it.
    let node: String
    /// The platform of the key's audience, or of the one device that a finding is about.
    private(set) var platform: Platform

    /// Waits up to this long are normal, because of pacing and budgets.
    private static let momentMilliseconds: Int64 = 3_000

    /// Whether the newest state has waited unusually long, other than for its `not_before_ms`.
    var isLate: Bool { unsent ?? 0 > Self.momentMilliseconds && delay != "not-before" }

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

    /// A row of a list does not say which platforms its audience has, so it may have any that its app sends to.
    func listed(in known: Knowledge) -> KeyRow { kind == "activity" ? seen(on: known.platform(ofApp: app)) : self }

    /// The platform whose push service has deferred the newest event.
    var deferrer: Platform { Platform(ofReason: deferral) ?? platform }
    /// Whether its newest event waits or has failed only for devices of the other platform.
    var waitsForOthers: Bool { unsent != nil && platform.isSpared(by: deferral) }
    var failedForOthers: Bool { outcome == "failed" && platform.isSpared(by: reason) }

    /// When its first start is due, if that is still to come.
    var startsAt: Int64? { details["starts_at_ms"]?.integer }

    /// When its scheduled end is due, if that is still to come.
    var endsAt: Int64? { details["ends_at_ms"]?.integer }

    var timeline: TimelineView? { details["timeline"].map { TimelineView($0) } }

    var isCancelled: Bool { details["is_cancelled"]?.bool == true }

    /// Whether its app sends to the APNs simulator.
    var isSimulated: Bool { details["is_simulated"]?.bool == true }

    /// The phones that get its updates by token or on a channel; nil from a node that does not count both.
    var phoneCount: Int64? { details["on_channel"]?.integer.map { $0 + details.metric("tokens") } }

    var audience: String {
        if kind == "channel" { return "broadcast" }
        if let phoneCount { return startsAt != nil && phoneCount == 0 ? "–" : Format.count(phoneCount, "phone") }
        return details["tokens"]?.integer.map { Format.count($0, "token") } ?? "–"
    }

    var topics: [HTML] { (details["topics"]?.array ?? []).map { .topic($0.text("topic")) } }

    /// Whether so few devices have a problem that the activity is still healthy: at least ten times as many get its
    /// updates.
    func isFew(_ count: Int64) -> Bool { count > 0 && count <= (phoneCount ?? 0) / 10 }

    /// Whether the last state has missed only devices whose own token is at fault.
    var missesOnlyBadTokens: Bool { isPartial && outcome == "failed" && Words.tokenFault(reason) != nil }
    var isMissMinor: Bool { missesOnlyBadTokens && isFew(max(1, details.metric("refused"))) }

    /// What to call the latest event in a sentence.
    var latest: String {
        // A scheduled end has not been sent, so a failure is that of the state before it.
        let isAboutEarlierState: Bool = endsAt != nil && miss != nil
        return event == "start" || event == "end" && !isAboutEarlierState ? event : "latest update"
    }

    /// Why it waits, to be read after a colon.
    var wait: String {
        guard delay == "apns-trouble", !deferral.isEmpty else { return Words.delay(delay, on: platform) }
        return "the request to \(deferrer.service) failed (\(deferral)) and is being retried"
    }

    var delaySentence: HTML {
        "The \(latest) of \(link) has been pending for \(Format.duration(unsent ?? 0)): \(wait)."
    }

    /// `wait` as a sentence, with what to do.
    var waitAdvice: String {
        let fact: String = wait.capitalisedFirst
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

    /// Why the last state was not delivered and is no longer pending; a phrase to follow a colon.
    var miss: String? {
        if outcome == "failed" { return Words.failure(reason) }
        if isTokenless { return Words.delay("no-token", on: platform) }
        return outcome == "expired" ? "it expired before \(platform.service) accepted it" : nil
    }

    /// Whether the undelivered state reached some phones or none, as a phrase and as a label.
    var reach: String { isPartial ? "failed for some devices" : "was not delivered" }
    var missLabel: String { isPartial ? "partly failed" : "not delivered" }

    /// What to do about `miss`.
    var remedy: String {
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

    /// A link to the trace of one of its events.
    func trace(of eventID: String) -> HTML {
        let address = Link("/console/event", ("id", eventID), ("key", "\(app)/\(kind)/\(name)"))
        return "<a href=\"\(address.text)\"><bdi>\(eventID)</bdi></a>"
    }

    /// A link to the key's page. `bdi` isolates names in right-to-left scripts.
    var link: HTML { "<a href=\"\(address.text)\"><bdi>\(name)</bdi></a>" }
}
