internal import CarillonAPI
internal import Codes

/// One statement about a key, a token or a start, with the next step. It says only what the nodes have recorded.
struct DiagnosisFinding {
    /// Whether the finding can explain why a phone is not updating.
    var isCause: Bool = true
    var fact: HTML
    var advice: String = ""
    var about: HTML = ""
    /// The owner's `reason` for the state of a card, as in the API, such as `shown`. Empty if this is not about a card.
    var reason: String = ""

    /// Without `--app`, the command would check the app of `CARILLON_APP`.
    func naming(app: String) -> DiagnosisFinding {
        var named: DiagnosisFinding = self
        let parts: [Substring] = advice.split(separator: "`", omittingEmptySubsequences: false)
        named.advice = parts.map { $0 == "carillon doctor" ? "\($0) --app \(ShellWord.quoted(app))" : $0 }
            .joined(separator: "`")
        return named
    }

    var html: HTML {
        let next: HTML = advice.isEmpty ? "" : "<small>\(.prose(advice))</small>"
        return isCause ? "<mark>\(fact)</mark>\(next)" : "\(fact)\(next)"
    }
}

extension DiagnosisFinding {
    /// The reason of a start that is marked `refused` but was never sent, because the device has Live Activities off.
    private static let activitiesOff: String = "activities-off"
    /// From this many priority-10 events in an hour, a finding warns that iOS may throttle the card. Apple does not
    /// publish its limit; this is the default of `priority_10_per_hour`.
    private static let busyHourCount: Int64 = 60
    /// Nodes inspect only a sample of an activity's tokens and devices, so a count above this may be too low.
    private static let sampleMin: Int64 = 1_000

    /// All findings about a channel or activity as a whole, with the overall result first. `events` are its recent
    /// events, if any.
    static func all(of key: KeyListRow, events: [RecentEventReport], now: Int64) -> [DiagnosisFinding] {
        if key.isCancelled { return [cancellation(of: key, at: nil, now: now)] }
        if let pause = pause(of: key) { return [pause] }
        let cardless: DiagnosisFinding? = waitingCard(of: key, now: now) ?? notificationsOnly(of: key)
        let stale: DiagnosisFinding? = staleOrLostCard(of: key, now: now)
        let problems: [DiagnosisFinding?] = [
            lateToken(of: key, now: now),
            failedStart(of: key, events: events) ?? (cardless == nil ? problem(of: key) : stall(of: key)),
            channelProblem(of: key),
            stale,
            // The update that it advises would not reach such a card.
            stale == nil ? nil : awaitedTokens(of: key),
        ]
        var facts: Set<HTML> = []
        let all: [DiagnosisFinding] = explainingTypes(
            frozenCards(of: key) + problems.compactMap(\.self) + audienceProblems(of: key), of: key)
        let found: [DiagnosisFinding] = (all + plans(of: key, now: now)).filter { facts.insert($0.fact).inserted }
        let causes: [DiagnosisFinding] = found.filter(\.isCause)
        let result: DiagnosisFinding =
            causes.first?.explainingIdleEnd(of: key, now: now) ?? cardless
            ?? status(of: key, now: now).explainingIdleEnd(of: key, now: now)
        return [result] + causes.dropFirst() + found.filter { !$0.isCause }
    }

    /// If the activity's start has the wrong attributes type, prepends that finding to `found`. Removes the findings
    /// about missing push-to-start tokens if the wrong type explains them all.
    private static func explainingTypes(_ found: [DiagnosisFinding], of key: KeyListRow) -> [DiagnosisFinding] {
        guard key.event != "end", let mismatch = typeMismatch(key.details.typeMismatch, of: key) else {
            return found
        }
        let count: Int64 = key.details.typeMismatch?.deviceCount ?? 0
        let tokenless: Int64 = key.startCount(in: "no-start-token")
        // `count` comes from a sample of the devices, so from `sampleMin` on it is taken to cover all that lack a
        // token.
        guard count >= min(tokenless, sampleMin) else { return [mismatch.affecting(count, of: key)] + found }
        let advice: String = Words.start("no-start-token", on: key.platform).advice
        return [mismatch.affecting(tokenless, of: key)] + found.filter { $0.advice != advice }
    }

    /// Once the stale date has passed, a card that is gone is the cause in place of staleness, unless it was given up.
    private static func staleOrLostCard(of key: KeyListRow, now: Int64) -> DiagnosisFinding? {
        guard !key.isDeclined, let stale = staleness(of: key, at: key.details.staleAt, now: now) else { return nil }
        return missingCard(of: key, isCause: true) ?? stale
    }

