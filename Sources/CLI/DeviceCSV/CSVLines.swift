package import Codes

/// The numbered lines of a text, in which the caller can look ahead.
package final class CSVLines {
    /// Longer lines are cut just above this limit, so that they are refused without being held in memory.
    static let bytesMax: Int = 1 << 20

    /// The number of the next line, counted from 1.
    private(set) var number: Int = 1
    private var lines: SavedLines
    private var ahead: [[UInt8]] = []

    /// `read` returns the next piece of the text, and an empty one at the end.
    package init(read: @escaping () throws(Fault) -> [UInt8]) {
        lines = SavedLines(bytesMax: Self.bytesMax + 1, read: read)
    }

    /// The line `offset` lines after the next one; nil beyond the end.
    package func peek(_ offset: Int = 0) throws(Fault) -> [UInt8]? {
        while ahead.count <= offset {
            guard let line = try lines.next() else { return nil }
            ahead.append(line.bytes)
        }
        return ahead[offset]
    }

    /// Consumes lines that `peek` has returned.
    package func skip(_ count: Int = 1) {
        ahead.removeFirst(count)
        number += count
    }
}
