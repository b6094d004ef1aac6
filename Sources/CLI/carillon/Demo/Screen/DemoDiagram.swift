internal import CarillonTerminal

/// Draws the backend, the nodes and a phone, joined by a line through the match's owner. Pure.
struct DemoDiagram {
    private static let rows: Int = 9
    private static let middle: Int = rows / 2
    private static let boxColumns: Int = 21
    private static let phoneColumns: Int = 27

    let scene: DemoScene
    let paint: Painter

    var lines: [String] {
        let backend: [String] = backend
        let nodes: [String] = nodes
        let phone: [String] = phone
        let ownerRow: Int? = ownerRow
        return (0..<Self.rows).map { row in
            let parts: [String] = [
                Self.line(row, of: backend), wire(row, from: Self.middle, to: ownerRow), Self.line(row, of: nodes),
                wire(row, from: ownerRow, to: Self.middle), Self.line(row, of: phone),
            ]
            return parts.joined()
        }
    }

    private var backend: [String] {
        let score: String = scene.fans == nil ? "" : paint(scene.board.line, .bold)
        let count: String = scene.fans == nil ? "" : "update \(scene.board.ball)"
        return Block.framed([score, "", count], title: "Your backend", columns: Self.boxColumns)
    }

    private var phone: [String] {
        let card: DemoScene.Card = scene.fans?.card ?? DemoScene.Card()
        let title: String = card.target > 0 ? "IPL final, target \(card.target)" : "IPL final"
        let body: [String] = [paint(card.score, .bold), card.score.isEmpty ? "no card yet" : title, card.news]
        return Block.framed([""] + body + [""], title: "A fan's Lock Screen", columns: Self.phoneColumns)
    }

    /// Up to three nodes get a box each, and more get a line each.
    private var rowsPerNode: Int { scene.nodes.count <= 3 ? 3 : 1 }

    /// The nodes that fit, which include the owner and the killed one.
    private var shownNodes: [String] {
        let others: [String] = scene.nodes.filter { $0 != scene.owner && $0 != scene.outage?.victim }
        let hidden: ArraySlice<String> = others.suffix(max(scene.nodes.count - Self.rows, 0))
        return scene.nodes.filter { !hidden.contains($0) }
    }

    private var nodes: [String] {
        shownNodes.flatMap { name -> [String] in
            let (label, style): (String, Style?) = Self.appearance(of: scene.role(of: name))
            let lines: [String] =
                rowsPerNode == 1
                ? [TextWidth.cut(" \(name) \(label)", to: Self.boxColumns)]
                : Block.framed([label], title: "Node \(name)", columns: Self.boxColumns)
            return lines.map { line in style.map { paint(line, $0) } ?? line }
        }
    }

    private var ownerRow: Int? {
        guard let index = shownNodes.firstIndex(where: { scene.role(of: $0) == .owner }) else { return nil }
        return (Self.rows - shownNodes.count * rowsPerNode) / 2 + index * rowsPerNode + rowsPerNode / 2
    }

    private static func appearance(of role: DemoScene.Role) -> (String, Style?) {
        switch role {
        case .starting: ("○ starting", nil)
        case .owner: ("● owns the match", .green)
        case .standby: ("○ standing by", nil)
        case .silent: ("○ not responding", .yellow)
        case .killed: ("× KILLED", .red)
        case .rejoining: ("○ catching up", .yellow)
        }
    }

    /// One row of a block that is centered vertically.
    private static func line(_ row: Int, of block: [String]) -> String {
        let index: Int = row - (rows - block.count) / 2
        return TextWidth.padded(block.indices.contains(index) ? block[index] : "", to: boxColumns)
    }

    /// One row of an arrow between two rows. An end is nil while the match has no owner.
    private func wire(_ row: Int, from start: Int?, to end: Int?) -> String {
        let blank: String = "     "
        guard let start, let end else {
            return row == start && scene.outage != nil ? paint("──×  ", .red) : blank
        }
        guard (min(start, end)...max(start, end)).contains(row) else { return blank }
        if start == end { return paint("────▶", .green) }
        if row == start { return paint(end < start ? "──╯  " : "──╮  ", .green) }
        if row == end { return paint(end < start ? "  ╭─▶" : "  ╰─▶", .green) }
        return paint("  │  ", .green)
    }
}
