/// Cuts a stream of JSON objects into batches of one object per line. The stream may be NDJSON, a JSON array or
/// pretty-printed objects. Nothing is validated here: a broken record becomes a line that the node refuses.
package struct RecordSplitter: Sendable {
    package struct Batch: Sendable {
        package var lines: JSONLines = JSONLines()
        /// For each line, the input line on which it began, or its position in the array. Counted from 1.
        package var numbers: [Int] = []
    }

    /// Whether the input began with a bracket.
    package private(set) var isArray: Bool = false
    private var batch: Batch = Batch()
    private var record: [UInt8] = []
    private var recordNumber: Int = 0
    private var line: Int = 1
    private var previous: UInt8 = 0
    private var isLineBlank: Bool = true
    /// Open braces and brackets; 0 in a record that is not an object.
    private var depth: Int = 0
    private var isInString: Bool = false
    private var isEscaped: Bool = false

    package init() {}

    /// Consumes `input` until a batch is full. With `isLast`, the end of the input completes the batch too.
    package mutating func next(from input: inout ArraySlice<UInt8>, isLast: Bool) -> Batch? {
        let count = input.withUnsafeBufferPointer { consume($0) }
        input = input.dropFirst(count)
        if !batch.lines.isFull {
            guard isLast else { return nil }
            endRecord()
        }
        defer { batch = Batch() }
        return batch.numbers.isEmpty ? nil : batch
    }

    private mutating func consume(_ input: UnsafeBufferPointer<UInt8>) -> Int {
        var index = 0
        while index < input.count, !batch.lines.isFull {
            if isInString, !isEscaped {
                // Most bytes are inside strings, and are copied in one piece.
                let start = index
                while index < input.count, input[index] > 0x22, input[index] != 0x5C { index += 1 }
                if record.count <= JSONLines.lineBytesMax {
                    record += UnsafeBufferPointer(rebasing: input[start..<index])
                }
                if index == input.count { break }
            }
            let byte = input[index]
            if byte == 0x0A || byte == 0x0D { endLine(byte) } else { take(byte) }
            previous = byte
            index += 1
        }
        return index
    }

    private mutating func endLine(_ byte: UInt8) {
        if byte == 0x0D || previous != 0x0D { line += 1 }
        if depth == 0 || isInString { endRecord() } else { keep(0x20) }
        isLineBlank = true
    }

    private mutating func take(_ byte: UInt8) {
        // An unfinished record must not swallow those after it.
        if isLineBlank, byte == UInt8(ascii: "{"), depth == 1 || !isArray && (previous == 0x0A || previous == 0x0D) {
            endRecord()
        }
        if byte > 0x20 { isLineBlank = false }
        guard !record.isEmpty else { return beginRecord(byte) }
        guard depth > 0 else { return isArray && byte == UInt8(ascii: ",") ? endRecord() : keep(byte) }
        keep(byte)
        if isInString {
            isInString = isEscaped || byte != UInt8(ascii: "\"")
            isEscaped = !isEscaped && byte == UInt8(ascii: "\\")
            return
        }
        switch byte {
        case UInt8(ascii: "\""): isInString = true
        case UInt8(ascii: "{"), UInt8(ascii: "["): depth += 1
        case UInt8(ascii: "}"), UInt8(ascii: "]"):
            depth -= 1
            if depth == 0 { endRecord() }
        default: break
        }
    }

    private mutating func beginRecord(_ byte: UInt8) {
        switch byte {
        // Concatenated files have byte order marks between records.
        case 0...0x20, 0xEF, 0xBB, 0xBF, UInt8(ascii: ","): break
        case UInt8(ascii: "[") where isArray || recordNumber == 0: isArray = true
        case UInt8(ascii: "]") where isArray: break
        default:
            recordNumber = isArray ? recordNumber + 1 : line
            depth = byte == UInt8(ascii: "{") ? 1 : 0
            keep(byte)
        }
    }

    private mutating func keep(_ byte: UInt8) {
        if record.count <= JSONLines.lineBytesMax { record.append(byte) }
    }

    private mutating func endRecord() {
        guard !record.isEmpty else { return }
        batch.lines.append(record)
        batch.numbers.append(recordNumber)
        record.removeAll(keepingCapacity: true)
        (depth, isInString, isEscaped) = (0, false, false)
    }
}
