internal import CarillonAPI
internal import CarillonOverview

/// The "Shards per node" section of the overview page: one bar for each node's share of the served shards.
struct NodeStrip {
    let data: PageData

    init(_ data: PageData) { self.data = data }

    var body: HTML {
        let total = data.statuses.compactMap { $0.shards[.total] }.max() ?? 0
        let nodes = data.nodes.sorted { $0.name < $1.name }.map { node -> HTML in
            guard let status = node.status else {
                return "<li class=\"bad\"><strong><bdi>\(node.name)</bdi></strong> <span>not responding</span></li>"
            }
            let active: Int64? = status.shards[.active]
            let part: String? = total > 0 ? active.map { "\($0 * 100 / total)%" } : nil
            let label: String = (status.isRunning ? part : status.phase) ?? "unknown"
            return """
                <li><strong><bdi>\(node.name)</bdi></strong> <span>\(label)</span>
                \(SVGBar.share(active ?? 0, of: total))</li>
                """
        }
        return """
            <section class="nodes"><h2><a href="/console/cluster">Shards per node</a></h2>
            <ul class="strip">\(nodes)</ul></section>
            """
    }
}
