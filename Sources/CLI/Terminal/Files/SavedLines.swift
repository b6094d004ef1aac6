package import Codes

/// Reads the lines of a text of any size that are not blank. Line ends and the byte order mark count as in `SavedText`.
package struct SavedLines {
    package struct Line {
        /// Counted from 1, including blank lines.
        package let number: Int
        /// The line without its end, cut to the reader's `bytesMax`.
        package fileprivate(set) var bytes: [UInt8] = []
        /// The size before it was cut.
        package fileprivate(set) var size: Int = 0
        fileprivate var isBlank: Bool = true
    }

    private static let byteOrderMark: [UInt8] = [0xEF, 0xBB, 0xBF]

    private let read: () throws(Fault) -> [UInt8]
    private let bytesMax: Int
    private var chunk: ArraySlice<UInt8> = []
    private var isAtEnd: Bool = false
    /// The line ends so far.
    private var ends: Int = 0

    /// `read` returns the next piece of the text in UTF-8, and an empty one at the end.
    package init(bytesMax: Int, read: @escaping () throws(Fault) -> [UInt8]) {
        self.bytesMax = bytesMax
        self.read = read
    }

    /// Nil at the end.
    package mutating func next() throws(Fault) -> Line? {
        while try skipLineEnds() {
            var line = Line(number: ends + 1)
            while let byte = try peek(), !Self.isLineEnd(byte) {
                let part: ArraySlice<UInt8> = chunk.prefix { !Self.isLineEnd($0) }
                chunk = chunk.dropFirst(part.count)
                append(part, to: &line)
            }
            if !line.isBlank { return line }
        }
        return nil
    }

    private func append(_ part: ArraySlice<UInt8>, to line: inout Line) {
        let kept: ArraySlice<UInt8> = part.prefix(bytesMax - line.bytes.count)
        line.bytes += kept
        line.size += part.count
        while line.number == 1, line.bytes.starts(with: Self.byteOrderMark) {
            line.bytes.removeFirst(Self.byteOrderMark.count)
            line.size -= Self.byteOrderMark.count
            line.isBlank = true
        }
        guard line.isBlank else { return }
        line.isBlank = line.bytes.allSatisfy { $0 <= 0x20 } && part.dropFirst(kept.count).allSatisfy { $0 <= 0x20 }
    }

    /// Returns false at the end of the text.
    private mutating func skipLineEnds() throws(Fault) -> Bool {
        // CRs before an LF belong to it, and otherwise each ends a line.
        var returns: Int = 0
        while let byte = try peek() {
            guard Self.isLineEnd(byte) else {
                ends += returns
                return true
            }
            (ends, returns) = byte == 0x0A ? (ends + 1, 0) : (ends, returns + 1)
            chunk.removeFirst()
        }
        return false
    }

    private mutating func peek() throws(Fault) -> UInt8? {
        if chunk.isEmpty, !isAtEnd {
            chunk = try read()[...]
            isAtEnd = chunk.isEmpty
        }
        return chunk.first
    }

    private static func isLineEnd(_ byte: UInt8) -> Bool { byte == 0x0A || byte == 0x0D }
}
