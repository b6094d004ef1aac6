/// Cuts UTF-8 text of any size into lines. Line ends count as in `SavedText`. A byte order mark is removed from every
/// line, because files that were joined have one each.
package struct SavedLines {
    package struct Line {
        /// Counted from 1.
        package let number: Int
        /// The line without its end, cut to the reader's `bytesMax`.
        package fileprivate(set) var bytes: [UInt8] = []
        /// The size before it was cut.
        package fileprivate(set) var size: Int = 0

        /// Whether the line is whole, and has nothing but spaces and control characters.
        package var isBlank: Bool { size == bytes.count && bytes.allSatisfy { $0 <= 0x20 } }
    }

    private let read: () throws(Fault) -> [UInt8]
    private let bytesMax: Int
    private var chunk: [UInt8] = []
    private var position: Int = 0
    private var isAtEnd: Bool = false
    /// The number of the last line that was returned.
    private var number: Int = 0
    /// The number of the line that begins at `position`. Those before it that are not yet returned are empty.
    private var numberAhead: Int = 1

    /// `read` returns the next piece of the text, and an empty one at the end.
    package init(bytesMax: Int, read: @escaping () throws(Fault) -> [UInt8]) {
        self.bytesMax = bytesMax
        self.read = read
    }

    /// Nil at the end.
    package mutating func next() throws(Fault) -> Line? {
        // The previous line's end is read only now, so that a line from a pipe does not wait for the next one.
        if number == numberAhead { numberAhead += try skipLineEnd() }
        var line = Line(number: number + 1)
        if line.number >= numberAhead {
            guard try peek() != nil else { return nil }
            try fill(&line)
        }
        number += 1
        return line
    }

    private mutating func fill(_ line: inout Line) throws(Fault) {
        while let byte = try peek(), !Self.isLineEnd(byte) {
            let end: Int = chunk[position...].firstIndex(where: Self.isLineEnd) ?? chunk.count
            line.bytes += chunk[position..<min(end, position + bytesMax + TextDecoder.mark.count - line.bytes.count)]
            line.size += end - position
            position = end
            while line.bytes.starts(with: TextDecoder.mark) {
                line.bytes.removeFirst(TextDecoder.mark.count)
                line.size -= TextDecoder.mark.count
            }
        }
        if line.bytes.count > bytesMax { line.bytes.removeLast(line.bytes.count - bytesMax) }
    }

    /// Returns how many lines end here: CRs before an LF belong to it, and otherwise each ends a line.
    private mutating func skipLineEnd() throws(Fault) -> Int {
        var returns: Int = 0
        while let byte = try peek(), Self.isLineEnd(byte) {
            position += 1
            if byte == 0x0A { return 1 }
            returns += 1
        }
        return max(1, returns)
    }

    private mutating func peek() throws(Fault) -> UInt8? {
        if position == chunk.count, !isAtEnd {
            chunk = try read()
            position = 0
            isAtEnd = chunk.isEmpty
        }
        return isAtEnd ? nil : chunk[position]
    }

    private static func isLineEnd(_ byte: UInt8) -> Bool { byte == 0x0A || byte == 0x0D }
}
