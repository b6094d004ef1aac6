internal import CarillonOverview
internal import LiveActivity

/// The "Shards per node" section of the overview page: one bar for each node's share of the served shards.
struct NodeStrip {
    let known: Knowledge

    init(_ known: Knowledge) { self.known = known }

    var body: HTML {
        let total = known.documents.map { $0.metric("shards", "total") }.max() ?? 0
        let nodes = known.nodes.sorted { $0.name < $1.name }.map { node -> HTML in
            guard let document = node.document else {
                return "<li class=\"bad\"><strong><bdi>\(node.name)</bdi></strong> <span>not responding</span></li>"
            }
            let active = document.metric("shards", "active")
            let phase = document.text("phase")
            let part = total > 0 ? "\(active * 100 / total)%" : ""
            return """
                <li><strong><bdi>\(node.name)</bdi></strong> <span>\(phase == "running" ? part : phase)</span>
                \(Bar.share(active, of: total))</li>
                """
        }
        return """
            <section class="nodes"><h2><a href="/console/cluster">Shards per node</a></h2>
            <ul class="strip">\(nodes)</ul></section>
            """
    }
}
