/// Rows under upper-case headers, without borders. The last column is not padded.
package struct Table: Sendable, Hashable {
    /// One column.
    package struct Column: Sendable, Hashable {
        /// The column's title, in capitals.
        package let header: String
        /// Whether the column holds numbers, which are aligned to the right.
        package let isNumber: Bool
        /// Whether only `-o wide` shows the column.
        package let isWide: Bool

        /// Makes a column of text.
        package static func text(_ header: String, wide: Bool = false) -> Column {
            Column(header: header, isNumber: false, isWide: wide)
        }

        /// Makes a column of numbers.
        package static func number(_ header: String, wide: Bool = false) -> Column {
            Column(header: header, isNumber: true, isWide: wide)
        }
    }

    /// One value, perhaps in a style.
    package struct Cell: Sendable, Hashable, ExpressibleByStringInterpolation {
        /// The cell's text, with control characters replaced by `?`.
        package let text: String
        /// The style to use when color is on.
        package let style: Style?

        /// Makes a cell.
        package init(_ text: String, _ style: Style? = nil) {
            self.text = Printable.text(text)
            self.style = style
        }

        /// Makes a cell without a style.
        package init(stringLiteral value: String) { self.init(value) }
    }

    /// The columns, in the order shown.
    package let columns: [Column]
    /// The rows, each with one cell per column.
    package private(set) var rows: [[Cell]] = []

    /// Makes a table without rows, which prints as its header alone.
    package init(_ columns: [Column]) { self.columns = columns }

    /// Adds a row with one cell per column; missing ones are empty.
    package mutating func append(_ cells: [Cell]) {
        precondition(cells.count <= columns.count, "\(cells.count) cells for \(columns.count) columns")
        rows.append(cells + repeatElement(Cell(""), count: columns.count - cells.count))
    }

    /// The lines, each with its line break.
    package func text(wide: Bool = false, painter: Painter = Painter(isOn: false)) -> String {
        text(of: columns.indices.filter { wide || !columns[$0].isWide }, gap: "   ", painter)
    }

    /// The lines within `width`, if narrower gaps and leaving out the columns of `expendable`, in that order, allow it.
    package func lines(fitting width: Int, expendable: [String], wide: Bool, painter: Painter) -> [String] {
        var shown: [Int] = columns.indices.filter { wide || !columns[$0].isWide }
        var next: ArraySlice<String> = expendable[...]
        while true {
            let lines: [String] = text(of: shown, gap: "  ", painter).split(separator: "\n").map(String.init)
            guard lines.contains(where: { TextWidth.columns($0) > width }), let header = next.popFirst() else {
                return lines
            }
            shown.removeAll { columns[$0].header == header }
        }
    }

    private func text(of shown: [Int], gap: String, _ painter: Painter) -> String {
        let widths = shown.map { index in
            rows.map { TextWidth.columns($0[index].text) }.reduce(TextWidth.columns(columns[index].header), max)
        }
        let header = shown.map { Cell(columns[$0].header, .bold) }
        return ([header] + rows.map { row in shown.map { row[$0] } }).map { cells in
            line(cells, shown, widths, gap: gap, painter)
        }.joined()
    }

    private func line(_ cells: [Cell], _ shown: [Int], _ widths: [Int], gap: String, _ painter: Painter) -> String {
        var text = ""
        for (position, cell) in cells.enumerated() {
            let isNumber = columns[shown[position]].isNumber
            let isLast = position == cells.count - 1
            let space = String(repeating: " ", count: widths[position] - TextWidth.columns(cell.text))
            let value = cell.style.map { painter(cell.text, $0) } ?? cell.text
            text += isNumber ? space + value : value + (isLast ? "" : space)
            text += isLast ? "" : gap
        }
        while text.last == " " { text.removeLast() }
        return text + "\n"
    }
}

extension Table {
    /// The table with rows.
    package func with(_ rows: [[Cell]]) -> Table {
        var table = self
        for row in rows { table.append(row) }
        return table
    }
}
