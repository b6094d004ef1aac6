import CarillonTerminal
import LiveActivity

/// Reads and formats the coordinator's placement report.
struct PlacementView {
    struct Node {
        let json: JSONValue

        var name: String { json["name"]?.string ?? "" }
        var state: String { json["state"]?.string ?? "" }
        var isActive: Bool { state == "active" }
        var isVoter: Bool { json["is_voter"]?.bool == true }
    }

    let json: JSONValue

    var nodes: [Node] { (json["nodes"]?.array ?? []).map(Node.init) }
    var remaining: Int { Int(json["shards_remaining"]?.integer ?? 0) }
    var isPaused: Bool { json["state"]?.string == "paused" }
    var obstacles: [String] { json["obstacles"]?.array?.compactMap(\.string) ?? [] }

    var summary: [String] {
        let (replicaMoves, owners) = (json["replica_moves"]?.integer ?? 0, json["owner_moves"]?.integer ?? 0)
        var lines: [String] = []
        if json["dry_run"]?.bool == true { lines.append("Dry run: nothing was changed.") }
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
            let state = node.state + (node.json["is_alive"]?.bool == true ? "" : ", down")
            let numbers: [Table.Cell] = ["weight", "owned", "target_owned", "replicas", "target_replicas"].map {
                Table.Cell("\(node.json[$0]?.integer ?? 0)")
            }
            table.append([Table.Cell(node.name), Table.Cell(state, state == "active" ? .green : .yellow)] + numbers)
        }
        return table
    }
}
