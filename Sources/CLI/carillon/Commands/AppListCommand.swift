import CarillonAPI
import CarillonOverview
import CarillonTerminal
import Codes
import LiveActivity

/// `carillon app list`.
enum AppListCommand {
    /// What all nodes report about one app.
    private struct Summary {
        let name: String
        let environment: String
        let status: String
        let devices: Int64?
        let keys: Int64?
        let channels: Int64?

        init(_ name: String, of reports: [StatusReport.App], isPaused: Bool) {
            self.name = name
            environment = reports.first?.environment ?? ""
            status = isPaused ? "paused" : reports.contains { $0.failingReason != nil } ? "failing" : "sending"
            // Every node has all devices and channels, but only its own share of the keys.
            devices = reports.compactMap { $0.metrics[.devices] }.max()
            channels = reports.compactMap { $0.metrics[.channels] }.max()
            keys = reports.map { $0.metrics[.keys] }.total
        }

        var cells: [Table.Cell] {
            let counts: [String] = [devices, keys, channels].map { $0.map(String.init) ?? "unknown" }
            return ([name, environment, status] + counts).map { Table.Cell(Printable.text($0)) }
        }

        var json: JSONValue {
            func count(_ value: Int64?) -> JSONValue { value.map(JSONValue.integer) ?? .null }
            return [
                "app": .string(name), "environment": .string(environment), "status": .string(status),
                "devices": count(devices), "names": count(keys), "channels": count(channels),
            ]
        }
    }

    static let command = Command(
        "app list", "List the apps with their status and counts.",
        details: """
            NAMES counts what carillon names lists: the activities, running or ended, and the channels that have had \
            an event. Queries every node. Exits with status 1 if a node does not respond.
            """,
        options: Program.askingOptions,
        examples: [CommandExample("carillon app list", "Shows which apps are paused, and their sizes.")])

    static func run(_ program: Program, _ invocation: Invocation) throws(Fault) -> ExitStatus {
        let connections = try NodeConnections(program, invocation, asksAll: true)
        defer { connections.close() }
        let responses: [NodeResponse] = connections.askStatus()
        _ = try responses.documents()
        let statuses: [StatusReport] = responses.compactMap(\.status)
        let pauses: [HealthCondition] = statuses.flatMap(ClusterHealth.conditions).filter { $0.code == .appPaused }
        let paused: Set<String> = Set(pauses.map(\.about))
        let apps: [Summary] = Dictionary(grouping: statuses.flatMap(\.apps), by: \.name)
            .map { Summary($0, of: $1, isPaused: paused.contains($0)) }.sorted { $0.name < $1.name }
        let columns: [Table.Column] = [
            .text("APP"), .text("ENVIRONMENT"), .text("STATUS"), .number("DEVICES"), .number("NAMES"),
            .number("CHANNELS"),
        ]
        program.console.show(Table(columns).with(apps.map(\.cells)), json: .array(apps.map(\.json)))
        for silent in responses where silent.status == nil {
            program.console.say(
                "\(Printable.text(silent.name)) is not responding, so this list may be incomplete or out of date.")
        }
        return statuses.count == responses.count ? .success : .failed
    }
}
