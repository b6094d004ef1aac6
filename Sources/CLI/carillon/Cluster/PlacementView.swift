internal import CarillonAPI
import CarillonTerminal
import LiveActivity
internal import Wire

/// Reads and formats the coordinator's placement report.
struct PlacementView {
    /// The report as the coordinator wrote it, for `-o json`.
    let json: JSONValue
    private let report: PlacementReport

    init(json: JSONValue) {
        self.json = json
        report = PlacementReport(json: json)
    }

    var nodes: [PlacementReport.Node] { report.nodes }
    var remaining: Int { report.shardsRemaining }
    var isPaused: Bool { report.isPaused }
    var obstacles: [String] { report.obstacles }

    var summary: [String] {
        let replicaMoves = report.replicaMoves
        let owners = report.ownerMoves
        var lines: [String] = []
        if report.isDryRun { lines.append("Dry run: nothing was changed.") }
        if isPaused { lines.append("Rebalancing is paused. Continue with carillon rebalance resume.") }
        if remaining > 0 {
            lines.append(
                "Shards to move: \(remaining) (replicas to copy: \(replicaMoves), owners to change: \(owners)).")
        } else {
            lines.append(obstacles.isEmpty ? "The cluster is balanced." : "No shards are moving.")
        }
        return lines + obstacles.map { "Waiting: \($0)." }
    }

    var table: Table {
        var table = Table([
            .text("NODE"), .text("STATE"), .number("WEIGHT"), .number("OWNED"), .number("TARGET OWNED"),
            .number("REPLICAS"), .number("TARGET REPLICAS"),
        ])
        for node in nodes {
            let state = node.state + (node.isAlive ? "" : ", down")
            let counts: [Int] = [Int(node.weight), node.owned, node.targetOwned, node.replicas, node.targetReplicas]
            let numbers: [Table.Cell] = counts.map { Table.Cell("\($0)") }
            table.append([Table.Cell(node.name), Table.Cell(state, state == "active" ? .green : .yellow)] + numbers)
        }
        return table
    }
}
