internal import CarillonAPI
internal import CarillonOverview

/// The sections of the overview page that have one bar for each node.
struct NodeStrip {
    let data: PageData

    init(_ data: PageData) { self.data = data }

    /// Each node's share of the served shards.
    var shards: HTML {
        let total: Int64 = data.statuses.compactMap { $0.shards[.total] }.max() ?? 0
        return strip("Shards per node", kind: "strip") { status in
            let active: Int64? = status.shards[.active]
            let part: String? = total > 0 ? active.map { "\(($0 * 100 + total / 2) / total)%" } : nil
            return ((status.isRunning ? part : status.phase) ?? "unknown", SVGBar.share(active ?? 0, of: total))
        }
    }

    var memory: HTML {
        strip("Memory per node", kind: "strip memory") { status in
            let bar: HTML = SVGBar.share(status.memory[.usedBytes] ?? 0, of: status.memory[.limitBytes] ?? 0)
            return (Self.memory(of: status), bar)
        }
    }

    /// As in "67 MiB of 2.0 GiB".
    static func memory(of status: StatusReport) -> String {
        guard let used = status.memory[.usedBytes], let limit = status.memory[.limitBytes], limit > 0 else {
            return status.process[.residentBytes].map(Format.bytes) ?? "unknown"
        }
        return "\(Format.bytes(used)) of \(Format.bytes(limit))"
    }

    private func strip(_ title: String, kind: String, _ measure: (StatusReport) -> (label: String, bar: HTML)) -> HTML {
        let nodes: [HTML] = data.nodes.sorted { $0.name < $1.name }.map { node in
            guard let (label, bar) = node.status.map(measure) else {
                return "<li class=\"bad\"><strong><bdi>\(node.name)</bdi></strong> <span>not responding</span></li>"
            }
            return "<li><strong><bdi>\(node.name)</bdi></strong> <span>\(label)</span>\(bar)</li>"
        }
        return """
            <section class="nodes"><h2><a href="/console/cluster">\(title)</a></h2>
            <ul class="\(kind)">\(nodes)</ul></section>
            """
    }
}
