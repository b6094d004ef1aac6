import CarillonAPI
import LiveActivity
import Wire

/// An activity whose latest `put` or `end` was not carried out as stated, or a channel whose latest event was refused.
/// The call may be the wrong one, so this never counts as a problem of the cluster.
struct DisputedName {
    let key: KeyListRow
    let dispute: Dispute

    /// Each of the keys once, the most pressing first.
    static func all(in keys: [KeyListRow]) -> [DisputedName] {
        var seen: Set<[String]> = []
        return keys.compactMap { key in key.dispute.map { DisputedName(key: key, dispute: $0) } }
            .filter { seen.insert([$0.key.app, $0.key.kind, $0.key.name]).inserted }
            .sorted { $0.rank > $1.rank }
    }

    private var rank: (Int, Int64, String) { (dispute.isRoutine ? 0 : 1, dispute.lastAt, key.name) }

    var isChannel: Bool { key.kind == "channel" }

    var json: JSONValue {
        isChannel ? dispute.json(app: key.app, channel: key.name) : dispute.json(app: key.app, activity: key.name)
    }

    private var noun: String { isChannel ? "event" : "call" }

    func finding(now: Int64) -> DiagnosisFinding {
        DiagnosisFinding(
            isCause: false, fact: fact(now: now), advice: advice,
            about: "\(key.link)<small>\(noun)s, app \(key.app)</small>")
    }

    private func fact(now: Int64) -> HTML {
        guard !dispute.cause.isDifference else {
            return "The cards of \(key.link) differ from the last call, because \(reason)."
        }
        let calls: HTML =
            dispute.count == 1
            ? "\(noun) for \(key.link) was" : "\(Format.count(Int64(dispute.count))) \(noun)s for \(key.link) were"
        let fate: String = dispute.cause.refusal.map { "refused as \($0)" } ?? "not applied in full"
        let age: String = (dispute.count == 1 ? " " : ", the latest ") + Format.duration(max(0, now - dispute.lastAt))
        return "The last \(calls) \(fate)\(age) ago, because \(reason)."
    }

    private var reason: HTML {
        guard let admin = key.endingAdmin, [.runEnded, .justEnded].contains(dispute.cause) else {
            return .prose(isChannel ? dispute.channelReason : dispute.cause.text)
        }
        return "\(admin) has ended the \(isChannel ? "channel" : "activity")"
    }

    private var advice: String {
        if dispute.mayBeSlowerReplica {
            return "That is usual for a late \(noun). If the next ones are refused too, this will name the repair."
        }
        let line: String =
            isChannel
            ? dispute.command(app: key.app, channel: key.name) : dispute.command(app: key.app, activity: key.name)
        let command: String = "`\(line)`"
        if dispute.cause.isDifference {
            return "\(command) would remove all its cards, and the next call would start only its own."
        }
        let condition: String = dispute.cause == .otherRun ? "that other run should end too" : "the backend is right"
        let usual: String = dispute.isLate ? "That is usual for a late \(noun). " : ""
        return "\(usual)If \(condition), run \(command)."
    }
}
