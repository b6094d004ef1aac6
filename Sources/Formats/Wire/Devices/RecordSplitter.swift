package import Codes
import LiveActivity

/// Cuts a stream of JSON objects into batches of one object per line. The stream may be NDJSON, a JSON array or
/// pretty-printed objects. A broken object becomes a line that the node refuses. If that line may have swallowed other
/// objects, or the array is not closed, reading stops there and `unread` says so.
package struct RecordSplitter: Sendable {
    package struct Batch: Sendable {
        package var lines = JSONLines()
        /// For each line, the input line on which it began, or its position in the array. Counted from 1.
        package var numbers: [Int] = []

        package init() {}
    }

    /// Says at which record reading stopped because the input is broken, and why. Nothing from there on was read.
    package struct Unread: Sendable {
        /// The record's line, or its position in the array.
        package let number: Int
        package let fault: Fault
    }

    package private(set) var unread: Unread?
    /// Whether the input began with a bracket.
    package private(set) var isArray: Bool = false
    private var batch = Batch()
    private var record: [UInt8] = []
    private var recordNumber: Int = 0
    private var line: Int = 1
    private var previous: UInt8 = 0
    private var isLineBlank: Bool = true
    /// The indentation of the current line, and of the line on which the record began.
    private var indent: Int = 0
    private var recordIndent: Int = 0
    /// Whether an earlier record ended on the line on which this one began.
    private var sharesLine: Bool = false
    private var openArrays: Int = 0
    /// How many braces and brackets are open in the current record; 0 between records, or if it is not an object.
    private var depth: Int = 0
    private var isInString: Bool = false
    private var isEscaped: Bool = false

    package init() {}

    /// Consumes `input` and returns the next full batch, or nil if more input is needed or none is left. With `isLast`,
    /// or once reading has stopped at a broken record, a partly filled batch is returned too.
    package mutating func next(from input: inout ArraySlice<UInt8>, isLast: Bool) -> Batch? {
        let count = input.withUnsafeBufferPointer { consume($0) }
        input = input.dropFirst(count)
        if !batch.lines.isFull {
            guard isLast || unread != nil else { return nil }
            endInput()
        }
        defer { batch = Batch() }
        return batch.numbers.isEmpty ? nil : batch
    }

    private mutating func consume(_ input: UnsafeBufferPointer<UInt8>) -> Int {
        var index = 0
        while index < input.count, !batch.lines.isFull {
            guard unread == nil else { return input.count }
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
            if byte == 0x0A || byte == 0x0D { endLine(byte) } else { consumeByte(byte) }
            previous = byte
            index += 1
        }
        return index
    }

    private mutating func endLine(_ byte: UInt8) {
        if byte == 0x0D || previous != 0x0D { line += 1 }
        if depth == 0 || isInString { endRecord() } else { keep(0x20) }
        isLineBlank = true
        indent = 0
    }

    private mutating func consumeByte(_ byte: UInt8) {
        // A line that begins with `{` here starts a new record, so end the unfinished one before it swallows that.
        if isLineBlank, byte == UInt8(ascii: "{"), depth == 1 || !isArray && indent <= recordIndent {
            endRecord()
            guard unread == nil else { return }
        }
        defer { if byte > 0x20 { isLineBlank = false } else if isLineBlank { indent += 1 } }
        guard !record.isEmpty else { return beginRecord(byte) }
        guard depth > 0 else {
            guard isArray, byte == UInt8(ascii: ",") || byte == UInt8(ascii: "]") else { return keep(byte) }
            endRecord()
            return beginRecord(byte)
        }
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
        // Skip separators and byte order marks, which concatenated files have between records. Zero bytes are not
        // skipped, because they may be records that a crash has wiped.
        case 1...0x20, 0xEF, 0xBB, 0xBF, UInt8(ascii: ","): break
        case UInt8(ascii: "[") where isArray || recordNumber == 0:
            isArray = true
            openArrays += 1
        case UInt8(ascii: "]") where isArray: openArrays = max(0, openArrays - 1)
        default:
            sharesLine = recordNumber > 0 && !isLineBlank
            recordIndent = indent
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
        if mayHaveSwallowedOthers {
            stop(at: recordNumber, because: "\(noun) \(recordNumber) is not valid JSON")
        } else {
            batch.lines.append(record)
            batch.numbers.append(recordNumber)
        }
        record.removeAll(keepingCapacity: true)
        depth = 0
        isInString = false
        isEscaped = false
    }

    /// Whether the current record is broken, as by a stray quote or a missing brace, in such a way that it may contain
    /// the records after it. Reading cannot safely continue then.
    private var mayHaveSwallowedOthers: Bool {
        guard isArray || sharesLine || depth > 0, record.dropFirst().contains(UInt8(ascii: "{")) else { return false }
        guard isArray || sharesLine else {
            let visible: [UInt8] = record.filter { $0 > 0x20 }
            return zip(visible, visible.dropFirst()).contains { $0 == UInt8(ascii: "}") && $1 == UInt8(ascii: "{") }
        }
        let bytes: [UInt8] = record
        return JSONScanner.validate(bytes.span, limits: JSONLimits(bytesMax: JSONLines.lineBytesMax)) != nil
    }

    private mutating func endInput() {
        let isCut: Bool = openArrays > 0 && !record.isEmpty
        if isCut, !mayHaveSwallowedOthers { record = [] }
        endRecord()
        guard openArrays > 0 else { return }
        stop(at: recordNumber + (isCut ? 0 : 1), because: "the array has no closing `]`, so the input may be truncated")
    }

    private var noun: String { isArray ? "item" : "line" }

    private mutating func stop(at number: Int, because cause: String) {
        let detail: String = "Nothing from \(noun) \(number) on was read: \(cause)"
        unread = unread ?? Unread(number: number, fault: Fault(.malformed, detail))
    }
}
