/// Draws all shards as a ring, grouped by owner and zone, with a legend.
///
/// Each node keeps its elements even without shards, so that a refresh changes only attributes and the arcs glide.
struct ShardRing {
    /// How many colors console.css has for the ring.
    private static let hues: Int = 6
    /// A label needs this fraction of the ring.
    private static let labelsMax: Int64 = 26

    let nodes: [ClusterNode]
    let total: Int64

    private var zones: [String] { Set(nodes.map(\.zone)).sorted() }

    var picture: HTML {
        let served: Int64 = nodes.reduce(0) { $0 + $1.served }
        var arcs: HTML = ""
        var labels: HTML = ""
        var start: Int64 = 0
        for (index, node) in nodes.enumerated() {
            arcs += """
                <g><title>\(node.name): \(Format.count(node.owned, "shard"))</title>\
                \(arc("unserved", from: start, count: node.owned, isShown: node.served < node.owned))\
                \(arc("served \(hue(index))", from: start, count: node.served))</g>
                """
            labels += label(index, at: start + node.owned / 2)
            start += node.owned
        }
        return """
            <svg viewBox="-150 -150 300 300" role="img" \
            aria-label="Shards by owner: \(Format.count(served)) of \(Format.count(total)) are served">\
            <g transform="rotate(-90)">\(arcs)\(zoneArcs)</g>\(labels)\
            <text class="sum" y="2">\(Format.count(served))</text>\
            <text class="unit" y="22">of \(Format.count(total)) served</text></svg>
            """
    }

    var legend: HTML {
        let groups: [HTML] = zones.map { zone in
            let items: [HTML] = nodes.indices.filter { nodes[$0].zone == zone }.map(entry)
            let title: HTML = zone.isEmpty ? "No zone" : "Zone <bdi>\(zone)</bdi>"
            return "<div>\(zones == [""] ? "" : "<h3>\(title)</h3>" as HTML)<ul>\(items)</ul></div>"
        }
        return "<div class=\"legend\">\(groups)</div>"
    }

    private func entry(_ index: Int) -> HTML {
        let node: ClusterNode = nodes[index]
        let notes: [String] = [node.role.rawValue, node.state].filter { !["member", "running"].contains($0) }
        let number: String = hasShortNames ? "" : "\(index + 1). "
        let goal: String = node.target.flatMap { $0 == node.owned ? nil : " → " + Format.count($0) } ?? ""
        return """
            <li class="\(node.status == nil ? "down" : hue(index))">\(number)<strong><bdi>\(node.name)</bdi></strong> \
            \(Format.count(node.owned))\(goal)<small>\(notes.joined(separator: ", "))</small></li>
            """
    }

    private var hasShortNames: Bool { nodes.allSatisfy { $0.name.count <= 3 } }

    /// Nodes have the color of their zone, or else one of their own.
    private func hue(_ index: Int) -> String {
        let zones: [String] = zones
        let number: Int = zones.count > 1 ? zones.firstIndex(of: nodes[index].zone) ?? 0 : index
        return "hue\(number % Self.hues)"
    }

    private var zoneArcs: [HTML] {
        guard zones.count > 1 else { return [] }
        return zones.enumerated().map { index, zone in
            let start: Int64 = nodes.prefix { $0.zone != zone }.reduce(0) { $0 + $1.owned }
            let count: Int64 = nodes.filter { $0.zone == zone }.reduce(0) { $0 + $1.owned }
            return arc("zone hue\(index % Self.hues)", from: start, count: count, radius: 74)
        }
    }

    private func arc(_ style: String, from start: Int64, count: Int64, radius: Int64 = 98, isShown: Bool = true) -> HTML
    {
        let gap: Int64 = min(count / 2, total / 250)
        return """
            <circle class="\(style)\(isShown ? "" : " faded")" r="\(radius)" pathLength="\(total)" \
            stroke-dasharray="\(count - gap) \(2 * total)" stroke-dashoffset="\(-start)"/>
            """
    }

    private func label(_ index: Int, at shard: Int64) -> HTML {
        let node: ClusterNode = nodes[index]
        let degrees: Int64 = shard * 360 / max(1, total)
        let hasRoom: Bool = node.owned * Self.labelsMax >= total
        return """
            <g class="label \(node.role.rawValue)\(hasRoom ? "" : " faded")" \
            transform="rotate(\(degrees)) translate(0 -133) rotate(\(-degrees))"><circle r="14"/>\
            <text y="4">\(hasShortNames ? node.name : String(index + 1))</text></g>
            """
    }
}