    private static func missingCard(of key: KeyListRow, isCause: Bool) -> DiagnosisFinding? {
        guard key.event != "end", let absence = key.absence else { return nil }
        return DiagnosisFinding(
            isCause: isCause, fact: "\(key.link) has no card: \(absence.phrase).", advice: absence.advice)
    }

    private static func status(of key: KeyListRow, now: Int64) -> DiagnosisFinding {
        if let time = key.startsAt {
            return DiagnosisFinding(isCause: false, fact: "\(key.link) is scheduled for \(Format.due(time, now: now)).")
        }
        if key.event == "end", key.unsent == nil, key.kind == "channel" {
            return DiagnosisFinding(
                isCause: false, fact: end(of: key), advice: "To use it again, publish an update with `begin=true`.")
        }
        if key.event == "end", key.unsent == nil {
            let afterReset: String = key.endedBy == nil ? "" : " After a reset, the next `put` reopens it as it is."
            return DiagnosisFinding(
                isCause: false, fact: end(of: key),
                advice: "To use the name again, `put` with a new `run`. If you publish events, send a start with "
                    + "`replace=true` or an update with `begin=true`.\(afterReset)")
        }
        if let missing = missingCard(of: key, isCause: false) { return missing }
        return awaitedTokens(of: key) ?? progress(of: key, now: now)
    }

    /// A card without its update token gets no update, even if APNs has accepted that for a channel.
    private static func awaitedTokens(of key: KeyListRow) -> DiagnosisFinding? {
        let hasOnlyStarts: Bool = key.event == "start" || key.event == "update" && key.phoneCount == 0
        guard hasOnlyStarts, key.unsent == nil, let pending = starts(of: key, in: "pending"), pending.isCause else {
            return nil
        }
        return DiagnosisFinding(isCause: false, fact: pending.fact, advice: pending.advice)
    }

    /// Creates the finding about one token. `key` is the activity whose updates it gets, or nil for a token of the
    /// device itself, such as a push-to-start token.
    init(token: TokenReport, key: KeyListRow?, app: String, now: Int64) {
        let platform: Platform = token.isFCMToken ? .android : .ios
        if let rejection = Self.rejection(of: token, app: app, on: platform) {
            self = rejection
        } else if let key, let waiting = Self.waitingCard(token, of: key, now: now) {
            self = waiting
        } else if token.isLate, let key, let late = Self.lateToken(token, of: key, now: now) {
            self = late
        } else if let key = key?.seen(on: platform) {
            let first = DiagnosisFinding(fact: "The first update for this token is still pending.")
            let isBehind: Bool = token.isBehind
            self = Self.problem(of: key, isReached: true) ?? (isBehind ? first : Self.progress(of: key, now: now))
        } else if token.isFCMToken {
            self.init(isCause: false, fact: "An FCM token is registered.")
        } else if token.kind == "start" {
            let type: String = token.attributesType.isEmpty ? "all types" : token.attributesType
            self.init(isCause: false, fact: "A push-to-start token is registered for \(type).")
        } else {
            self.init(isCause: false, fact: "A token for fallback notifications is registered.")
        }
    }

    /// Creates the finding about one device's start from its state alone.
    /// `lacksToken` means that a complete search found no update token for the start.
    init(start: StartReport, key: KeyListRow, lacksToken: Bool) {
        let state: String = start.reason == Self.activitiesOff ? Self.activitiesOff : start.state
        if state == "channel", let problem = Self.channelProblem(of: key) {
            self = problem
        } else if key.event == "end", state == "channel" || state == "pending" {
            self.init(isCause: false, fact: "APNs accepted the start. \(key.link) has ended since.")
        } else if state == "channel", key.event == "update", key.details.hasAutomaticChannel {
            self = Self.problem(of: key) ?? Self.progress(of: key, now: 0)
        } else if state == "refused" {
            self = Self.refusal(start.reason, of: key)
        } else if state == "sending", let problem = Self.stall(of: key) {
            self = problem
        } else if state == "joined", lacksToken, key.event != "end" {
            self.init(
                fact: "The device's update token for \(key.link) is no longer registered.",
                advice: "It was unregistered, or APNs reported it as invalid. The app must register a new token.")
        } else {
            let words = Words.start(state, of: key)
            self.init(
                isCause: !["joined", "channel", "sending", "pending", "ended", "wanted"].contains(state),
                fact: "\(words.fact)",
                advice: state == "channel" ? Self.channelHint(key) : words.advice)
        }
    }

