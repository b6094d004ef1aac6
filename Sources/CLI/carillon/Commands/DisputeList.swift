import CarillonClient
import CarillonTerminal
import Codes
import LiveActivity
import Wire

extension Dispute {
    /// Whether `reset --not-applied` selects the name. It leaves out what a correct backend causes too.
    func needsReset(removingCards: Bool) -> Bool { !isRoutine && repair == (removingCards ? .remove : .reset) }
}

/// The activities of one app whose latest `put` or `end` was not carried out as stated, and its channels whose latest
/// event was refused.
struct DisputeList: Sendable {
    private static let shownMax: Int = 10

    private let app: String
    private let entries: [(name: String, dispute: Dispute)]
    private let channels: [(name: String, dispute: Dispute)]

    init(app: String, with client: CarillonProducer) async throws(Refusal) {
        self.app = app
        entries = try await Self.read(ActivitySelection(app: app, status: .notApplied), with: client)
        channels = try await Self.read(ActivitySelection(app: app, status: .notApplied, scope: .channels), with: client)
    }

    private static func read(_ selection: ActivitySelection, with client: CarillonProducer) async throws(Refusal) -> [(
        name: String, dispute: Dispute
    )] {
        let found: [ActivityList.Entry] = try await selection.read(with: client).activities
        return found.compactMap { entry in entry.dispute.map { (name: entry.activity, dispute: $0) } }
            .sorted { ($0.dispute.isRoutine ? 1 : 0, $0.name) < ($1.dispute.isRoutine ? 1 : 0, $1.name) }
    }

    var channelsJSON: JSONValue { .array(channels.map { $0.dispute.json(app: app, channel: $0.name) }) }

    var json: JSONValue { .array(entries.map { $0.dispute.json(app: app, activity: $0.name) }) }

    /// Late calls are only counted, because their repair would bring back what the backend has ended.
    var lines: [String] {
        let current: [(name: String, dispute: Dispute)] = entries.filter { !$0.dispute.isLate }
        var lines: [String] = current.prefix(Self.shownMax).flatMap(lines(of:_:))
        if current.count > Self.shownMax {
            lines.append("There are \(current.count - Self.shownMax) more; -o json lists them.")
            lines += bulkRepairs(of: entries, noun: "activity", plural: "activities")
        }
        if case let late = entries.count - current.count, late > 0 {
            lines.append(
                "Late calls were dropped for \(late) \(late == 1 ? "activity" : "activities"); -o json lists them.")
        }
        return (lines + channelLines).map { Printable.text($0) }
    }

    /// A single refusal is listed too, since a backend that was just rolled back may have called only once.
    private var channelLines: [String] {
        let shown: [String] = channels.prefix(Self.shownMax).flatMap { name, dispute in
            [
                "Channel \(name): the last event was refused, because \(dispute.channelReason).",
                "  If it is right, and not just late, run: \(dispute.command(app: app, channel: name))",
            ]
        }
        guard channels.count > Self.shownMax else { return shown }
        return shown + ["There are \(channels.count - Self.shownMax) more channels; -o json lists them."]
            + bulkRepairs(of: channels, noun: "channel", plural: "channels")
    }

    /// One command for each kind of reset that several names need.
    private func bulkRepairs(of names: [(name: String, dispute: Dispute)], noun: String, plural: String) -> [String] {
        [false, true].compactMap { removes in
            let count: Int = names.count { $0.dispute.needsReset(removingCards: removes) }
            guard count > 1 else { return nil }
            return "If the calls are right, reset \(count) \(plural) at once: carillon \(noun) reset --not-applied "
                + "\(removes ? "--remove " : "")--yes --app \(ShellWord.quoted(app))"
        }
    }

    private func lines(of name: String, _ dispute: Dispute) -> [String] {
        let command: String = dispute.command(app: app, activity: name)
        guard !dispute.cause.isDifference else {
            return [
                "\(name): the cards differ from the last call, because \(dispute.cause.text).",
                "  To remove them all, so that the next call starts only its own, run: \(command)",
            ]
        }
        let fate: String = dispute.cause.refusal == nil ? "not applied in full" : "refused"
        return [
            "\(name): the last call was \(fate), because \(dispute.cause.text).", "  If it is right, run: \(command)",
        ]
    }
}
