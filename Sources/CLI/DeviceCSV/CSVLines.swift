package import Codes

/// Cuts UTF-8 text into numbered lines that end in LF, CRLF or CR, and lets the caller look ahead.
package final class CSVLines {
    /// Longer lines are cut just above this limit, so that they are refused without being held in memory.
    static let bytesMax: Int = 1 << 20

    /// The number of the next line, counted from 1.
    private(set) var number: Int = 1
    private let read: () throws(Fault) -> [UInt8]
    private var chunk: ArraySlice<UInt8> = []
    private var ahead: [[UInt8]] = []
    private var followsReturn: Bool = false
    private var isAtEnd: Bool = false

    /// `read` returns the next piece of the text, and an empty one at the end.
    package init(read: @escaping () throws(Fault) -> [UInt8]) { self.read = read }

    /// The line `offset` lines after the next one; nil beyond the end.
    func peek(_ offset: Int = 0) throws(Fault) -> [UInt8]? {
        while ahead.count <= offset {
            guard var line = try readLine() else { return nil }
            while line.starts(with: [0xEF, 0xBB, 0xBF]) { line.removeFirst(3) }
            ahead.append(line)
        }
        return ahead[offset]
    }

    /// Consumes lines that `peek` has returned.
    func skip(_ count: Int = 1) {
        ahead.removeFirst(count)
        number += count
    }

    private func readLine() throws(Fault) -> [UInt8]? {
        var line: [UInt8] = []
        while !isAtEnd {
            if chunk.isEmpty { chunk = try read()[...] }
            isAtEnd = chunk.isEmpty
            if followsReturn, chunk.first == 0x0A { chunk.removeFirst() }
            let part = chunk.prefix { $0 != 0x0A && $0 != 0x0D }
            line += part.prefix(Self.bytesMax + 1 - line.count)
            chunk = chunk.dropFirst(part.count)
            let end = chunk.popFirst()
            followsReturn = end == 0x0D
            if end != nil { return line }
        }
        return line.isEmpty ? nil : line
    }
}
