internal import CarillonAPI
internal import Codes
internal import Wire

/// Judges and words a `KeyReport`, whose fields it passes on.
@dynamicMemberLookup
struct KeyListRow {
    private let report: KeyReport
    /// The name of the node that owns the key; empty where the caller does not need it.
    let node: String
    /// The platform of the key's audience, or of the one device that a finding is about.
    private(set) var platform: Platform

    /// An update that has been pending for up to this long is not shown as late, since pacing and budgets cause such
    /// waits.
    private static let momentMilliseconds: Int64 = 3_000
    /// The same for the pacing of Android devices, whose intervals reach 5 s.
    private static let pacedMilliseconds: Int64 = 15_000

    /// Whether the newest state has waited unusually long, other than as its producer has asked.
    var isLate: Bool {
        report.unsent ?? 0 > (isPaced ? Self.pacedMilliseconds : Self.momentMilliseconds)
            && !waitsAsAsked
    }

    var waitsAsAsked: Bool { ["not-before", "min-interval"].contains(report.delay) }

    /// Whether the wait is for Carillon's own limit on the messages to one Android device.
    private var isPaced: Bool { report.awaitedService == "android-pacing" }

    /// The platform whose devices have lacked a state longest.
    private var awaited: Platform { ["apns": .ios, "fcm": .android][report.awaitedService] ?? platform }

    /// Whether the start was sent to nobody, and devices have Live Activities or notifications turned off.
    private var isTurnedOff: Bool { report.reason == "refused" && report.turnedOffCount > 0 }

    init(_ report: KeyReport, node: String) {
        self.report = report
        self.node = node
        platform = Platform(reported: report.details.platform)
    }

    subscript<Value>(dynamicMember field: KeyPath<KeyReport, Value>) -> Value { report[keyPath: field] }

    func seen(on platform: Platform) -> KeyListRow {
        var copy: KeyListRow = self
        copy.platform = platform
        return copy
    }

    /// Returns a copy with the platforms that the activity's app sends to, because a key in a list has no `platform`
    /// field. A channel is returned unchanged.
    func listed(in data: PageData) -> KeyListRow {
        report.kind == "activity" ? seen(on: data.platform(ofApp: report.app)) : self
    }

    /// The platform whose push service has deferred the newest event.
    var deferrer: Platform { Platform(ofReason: report.deferral) ?? awaited }
    /// Whether the newest event is being retried only for devices that are not of `platform`. `failedForOthers` says
    /// the same of a failure.
    var waitsForOthers: Bool { report.unsent != nil && platform.isSpared(by: report.deferral) }
    var failedForOthers: Bool { report.outcome == "failed" && platform.isSpared(by: report.reason) }

    var eventID: String { report.details.eventID ?? "" }
    var timeline: TimelineView? { report.details.timeline }

    /// How many devices have a start in `state`. The owner leaves out the states that none has.
    func startCount(in state: String) -> Int64 { report.details.startCounts?[state] ?? 0 }
    var startTotal: Int64 { startCount(in: "known") }

    /// How many phones get the key's updates, by token or on a channel; nil if the node does not report both counts.
    var phoneCount: Int64? { report.onChannelCount.map { $0 + (report.tokenCount ?? 0) } }

    var audience: String {
        if report.kind == "channel" { return "broadcast" }
        if phoneCount == 0, report.startsAt != nil { return "–" }
        if let phoneCount { return Format.count(phoneCount, "phone") }
        return report.tokenCount.map { Format.count($0, "token") } ?? "–"
    }

    var topics: [HTML] { (report.details.topics ?? []).map { .topic($0.name) } }

    /// Whether a problem on `count` devices is minor, because at least ten times as many get the activity's updates.
    func isFew(_ count: Int64) -> Bool { count > 0 && count <= (phoneCount ?? 0) / 10 }

    /// Whether the latest state failed for only some devices, and for a reason that blames their tokens.
    var missesOnlyBadTokens: Bool {
        report.isPartial && report.outcome == "failed" && Words.tokenFault(report.reason) != nil
    }
    var isMissMinor: Bool { missesOnlyBadTokens && isFew(max(1, report.refusedCount)) }

    /// What to call the key's latest event in a sentence: "start", "end" or "latest update".
    var latest: String {
        // A scheduled end has not been sent, so a failure is that of the state before it.
        let isAboutEarlierState: Bool = report.endsAt != nil && miss != nil
        return report.event == "start" || report.event == "end" && !isAboutEarlierState ? report.event : "latest update"
    }

    /// Why the key's newest event is still pending, as a phrase to follow a colon.
    var wait: String {
        if isPaced { return "Carillon paces the messages to each Android device, to stay within FCM's limits" }
        guard report.delay == "apns-trouble", !report.deferral.isEmpty else {
            return Words.delay(report.delay, on: awaited)
        }
        return "the request to \(deferrer.service) failed (\(report.deferral)) and is being retried"
    }

    var delaySentence: HTML {
        "The \(latest) of \(link) has been pending for \(Format.duration(report.unsent ?? 0)): \(wait)."
    }

