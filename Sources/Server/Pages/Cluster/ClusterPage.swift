internal import CarillonAPI
internal import CarillonOverview
internal import Codes
internal import Wire

/// The cluster page: nodes, their shards and replicas, the links between them, and which are safe to stop.
struct ClusterPage {
    private let data: PageData
    private let health: ClusterHealth
    private let nodes: [ClusterNode]

    init(_ data: PageData) {
        self.data = data
        health = ClusterHealth(data.nodes)
        nodes = ClusterNode.all(in: data, rebalance: health.rebalance)
    }

    var body: HTML {
        let cluster = data.statuses.compactMap(\.cluster).first { $0.coordinator != nil }
        let coordinator = cluster?.coordinator ?? ""
        let word: HTML = health.isHealthy ? "The cluster is healthy" : "The cluster is unhealthy"
        let single = cluster?.isSingle == true
        let lead: HTML =
            single
            ? "This is a single node. Data is not replicated."
            : coordinator.isEmpty ? "There is no coordinator." : "\(coordinator) is the coordinator. \(stops)"
        let name: HTML = "\(cluster?.name ?? "")"
        return """
            \(.answer(health.isHealthy ? "good" : "bad", about: name, word, lead))
            \(single ? "" : ring)
            \(.conditions(health.isHealthy ? "Warnings" : "Problems", health.conditions, atMost: 50))
            \(table)
            \(BudgetSection(data: data).body)
            \(matrix)
            """
    }

    /// Why `carillon status --may-stop` would refuse the node; nil if it would pass.
    private func obstacle(toStop name: String) -> String? {
        let isSpare: Bool = health.rebalance.spare.contains(name)
        if !isSpare, let why = health.stops.notSafe.first(where: { $0.node == name })?.why { return why.text }
        let slugs: [String] = health.obstacles(toStop: [name], among: data.nodes).map(\.slug)
        return slugs.isEmpty ? nil : "\(slugs.joined(separator: ", ")) must clear first"
    }

    private var stops: HTML {
        let running: [String] = nodes.filter { $0.status != nil }.map(\.name)
        let safe: [String] = running.filter { obstacle(toStop: $0) == nil }
        if safe.isEmpty, let why = running.first.flatMap(obstacle) { return "No node is safe to stop: \(why)." }
        if safe.count == nodes.count { return "Any one node is safe to stop." }
        return safe.count == 1
            ? "\(safe[0]) is safe to stop." : "Any one of \(safe.joined(separator: ", ")) is safe to stop."
    }

    private var ring: HTML {
        let total: Int64 = data.statuses.compactMap { $0.shards[.total] }.max() ?? 0
        let ring = ShardRing(nodes: nodes, total: total)
        return .section(
            "Shards by owner",
            "<div class=\"ring\">\(ring.picture)<div>\(progress(of: total))\(ring.legend)</div></div>")
    }

    private func progress(of total: Int64) -> HTML {
        guard let report = data.placement else { return "<p>The coordinator has not reported its plan.</p>" }
        let remaining = Int64(report.shardsRemaining)
        let obstacles: [HTML] = report.obstacles.map { "<small>Waiting: \($0).</small>" }
        let isPaused: Bool = report.isPaused
        guard remaining > 0 || isPaused else {
            return "<p>\(obstacles.isEmpty ? "The cluster is balanced." : "No shards are moving.")\(obstacles)</p>"
        }
        return """
            <p class="gauge"><strong>Rebalancing\(isPaused ? " is paused" : ""):</strong> \
            \(Format.count(remaining, "shard")) to move.\(SVGBar.share(total - remaining, of: total))\
            <small>\(Format.count(Int64(report.replicaMoves), "replica")) to copy, \
            \(Format.count(Int64(report.ownerMoves), "owner")) to change</small>\(obstacles)</p>
            """
    }

    private var table: HTML {
        let columns: [Column] = [
            .text("Node"), .text("Safe to stop"), .number("Replicas"), .wideNumber("Under-replicated"),
            .wideNumber("Weight"), .wideNumber("Ping p99"), .wideNumber("Memory"), .wide("Disk"),
        ]
        return .section("Nodes", .table(columns, nodes.map(row)))
    }

    private func row(_ node: ClusterNode) -> HTML {
        guard let status = node.status else {
            return """
                <tr><th scope="row"><bdi>\(node.name)</bdi></th>
                <td colspan="7"><mark>\(node.state)</mark></td></tr>
                """
        }
        let why: String? = nodes.count == 1 ? "it is the only node" : obstacle(toStop: node.name)
        let stop: HTML = why.map { "No<small>\($0)</small>" } ?? "Yes"
        let ping: String? = status.mesh.pings[.p99Microseconds].map { Format.duration(microseconds: $0) }
        return """
            <tr><th scope="row"><bdi>\(node.name)</bdi><small>\(node.state), version \(node.version), up \
            <span class="time">\(status.uptimeMilliseconds.map { Format.duration($0) } ?? "unknown")</span>\
            \(Self.moving(status))</small></th>
            <td>\(stop)</td>
            <td class="number">\(Format.count(reported: node.replicas))</td>
            <td class="number wide">\(Format.count(reported: status.replicas.metrics[.short]))</td>
            <td class="number wide">\(Format.count(reported: node.weight))</td>
            <td class="number wide">\(ping ?? "unknown")</td>
            <td class="number wide">\(NodeStrip.memory(of: status))</td>
            <td class="wide">\(status.store.disk ?? "unknown")</td></tr>
            """
    }

    /// Text such as ", opening 3 shards" for the shards that the node is acquiring; empty when there are none.
    private static func moving(_ status: StatusReport) -> String {
        let count = status.shards[.opening] ?? 0
        return count > 0 ? ", opening \(Format.count(count, "shard"))" : ""
    }

    /// A table of how each node sees each of the others.
    private var matrix: HTML {
        let responding = nodes.filter { $0.status != nil }
        guard nodes.count > 1, nodes.count <= 32 else { return "" }
        let heads = nodes.map { "<th scope=\"col\"><bdi>\($0.name)</bdi></th>" as HTML }
        let rows = responding.map { node -> HTML in
            let members = node.status?.members ?? []
            let cells = nodes.map { other -> HTML in
                guard other.name != node.name else { return "<td class=\"none\">–</td>" }
                let member = members.first { $0.name == other.name }
                let state = member?.state ?? "unknown"
                let clock = state == "alive" ? member?.clockOffsetMilliseconds : nil
                let offset =
                    clock.map {
                        "<small>clock \($0 > 0 ? "+" : "")\($0)&nbsp;ms</small>" as HTML
                    } ?? ""
                var heard: HTML = "reachable"
                if let trip = member?.roundTripMilliseconds {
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