    /// The finding for a start of `key` that was refused or withdrawn for `reason`.
    static func refusal(_ reason: String, of key: KeyListRow) -> DiagnosisFinding {
        if reason == phoneFull { return fullPhone(key) }
        if let limit = ownLimit(reason, of: key) { return limit }
        if ["expired", "ended", "unregistered"].contains(reason) {
            return DiagnosisFinding(fact: "The start of \(key.link) was withdrawn before it was sent (\(reason)).")
        }
        let platform = Platform(ofReason: reason) ?? key.platform
        guard let found = Words.tokenFault(reason).flatMap({ rejection($0, of: key.seen(on: platform)) }) else {
            return DiagnosisFinding(
                fact: "\(platform.service) rejected the start of \(key.link)\(reason.isEmpty ? "" : " (\(reason))").",
                advice: reason.isEmpty ? Words.start("refused", on: platform).advice : Words.reason(reason))
        }
        return DiagnosisFinding(fact: "\(key.link) was not started. \(found.fact)", advice: found.advice)
    }

    static func rejection(of token: TokenReport, app: String, on platform: Platform) -> DiagnosisFinding? {
        fcmRejection(token.quarantine, app: app, on: platform)
            ?? apnsRejection(token.quarantine, app: app, isSimulated: token.isSimulated)
    }

    private static func rejection(_ quarantine: String, of key: KeyListRow) -> DiagnosisFinding? {
        fcmRejection(quarantine, app: key.app, on: key.platform)
            ?? apnsRejection(quarantine, app: key.app, isSimulated: key.isSimulated)
    }

    private static func apnsRejection(_ quarantine: String, app: String, isSimulated: Bool) -> DiagnosisFinding? {
        switch quarantine {
        case "wrong-environment" where isSimulated:
            DiagnosisFinding(
                fact: "The APNs simulator does not know a token (BadDeviceToken).", advice: Words.simulatorToken)
        case "wrong-environment":
            DiagnosisFinding(
                fact: "APNs rejected a token as invalid in this environment (BadDeviceToken).",
                advice: """
                    The token is incomplete or from the other environment: only Xcode debug builds use the sandbox. \
                    Register it with its `environment`, or check `environment` in `[app.\(app)]`.
                    """)
        case "environment-unavailable":
            DiagnosisFinding(
                fact: "A token is in the app's other APNs environment, where pushes are failing.",
                advice: "Run `carillon status` for the reason. The token is retried every 10 s.")
        case "wrong-topic":
            DiagnosisFinding(
                fact: "APNs rejected a token that belongs to another app (DeviceTokenNotForTopic).",
                advice: "Compare `bundle_id` in `[app.\(app)]` with the app on the phone.")
        case "dead":
            DiagnosisFinding(
                fact: "APNs reported that a token is no longer valid.", advice: "The app must register a new one.")
        default: nil
        }
    }

    /// The finding that an activity has no update token because its earlier start found no push-to-start token on any
    /// device. Nil if that is not so, or if the start is still the latest event.
    private static func failedStart(of key: KeyListRow, events: [RecentEventReport]) -> DiagnosisFinding? {
        guard key.isTokenless, key.event != "start" else { return nil }
        let state: String = "no-start-token"
        let count: Int64 = key.startCount(in: state)
        let isRecent: Bool = events.contains { $0.instance == key.instance && $0.reason == state }
        guard count == key.startTotal, count > 0 || isRecent, key.cardless?.cause != .noDevice else { return nil }
        return DiagnosisFinding(
            fact: "The start of \(key.link) was not delivered: \(Words.failure(state)).",
            advice: Words.start(state, of: key).advice)
    }

    /// The finding for a pending event that is late, or that APNs or FCM refuses because of the app's settings. Nil if
    /// the key has no such event.
    static func stall(of key: KeyListRow) -> DiagnosisFinding? {
        guard let unsent = key.unsent, !key.waitsForOthers else { return nil }
        if let advice = Words.settingsAdvice(key.deferral) {
            return DiagnosisFinding(
                fact: """
                    \(key.deferrer.service) refused the \(key.latest) of \(key.link) (\(key.deferral)). \
                    It is being retried.
                    """,
                advice: "\(advice) Run `carillon doctor` to test the settings.")
        }
        guard key.isLate else { return nil }
        return DiagnosisFinding(
            fact: "The \(key.latest) of \(key.link) has been pending for \(Format.duration(unsent)).",
            advice: key.waitAdvice)
    }

