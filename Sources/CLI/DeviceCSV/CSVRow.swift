internal import Codes

/// One row of a CSV file (RFC 4180), which spans several lines if a quoted cell has line breaks.
struct CSVRow {
    private enum State { case start, plain, quoted, closed }

    private static let linesMax: Int = 1_000
    private static let quote: UInt8 = 0x22
    private static let visibleASCII: ClosedRange<UInt8> = 0x21...0x7E

    /// The cells without surrounding spaces. Invalid UTF-8 has become U+FFFD.
    private(set) var cells: [String] = []
    /// How many lines the row takes. A malformed row takes one, so that a stray quote does not swallow later rows.
    private(set) var lineCount: Int = 1
    private(set) var problem: String?
    private var cell: [UInt8] = []
    private var state: State = .start

    var isBlank: Bool { problem == nil && cells.allSatisfy(\.isEmpty) }

    /// Parses the row that begins `ahead` lines after the next one, without consuming it.
    init(_ lines: CSVLines, delimiter: UInt8, ahead: Int = 0) throws(Fault) {
        var size = 0
        for offset in 0..<Self.linesMax {
            guard let line = try lines.peek(ahead + offset) else { break }
            size += line.count
            guard size <= CSVLines.bytesMax else {
                if offset == 0 { problem = "the line is longer than 1 MiB" }
                break
            }
            guard parse(line, delimiter) else { break }
            guard state == .quoted else {
                endCell()
                lineCount = offset + 1
                return
            }
            cell.append(0x0A)
        }
        problem = problem ?? "column \(cells.count + 1) has an unmatched quote; write a quote inside a cell as \"\""
    }

    /// Returns false if text follows a closing quote.
    private mutating func parse(_ line: [UInt8], _ delimiter: UInt8) -> Bool {
        for byte in line {
            if state == .quoted {
                if byte == Self.quote { state = .closed } else { cell.append(byte) }
            } else if byte == delimiter {
                endCell()
            } else if state == .plain {
                cell.append(byte)
            } else if byte == Self.quote {
                if state == .closed { cell.append(byte) }
                state = .quoted
            } else if byte > 0x20 {
                guard state == .start else { return false }
                cell.append(byte)
                state = .plain
            }
        }
        return true
    }

    private mutating func endCell() {
        let text = String(decoding: cell, as: UTF8.self)
        let hasVisibleEnds: Bool =
            Self.visibleASCII.contains(cell.first ?? 0) && Self.visibleASCII.contains(cell.last ?? 0)
        cells.append(hasVisibleEnds ? text : Self.trimmed(text[...]))
        cell.removeAll(keepingCapacity: true)
        state = .start
    }

    static func trimmed(_ text: Substring) -> String {
        func isSpace(_ character: Character) -> Bool { character.isWhitespace || character == "\u{200B}" }
        var text = text.drop(while: isSpace)
        while text.last.map(isSpace) == true { text = text.dropLast() }
        return String(text)
    }
}
