internal import CarillonAPI
internal import CarillonOverview
internal import Codes
internal import LiveActivity
internal import Wire

/// The delivery status of the whole cluster, at the top of the overview page. Even at best it says only that APNs or
/// FCM accepted the latest states, not that phones show them.
struct Headline {
    enum Mood: String {
        case good, plain, late, bad
    }

    /// An update that has been pending for longer is shown as stuck. `carillon status` uses the same threshold.
    private static let lateMilliseconds: Int64 = 15_000

    /// The health warnings which mean that some phones may lack their latest state. Rejected events are not among them,
    /// because `Undelivered` reports those per key.
    private static let lacking: [Code] = [
        .cardsFrozen, .channelsReplaced, .tokensDied, .startsSilent, .destinationsLate,
    ]

    static let unused: String = "No events yet"
    let mood: Mood
    let word: String
    let sentence: HTML

    init(_ data: PageData, _ waiting: [KeyListRow], _ health: ClusterHealth) {
        let worst = waiting.first(where: \.isLate)
        let used = data.sum(\.route[.tokens])
        let refused = data.sum(\.route[.tokensQuarantined])
        let silent = data.silent { $0.subject == .waiting }
        let unserved = health.conditions.first { [.shardsUnserved, .shardsStuck, .clusterUnmade].contains($0.code) }
        let missed = Undelivered(data, .missed)
        let failures: HTML? = missed.sentence.map { "\(missed.share)\($0)" }
        let isAppRefused: Bool = health.conditions.contains { [.eventsRefused, .tokensRefused].contains($0.code) }
        if let worst, (worst.unsent ?? 0) > Self.lateMilliseconds {
            mood = .bad
            word = "Updates are stuck"
            sentence = worst.delaySentence
        } else if let unserved {
            mood = .bad
            word = "Some shards are unavailable"
            sentence = "\(.prose(unserved.text))."
        } else if let pause = health.conditions.first(where: { $0.code == .appPaused }) {
            mood = .late
            word = "An app is paused"
            sentence = "Events are stored, but not sent until <code>carillon app resume \(pause.about)</code>."
        } else if let failures, missed.isSerious || isAppRefused {
            mood = .bad
            word = "Some updates failed"
            sentence = failures
        } else if let worst {
            mood = .late
            word = "Updates are delayed"
            sentence = worst.delaySentence
        } else if !silent.isEmpty {
            mood = .late
            (word, sentence) = Self.absence(of: silent, data)
        } else if let warning = health.conditions.first(where: { Self.lacking.contains($0.code) }) {
            mood = .late
            word = "Some devices may be behind"
            sentence = "Reason: \(.prose(warning.text))."
        } else if let reason = health.reasons.first {
            mood = .late
            word = "The cluster needs attention"
            sentence = "No updates are delayed, but \(.prose(reason))."
        } else if let lockouts = LockoutSection(data: data).summary {
            mood = .late
            word = "Some cards may be out of date"
            sentence = "\(lockouts)."
        } else if let refused, let used, refused > used {
            mood = .late
            word = "\(data.platform().service) rejects most tokens"
            let project: HTML =
                data.platform() == .ios ? "" : ", and the Firebase project of its <code>fcm_key_file</code>"
            sentence = """
                \(data.platform().service) has rejected \(Format.count(refused)) of \
                \(Format.count(refused + used, "token")). Check the app's <code>environment</code> and \
                <code>bundle_id</code>\(project).
                """
        } else if let failures {
            mood = .plain
            word = "A few updates failed"
            sentence = failures
        } else if let tokenless = Undelivered(data, .tokenless).sentence {
            mood = .plain
            word = "Some events reached no phone"
            sentence = tokenless
        } else if data.sum(\.route[.keys]) == 0 {
            let phones: HTML = "<a href=\"/console/phones\">Add a simulated phone and start a sample card</a>"
            let step: HTML = data.phones == nil ? "<a href=\"/console/publish\">Publish an event</a>" : phones
            mood = .good
            word = Self.unused
            sentence = "\(step) to see its delivery here."
        } else {
            mood = .good
            (word, sentence) = Self.upToDate(data)
        }
    }

    /// The headline if the nodes in `silent` have not said what they wait for.
    private static func absence(of silent: [String], _ data: PageData) -> (String, HTML) {
        let others: String = data.responses { $0.subject == .waiting }.map(\.node).joined(separator: ", ")
        guard !others.isEmpty else { return ("Unknown", "\(data.absence(of: silent))") }
        let down: [String] = data.nodes.filter { $0.document == nil && !data.isBusy($0.name) }.map(\.name)
        let rest: HTML = "No updates are delayed on \(others)."
        if down.count == 1, down == silent { return ("\(down[0]) is not responding", rest) }
        let word: String = down.count > 1 ? "\(down.count) nodes are not responding" : "Partly unknown"
        return (word, "\(data.absence(of: silent))\(rest)")
    }

    private static func upToDate(_ data: PageData) -> (String, HTML) {
        let apps: [StatusReport.App] = data.statuses.flatMap(\.apps)
        let earlier: Int64 = data.waiting.reduce(0) { $0 + $1.report.missedEarlierCount }
        var words: HTML = "No update is more than 3 s late."
        let lost: Int64 = apps.compactMap { $0.metrics[.answersLost] }.reduce(0, +)
        if lost > 0 { words += " \(Format.count(lost, "request")) got no response from APNs." }
        if earlier > 0 { words += " \(Format.count(earlier, "update")) failed more than 15 minutes ago." }
        let usesAPNs: Bool = apps.contains { $0.metrics[.accepted] ?? 0 > 0 }
        let usesFCM: Bool = data.statuses.flatMap { $0.android ?? [] }.contains { $0.metrics[.accepted] ?? 0 > 0 }
        let used: Platform = !usesFCM ? .ios : usesAPNs ? .either : .android
        words += " \(used.services) \(used == .either ? "do" : "does") not confirm delivery to the phone."
        let isAccepted: Bool = earlier == 0 && (usesAPNs || usesFCM)
        let accepted: String = "\(used.services) \(used == .either ? "have" : "has") accepted the latest state"
        return (isAccepted ? accepted : "No updates are delayed", words)
    }
}