    /// The finding for a problem with the key's latest event; nil if there is none. Pass `isReached` for a device with
    /// a working card, to ignore failures that concern only other devices.
    static func problem(of key: KeyListRow, isReached: Bool = false) -> DiagnosisFinding? {
        if let found = lostPlan(of: key) ?? stall(of: key) ?? silencedEvent(of: key) { return found }
        if key.details.isStartSuperseded {
            return DiagnosisFinding(
                fact: "The start of \(key.link) was superseded by a later event before it was sent.",
                advice: "Publish the start again with a new event ID. On release 0.2, end the activity first.")
        }
        // A start keeps its failed outcome even if devices are started later, so it is no problem once any has been.
        if key.event == "start", key.reason == "no-follower" || key.reason == "no-start-token" {
            let reached: [String] = ["pending", "overdue", "joined", "channel", "dismissed", "ended"]
            if reached.contains(where: { key.startCount(in: $0) > 0 }) { return nil }
        }
        if key.event == "start", key.reason == "no-follower", key.cardless?.cause != .devices {
            return DiagnosisFinding(
                fact: "No device followed the topics of \(key.link) when its start was due.",
                advice: "Check their spelling. Devices that follow one later are still started.")
        }
        if key.miss != nil || key.isTokenless, let off = starts(of: key, in: activitiesOff),
            key.startCount(in: activitiesOff) == key.startTotal
        {
            return off
        }
        let waiting: Int64 = key.details.startRefusals?[phoneFull] ?? 0
        if key.miss != nil, waiting > 0, waiting == key.startTotal {
            return fullPhone(key)
        }
        for refusal in key.miss == nil ? [] : key.details.startRefusals?.entries ?? []
        where refusal.value >= key.startTotal {
            if let limit = ownLimit(refusal.name, of: key) { return limit }
        }
        let isExcused: Bool =
            key.isMissMinor || isReached && (key.missesOnlyBadTokens || key.failedForOthers)
            || key.isTokenless && key.startsAt != nil
            || isReached && key.hasCountedChannelLoss && key.reason == "ChannelNotRegistered"
        if let miss = key.miss, !isExcused {
            let hint: String = key.isTokenless && key.outcome != "failed" ? channelHint(key) : ""
            return DiagnosisFinding(
                fact: "The \(key.latest) of \(key.link) \(key.reach): \(miss).",
                advice: hint.isEmpty ? key.remedy : hint)
        }
        if !key.newChannelID.isEmpty {
            return DiagnosisFinding(
                fact: "APNs lost the channel of \(key.link). It has a new ID.", advice: key.channelAdvice)
        }
        if !key.details.undecodable.isEmpty {
            return DiagnosisFinding(
                fact: "\(key.details.typeName) cannot decode the latest state of \(key.link).",
                advice: key.details.undecodable)
        }
        guard key.outcome == "unknown", !key.isDeclined else { return nil }
        return DiagnosisFinding(
            fact: "It is unknown whether \(key.platform.service) accepted the \(key.latest) of \(key.link).",
            advice: "If the phone is out of date, publish the state again with a new event ID.")
    }

    /// The problems with some of the key's devices, which the outcome of its latest event does not show.
    private static func audienceProblems(of key: KeyListRow) -> [DiagnosisFinding] {
        var found: [DiagnosisFinding?] =
            key.details.tokenFaults?.entries.map { fault in
                // The node counts each fault only among the first tokens, so a large count is judged by the total of
                // refused tokens.
                var finding: DiagnosisFinding? = rejection(fault.name, of: key)?.affecting(
                    fault.value, of: key)
                if fault.value > sampleMin { finding?.isCause = !key.isFew(key.refusedCount) }
                return finding
            } ?? [rejection(key.details.quarantine, of: key)]
        guard key.event != "end", !key.isDeclined else { return found.compactMap(\.self) }
        found +=
            key.details.startRefusals?.entries.filter { $0.name != activitiesOff }.map {
                var finding: DiagnosisFinding = refusal($0.name, of: key).affecting($0.value, of: key)
                if $0.name == phoneFull { finding.isCause = false }
                return finding
            } ?? [starts(of: key, in: "refused")]
        found += ["limited", "no-start-token", "overdue", "unknown"].map { starts(of: key, in: $0) }
        // Turning Live Activities off is the user's choice, not a fault of the activity.
        var off: DiagnosisFinding? = starts(of: key, in: activitiesOff)
        off?.isCause = false
        return (found + [off, missingChannel(of: key)]).compactMap(\.self)
    }