    /// A sentence that says why the newest event is pending, followed by advice if the cause is APNs or FCM.
    var waitAdvice: String {
        let fact: String = wait.capitalisedFirst
        if isPaced { return "\(fact). A device's activities share the limit, so update them less often." }
        guard report.delay == "apns-trouble" else { return "\(fact)." }
        if let advice = Words.settingsAdvice(report.deferral) { return "\(fact). \(advice)" }
        guard deferrer == .ios else {
            let reason = String(report.deferral.split(separator: " ").last ?? "")
            return "\(fact). \(AndroidWords.reason(reason) ?? "If this continues, run `carillon doctor`.")"
        }
        return report.deferral.hasSuffix("TooManyRequests")
            ? "\(fact). If this continues, publish to this key less often."
            : "\(fact). If this continues, run `carillon doctor` and check Apple's system status."
    }

    /// What to do about a channel that was replaced.
    var channelAdvice: String {
        "Devices on the old ID get no updates. The app must subscribe to \(report.newChannelID)."
    }

    /// Nil unless the owner knows why no phone has a card.
    var absence: CardlessWords? { report.cardless.map { CardlessWords(report: $0, platform: platform) } }

    /// Whether users, apps or the backend wanted every card gone.
    var isDeclined: Bool { report.cardless?.isChosen == true }

    /// The `absence` that is why the latest state had no token to go to. The reason of a failed push says more.
    private var absenceBehindMiss: CardlessWords? {
        let hasRefusal: Bool =
            report.outcome == "failed" && report.cardless?.cause == .devices
            && !["no-follower", "followers-left"].contains(report.reason)
        return report.isTokenless && !hasRefusal ? absence : nil
    }

    private var hasOnlyTokensOfOtherRuns: Bool {
        report.isTokenless && report.outcome != "failed" && report.awaitingRunCount > 0
    }

    /// Why the key's latest state was not delivered, as a phrase to follow a colon. Nil unless it failed, expired or
    /// had no token to go to, and nil if it had none because nobody wants the card.
    var miss: String? {
        if isDeclined, report.isTokenless || Words.tokenFault(report.reason) == "dead" { return nil }
        if let absenceBehindMiss { return absenceBehindMiss.phrase }
        if isTurnedOff { return "Live Activities \(platform == .ios ? "" : "or notifications ")are turned off" }
        if hasOnlyTokensOfOtherRuns {
            let count: Int64 = report.awaitingRunCount
            return "\(Format.count(count, "update token")) \(count == 1 ? "waits" : "wait") for another run"
        }
        if report.outcome == "failed" { return Words.failure(report.reason) }
        if report.isTokenless { return Words.delay("no-token", on: platform) }
        return report.outcome == "expired" ? "it expired before \(platform.service) accepted it" : nil
    }

    /// For a state that was not delivered, says whether it missed all phones or only some: `reach` within a sentence,
    /// and `missLabel` as a status label.
    var reach: String { report.isPartial ? "failed for some devices" : "was not delivered" }
    var missLabel: String { report.isPartial ? "partly failed" : "not delivered" }

    /// Advice for a key whose latest state was not delivered for the reason in `miss`.
    var remedy: String {
        if let absenceBehindMiss { return absenceBehindMiss.advice }
        if isTurnedOff { return Words.start("activities-off", on: platform).advice }
        if hasOnlyTokensOfOtherRuns { return "Register the token with exactly the `run` that the `put` has." }
        if report.reason == "refused" { return "Run `carillon why \(ShellWord.argument(report.name))` for the reason." }
        if report.outcome == "failed" {
            if report.isSimulated, Words.tokenFault(report.reason) == "wrong-environment" {
                return Words.simulatorToken
            }
            // Carillon's own reasons for a failed start are in lower case; those of APNs are capitalised.
            let isOwn: Bool = report.reason.first?.isLowercase == true
            return AndroidWords.reason(report.reason)
                ?? (isOwn ? Words.start(report.reason, on: platform).advice : Words.reason(report.reason))
        }
        guard report.isTokenless else { return "Publish the state again with a later `expires_at_ms`." }
        if platform == .android { return "Its devices have dismissed the card, signed out or lost their FCM tokens." }
        if report.event == "end" {
            return "No card had a token when the run ended. A token that comes later still gets the end. "
                + "To alert a phone whose card has not started yet, pass `fallback`."
        }
        let register = "If the activity is running, the app must register the tokens from `pushTokenUpdates`."
        guard report.details.startCounts != nil, startTotal == 0 else { return register }
        return "If you published a start, the activity's page in the console shows its outcome. " + register
    }

    var address: Link {
        Link("/console/name", ("app", report.app), (report.kind == "activity" ? "activity" : "channel", report.name))
    }

    /// A link to the trace of one of the key's events.
    func trace(of eventID: String) -> HTML {
        let address = Link("/console/event", ("id", eventID), ("key", "\(report.app)/\(report.kind)/\(report.name)"))
        return "<a href=\"\(address.text)\"><bdi>\(eventID)</bdi></a>"
    }

    /// A link to the key's page. `bdi` isolates names in right-to-left scripts.
    var link: HTML { "<a href=\"\(address.text)\"><bdi>\(report.name)</bdi></a>" }

    /// Whether its starts do not tell the app which activity they belong to.
    var hasUnidentifiedCards: Bool { !report.details.identifiesCards }
}
