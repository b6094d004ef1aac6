internal import CarillonOverview
internal import Codes
internal import LiveActivity

/// The cluster page: nodes, their shards and replicas, the links between them, and which are safe to stop.
struct ClusterPage {
    private let known: Knowledge
    private let health: ClusterHealth

    init(_ known: Knowledge) {
        self.known = known
        health = ClusterHealth(known.nodes)
    }

    private var nodes: [NodeResponse] { known.nodes.sorted { $0.name < $1.name } }

    var body: HTML {
        let cluster = known.documents.first { $0["cluster"]?["coordinator"]?.string != nil }?["cluster"]
        let coordinator = cluster?.text("coordinator") ?? ""
        let word: HTML = health.isHealthy ? "The cluster is healthy" : "The cluster is unhealthy"
        let single = cluster?["is_single"]?.bool == true
        let lead: HTML =
            single
            ? "This is a single node. Data is not replicated."
            : coordinator.isEmpty ? "There is no coordinator." : "\(coordinator) is the coordinator. \(stops)"
        let name: HTML = "\(cluster?.text("name") ?? "")"
        return """
            \(.answer(health.isHealthy ? "good" : "bad", about: name, word, lead))
            \(.conditions(health.isHealthy ? "Warnings" : "Problems", health.conditions, atMost: 50))
            \(table)
            \(matrix)
            """
    }

    private var stops: HTML {
        let safe = health.stops.safe.sorted()
        guard !safe.isEmpty else { return "No node is safe to stop." }
        return safe.count == 1
            ? "\(safe[0]) is safe to stop." : "Any one of \(safe.joined(separator: ", ")) is safe to stop."
    }

    private var table: HTML {
        let total = known.documents.map { $0.metric("shards", "total") }.max() ?? 0
        let rows = nodes.map { node -> HTML in
            guard let document = node.document else {
                return """
                    <tr><th scope="row"><bdi>\(node.name)</bdi></th>
                    <td colspan="5"><mark>not responding</mark></td></tr>
                    """
            }
            let active = document.metric("shards", "active")
            let pings = document.metric("mesh", "pings", "p99_us")
            return """
                <tr><th scope="row"><bdi>\(node.name)</bdi><small>\(document.text("phase")), up \
                <span class="time">\(Format.duration(document.metric("uptime_ms")))</span>\
                \(Self.moving(document))</small></th>
                <td class="number">\(Format.count(active))\(Bar.share(active, of: total))</td>
                <td class="number">\(Format.count(document.metric("copies", "short")))</td>
                <td class="number wide">\(Format.duration(microseconds: pings))</td>
                <td class="number wide">\(document.metric("process", "resident_bytes") / 1_048_576) MiB</td>
                <td class="wide">\(document["store"]?.text("disk") ?? "")</td></tr>
                """
        }
        let columns: [Column] = [
            .text("Node"), .number("Shards served"), .number("Under-replicated"), .wideNumber("Ping p99"),
            .wideNumber("Memory"), .wide("Disk"),
        ]
        return .section("Nodes", .table(columns, rows))
    }

    /// Text such as ", opening 3 shards" for the shards that the node is acquiring; empty when there are none.
    private static func moving(_ document: JSONValue) -> String {
        let count = document.metric("shards", "opening")
        return count > 0 ? ", opening \(Format.count(count, "shard"))" : ""
    }

    /// A table of how each node sees each of the others.
    private var matrix: HTML {
        let responding = nodes.filter { $0.document != nil }
        guard nodes.count > 1, nodes.count <= 32 else { return "" }
        let heads = nodes.map { "<th scope=\"col\"><bdi>\($0.name)</bdi></th>" as HTML }
        let rows = responding.map { node -> HTML in
            let members = node.document?["members"]?.array ?? []
            let cells = nodes.map { other -> HTML in
                guard other.name != node.name else { return "<td class=\"none\">–</td>" }
                let member = members.first { $0.text("name") == other.name }
                let state = member?.text("state") ?? "unknown"
                let clock = state == "alive" ? member?["clock_offset_ms"]?.integer : nil
                let offset =
                    clock.map {
                        "<small>clock \($0 > 0 ? "+" : "")\($0)&nbsp;ms</small>" as HTML
                    } ?? ""
                var heard: HTML = "reachable"
                if let trip = member?["round_trip_ms"]?.integer {
                    let time: String = trip < 1 ? "< 1 ms" : Format.duration(trip)
                    heard = "ping <span class=\"time\">\(time)</span>"
                }
                return "<td>\(state == "alive" ? heard : "<mark>\(state)</mark>" as HTML)\(offset)</td>"
            }
            return "<tr><th scope=\"row\"><bdi>\(node.name)</bdi></th>\(cells)</tr>"
        }
        return """
            <section><h2>Connectivity</h2><div class="scroll" tabindex="0" role="region" aria-label="Connectivity">
            <table><thead><tr><td></td>\(heads)</tr></thead><tbody>\(rows)</tbody></table></div></section>
            """
    }
}
