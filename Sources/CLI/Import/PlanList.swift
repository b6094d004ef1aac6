package import CarillonClient
internal import CarillonTelemetry
package import CarillonTerminal
internal import Codes
package import LiveActivity
internal import Wire

/// The scheduled starts, scheduled events and timeline entries that a command has revived or found lost.
package struct PlanList: Sendable {
    private struct Row: Hashable, Sendable {
        let app: String
        let name: String
        let isChannel: Bool
        let plan: PlanView
    }

    /// Most rows of each fate that a terminal gets.
    private static let shownMax: Int = 50

    /// How many lost plans are known only by their number.
    package private(set) var unnamedCount: Int = 0
    private var isLost: [Row: Bool] = [:]

    package init() {}

    /// Lists what the cluster has lost.
    package init(lostIn apps: [String], _ client: CarillonProducer) async throws(Refusal) {
        for app in apps {
            var cursor: String?
            repeat {
                let page: ActivityList = try await client.listActivities(
                    app: app, status: .lost, cursor: cursor, limit: DeviceRequest.pageMax)
                for entry in page.activities { add(lostOf: entry, app: app) }
                cursor = page.next
            } while cursor != nil
        }
    }

    package var isEmpty: Bool { isLost.isEmpty }

    /// A plan that is named more than once, as by the parts of a split activity, is lost if any part has lost it.
    mutating func add(_ imported: ImportedPlan, of key: Key) {
        let row = Row(app: key.app, name: key.name, isChannel: key.kind == .channel, plan: imported.plan)
        isLost[row] = imported.isLost || isLost[row] == true
    }

    private mutating func add(lostOf entry: ActivityList.Entry, app: String) {
        for plan in entry.lost {
            isLost[Row(app: app, name: entry.activity, isChannel: entry.isChannel, plan: plan)] = true
        }
        unnamedCount += entry.lostCount - entry.lost.count
    }

    /// For an import that has left its audiences closed.
    mutating func loseStarts() {
        for row in Array(isLost.keys) where row.plan.kind == .start && !row.isChannel { isLost[row] = true }
    }

    package var json: JSONValue {
        .array(rows(lost: true).map { json($0, "lost") } + rows(lost: false).map { json($0, "revived") })
    }

    /// Prints the table, unless the output is JSON, and says what to do.
    package func show(on console: Console) {
        let lost: [Row] = rows(lost: true)
        let revived: [Row] = rows(lost: false)
        if console.format != .json, !isEmpty {
            let columns: [Table.Column] = ["FATE", "APP", "NAME", "KIND", "ID", "DUE"].map { Table.Column.text($0) }
            let most: Int = console.isTerminal && console.format == .table ? Self.shownMax : .max
            let cells: [[Table.Cell]] =
                lost.prefix(most).map { self.cells($0, "lost") }
                + revived.prefix(most).map { self.cells($0, "revived") }
            console.write("\n")
            console.show(Table(columns).with(cells), json: JSONValue.null)
            if cells.count < isLost.count {
                console.say("The table has the earliest \(most) of each fate. With -o wide, or in a pipe, it has all.")
            }
        }
        if !revived.isEmpty {
            console.say(
                "\(Self.count(revived.count)) revived and will be sent. Cancel or replace any that changed after the "
                    + "export. List the starts with carillon activity list --status scheduled.")
        }
        guard !lost.isEmpty else { return }
        console.say(
            "\(Self.count(lost.count + unnamedCount)) lost and will not be sent. Publish again what is still wanted; "
                + "timeline entries need an update with a new ID and a timeline. List them with carillon activity "
                + "list --status lost.")
        if lost.contains(where: { $0.plan.kind == .end }) {
            console.say("Where an end is lost, the cards may still be running. End those activities.")
        }
        guard unnamedCount > 0 else { return }
        console.say("Only \(PlanView.listedMax) of each activity are listed. An export has all (Docs/Recovery.md).")
    }

    private static func count(_ plans: Int) -> String { plans == 1 ? "1 plan is" : "\(plans) plans are" }

    /// The earliest first.
    private func rows(lost: Bool) -> [Row] {
        isLost.filter { $0.value == lost }.keys.sorted {
            ($0.plan.dueAt, $0.app, $0.name, $0.plan.id) < ($1.plan.dueAt, $1.app, $1.name, $1.plan.id)
        }
    }

    private func json(_ row: Row, _ fate: String) -> JSONValue {
        let own: [JSONValue.Member] = [
            .init("fate", .string(fate)), .init("app", .string(row.app)),
            .init(row.isChannel ? "channel" : "activity", .string(row.name)),
        ]
        return .object(own + (row.plan.json.object ?? []))
    }

    private func cells(_ row: Row, _ fate: String) -> [Table.Cell] {
        let name: String = row.isChannel ? "\(row.name) (channel)" : row.name
        return [fate, row.app, name, row.plan.kind.rawValue, row.plan.id, Timestamp.text(max(0, row.plan.dueAt))]
            .map { Table.Cell(Printable.text($0)) }
    }
}