    private static func starts(of key: KeyListRow, in state: String) -> DiagnosisFinding? {
        let unsent: Int64 = state == "refused" ? key.startCount(in: activitiesOff) : 0
        let count: Int64 = key.startCount(in: state) - unsent
        guard count > 0 else { return nil }
        let words = Words.start(state, of: key)
        return DiagnosisFinding(fact: "\(words.fact)", advice: words.advice).affecting(count, of: key)
    }

    private func affecting(_ count: Int64, of key: KeyListRow) -> DiagnosisFinding {
        DiagnosisFinding(isCause: !key.isFew(count), fact: "\(Format.count(count, "device")): \(fact)", advice: advice)
    }

    static func staleness(of key: KeyListRow, at time: Int64?, now: Int64) -> DiagnosisFinding? {
        guard let time, time > 0, time <= now, key.startsAt == nil else { return nil }
        return DiagnosisFinding(
            fact: "The card of \(key.link) has been stale for \(Format.duration(now - time)): no newer state has come.",
            advice: "Publish an update or the end, or allow more time with `stale_after_s` or `stale-date`.")
    }

    private static func silencedEvent(of key: KeyListRow) -> DiagnosisFinding? {
        guard let id = key.details.idOfEarlierRun else { return nil }
        return DiagnosisFinding(
            fact: "The event '\(id)' of \(key.link) was not sent, because an earlier run had its ID and payload.",
            advice: Code.idOfEarlierRun.action)
    }

    /// Advice that iOS or Carillon may be holding back updates because the key had many events of priority 10 within an
    /// hour. Empty if it had few.
    static func budgetAdvice(_ key: KeyListRow) -> String {
        let count: Int64 = key.details.priority10Count ?? 0
        let limit: Int64? = key.details.priority10PerHour
        guard key.event != "end", key.platform != .android else { return "" }
        if let devices = key.details.loweredDeviceCount, count < limit ?? .max {
            return "Its updates were lowered to priority 5 for \(Format.count(devices, "device")), so iOS may delay "
                + "them. A device has less of `priority_10_per_hour` with frequent updates off, or with several cards."
        }
        guard count >= min(limit ?? .max, busyHourCount) else { return "" }
        let fact: String = "It has had \(Format.count(count, "event")) of priority 10 within an hour"
        return count >= limit ?? .max
            ? "\(fact), so `priority_10_per_hour` demotes plain updates to priority 5, which iOS may delay."
            : "\(fact), which may have used up the phone's budget. Send routine updates at priority 5."
    }

    static func channelProblem(of key: KeyListRow) -> DiagnosisFinding? {
        guard key.details.isInputChannelUnknown else { return nil }
        return DiagnosisFinding(
            fact: "The start of \(key.link) names a channel that this cluster does not know.",
            advice: "Set `input-push-channel` to an ID from `carillon channel list --app \(key.app)`.")
    }

    static func channelHint(_ key: KeyListRow) -> String {
        if let name = key.details.namedChannel {
            return "It also goes to the channel \(name). The cards that apps have started there cannot be counted."
        }
        if let name = key.details.followedChannel, key.platform != .android {
            return "Its cards show what is published to the channel \(name). For their state, run "
                + "`carillon why \(ShellWord.argument(name))`."
        }
        guard key.platform != .android, key.startCount(in: "channel") > 0,
            !key.details.hasAutomaticChannel
        else {
            return ""
        }
        return "Updates for this activity must be published to its channel. Check that channel by its name, too."
    }

    static func progress(of key: KeyListRow, now: Int64) -> DiagnosisFinding {
        guard !key.event.isEmpty else {
            return DiagnosisFinding(isCause: false, fact: "\(key.link) has no events yet.")
        }
        let event: HTML = "\(key.latest) of \(key.link)"
        let age: String =
            key.acceptedAt.flatMap { now > 0 ? ", published \(Format.duration(now - $0)) ago" : nil } ?? ""
        let fact: HTML =
            if key.waitsForOthers {
                "The \(event) is being retried for \(key.deferrer.name) devices, which does not delay this one."
            } else if key.unsent != nil {
                "The \(event) is pending: \(key.wait)."
            } else if key.outcome == "apns_accepted" || key.missesOnlyBadTokens || key.isPartial && key.failedForOthers
            {
                "\(key.platform.service) accepted the \(event)\(age)."
            } else if key.event == "start", key.outcome == "failed" {
                "\(key.platform.service) accepted the \(event) for devices that registered after it was due."
            } else {
                "No response from \(key.platform.service) is on record for the \(event)\(age)."
            }
        return DiagnosisFinding(
            isCause: false, fact: fact, advice: channelHint(key).isEmpty ? budgetAdvice(key) : channelHint(key))
    }
}
