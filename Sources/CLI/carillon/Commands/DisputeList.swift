import CarillonClient
import CarillonTerminal
import Codes
import LiveActivity
import Wire

/// The activities of one app whose latest `put` or `end` was not carried out as stated.
struct DisputeList: Sendable {
    private static let shownMax: Int = 10

    private let app: String
    private let entries: [(name: String, dispute: Dispute)]

    /// It is empty until all nodes know such a list.
    init(app: String, with client: CarillonProducer) async throws(Refusal) {
        var found: [ActivityList.Entry] = []
        do throws(Refusal) {
            found = try await ActivitySelection(app: app, status: .notApplied).read(with: client).activities
        } catch {
            guard [.upgradeIncomplete, .badField].contains(error.fault.code) else { throw error }
        }
        self.app = app
        entries = found.compactMap { entry in entry.dispute.map { (name: entry.activity, dispute: $0) } }
            .sorted { ($0.dispute.isRoutine ? 1 : 0, $0.name) < ($1.dispute.isRoutine ? 1 : 0, $1.name) }
    }

    var json: JSONValue { .array(entries.map { $0.dispute.json(app: app, activity: $0.name) }) }

    /// Late calls are only counted, because their repair would bring back what the backend has ended.
    var lines: [String] {
        let current: [(name: String, dispute: Dispute)] = entries.filter { !$0.dispute.isLate }
        var lines: [String] = current.prefix(Self.shownMax).flatMap(lines(of:_:))
        if current.count > Self.shownMax {
            lines.append("There are \(current.count - Self.shownMax) more; -o json lists them.")
        }
        if case let late = entries.count - current.count, late > 0 {
            lines.append(
                "Late calls were dropped for \(late) \(late == 1 ? "activity" : "activities"); -o json lists them.")
        }
        return lines.map { Printable.text($0) }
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
