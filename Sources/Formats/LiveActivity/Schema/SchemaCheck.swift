import Codes

/// Compares one JSON document with a Swift type (a `SchemaTable`) while the scanner reads it, and builds nothing but
/// the findings.
///
/// The check decides as a plain `JSONDecoder` does (Docs/APNs.md 4.4). It skips the contents of a value that is already
/// wrong, or that the type does not have.
///
/// `top` is the innermost checked container only while `depth` is above 0, and `outer` then holds the `depth - 1`
/// containers around it. While `passedOver` is set, everything is ignored until that container closes. There are at
/// most `mismatchesMax` mismatches, and a warning never keeps an error out of that list.
struct SchemaCheck: JSONVisitor {
    /// One step of the path to a value.
    enum Step {
        case name(Range<Int>)
        case position(Int)
    }

    /// A difference between the document and the schema. Its path is kept as byte ranges, and becomes text only when a
    /// `Finding` is made.
    struct Mismatch {
        let code: Code
        let offset: Int
        let steps: [Step]
        let detail: String
        /// For missing required keys: the struct's index in `SchemaTable.nodes`, and the byte range of the JSON object.
        var missing: (node: Int, object: Range<Int>)?

        /// Whether the mismatch makes decoding fail on the device. False for a mere warning.
        var isError: Bool { code != .schemaUnknownKey && code != .schemaDateEpoch && code != .schemaDateInNumber }
    }

    /// Which warnings to give about a document that decodes.
    struct Advice {
        var unknownKeys: Bool = false
        var misspelledKeys: Bool = false
        /// Unix time, by which a date in a numeric property is recognized.
        var nowSeconds: Int64?
    }

    /// An open container that is being checked.
    struct Frame {
        let node: SchemaTable.Node
        let index: Int
        let offset: Int
        /// How many elements or fields have been read.
        var position = 0
        /// The index in `SchemaTable.nodes` of the type that the next value must have; negative if the value is
        /// skipped.
        var expected: Int
        var name = 0..<0
        var hint = 0
        /// How many required fields have been found.
        var found = 0
        var lower = 0.0
        var lowerIsKnown = false
    }

    /// 2040-01-01 in seconds since 2001. A later `Date` is probably Unix time (Docs/APNs.md 4.8).
    static let epochFrom = 1_230_681_600.0
    /// `Date.distantFuture`, give or take the days by which calendars differ. Apps use it to mean "never".
    static let distantFuture: ClosedRange<Double> = 63_113_000_000...63_115_000_000
    /// The maximum number of mismatches that are recorded.
    static let mismatchesMax = PayloadInspector.findingsMax

    let table: SchemaTable
    var advice = Advice()
    private(set) var mismatches: [Mismatch] = []
    /// The innermost open container. It is kept apart from `outer` for speed, because every name and value uses it.
    var top: Frame
    /// The number of open containers that are being checked.
    private(set) var depth = 0
    /// The containers around the innermost one.
    private var outer: [Frame] = []
    /// While an object or array is being skipped unchecked, its depth as the scanner counts it. Otherwise nil.
    private var passedOver: Int?

    init(_ table: SchemaTable) {
        self.table = table
        top = Frame(node: table.nodes[0], index: 0, offset: 0, expected: 0)
        outer.reserveCapacity(8)
    }

    mutating func name(_ range: Range<Int>, escaped: Bool, depth: Int, in bytes: Span<UInt8>) {
        guard passedOver == nil, self.depth > 0 else { return }
        top.name = range
        let node = top.node
        switch node.kind {
        case .structure, .cases:
            let found =
                escaped
                ? table.member(of: node, unescaped: JSONText.bytes(bytes, range))
                : table.member(of: node, named: range, in: bytes, hint: top.hint)
            enter(found, range, bytes)
        case .dictionary(keysAreIntegers: true):
            if Int64(JSONText.string(bytes, range)) == nil {
                recordMismatch(.schemaType, at: range.lowerBound - 1, "expected an integer as the dictionary key")
            }
        default: break
        }
    }

    /// Prepares for the value of the field with index `found`, which is nil if the Swift type has no such field.
    @inline(__always)
    private mutating func enter(_ found: Int?, _ range: Range<Int>, _ bytes: Span<UInt8>) {
        let node = top.node
        top.position += 1
        guard let found else {
            top.expected = -1
            if advice.unknownKeys || advice.misspelledKeys && isMisspelled(JSONText.string(bytes, range), in: node) {
                let known = node.count == 0 ? "no keys" : names(of: node)
                recordMismatch(
                    .schemaUnknownKey, at: range.lowerBound - 1, "the device ignores this key: the type has \(known)")
            }
            return
        }
        let member = table.members[node.first + found]
        top.hint = found + 1
        top.expected = member.node
        if !member.isOptional { top.found += 1 }
    }

    private func isMisspelled(_ key: String, in node: SchemaTable.Node) -> Bool {
        table.members[node.first..<node.first + node.count].contains { Lookalike.isLike(table.name(of: $0), key) }
    }

    mutating func scalar(_ kind: JSONKind, _ range: Range<Int>, depth: Int, in bytes: Span<UInt8>) {
        guard passedOver == nil, let index = next() else { return }
        check(kind, range, table.nodes[index], bytes)
    }

    mutating func open(_ kind: JSONKind, at offset: Int, depth: Int) {
        guard passedOver == nil else { return }
        guard let index = next() else {
            passedOver = depth
            return
        }
        let node = table.nodes[index]
        if case .unchecked = node.kind {
            passedOver = depth
            return
        }
        guard node.kind.isWritten(as: kind) else {
            passedOver = depth
            return recordMismatch(.schemaType, at: offset, "\(node.kind.words), found \(kind.words)")
        }
        if self.depth > 0 { outer.append(top) }
        top = Frame(node: node, index: index, offset: offset, expected: node.first)
        self.depth += 1
    }

    mutating func close(_ kind: JSONKind, _ range: Range<Int>, depth: Int) {
        if let outermost = passedOver {
            if outermost == depth { passedOver = nil }
            return
        }
        guard self.depth > 0 else { return }
        let frame = top
        self.depth -= 1
        if let around = outer.popLast() { top = around }
        finish(frame, range)
    }

    /// Advances to the next value, and returns the index in `table.nodes` of its expected type; nil if it is skipped.
    @inline(__always)
    private mutating func next() -> Int? {
        guard depth > 0 else { return 0 }
        switch top.node.kind {
        case .array: top.position += 1
        case .range, .duration:
            top.position += 1
            // A decoder reads the first two elements and ignores the rest.
            if top.position > 2 { return nil }
            if case .duration = top.node.kind, top.position == 2 { return top.node.count }
        case .pairs:
            top.position += 1
            return top.position % 2 == 1 ? top.node.first : top.node.count
        default: break
        }
        let expected = top.expected
        return expected < 0 ? nil : expected
    }

    private mutating func finish(_ frame: Frame, _ range: Range<Int>) {
        let node = frame.node
        switch node.kind {
        case .structure where frame.found < node.required:
            add(
                Mismatch(
                    code: .schemaMissingKey, offset: frame.offset, steps: steps(), detail: "",
                    missing: (frame.index, range)))
        case .cases where frame.found == 0 && frame.position > 0:
            recordMismatch(.schemaEnum, at: frame.name.lowerBound - 1, "expected one of the cases \(names(of: node))")
        case .cases where frame.found != 1:
            recordMismatch(.schemaType, at: frame.offset, "\(node.kind.words), found \(frame.found) cases")
        case .range where frame.position < 2, .duration where frame.position < 2:
            recordMismatch(.schemaType, at: frame.offset, "\(node.kind.words), found \(frame.position) elements")
        case .pairs where frame.position % 2 != 0:
            recordMismatch(.schemaType, at: frame.offset, "\(node.kind.words), found an odd number of elements")
        default: break
        }
    }

    // MARK: - Mismatches

    /// Records a mismatch at the current value.
    mutating func recordMismatch(_ code: Code, at offset: Int, _ detail: String) {
        add(Mismatch(code: code, offset: offset, steps: steps(), detail: detail))
    }

    private mutating func add(_ mismatch: Mismatch) {
        if mismatches.count == Self.mismatchesMax {
            guard mismatch.isError, let warning = mismatches.lastIndex(where: { !$0.isError }) else { return }
            mismatches.remove(at: warning)
        }
        mismatches.append(mismatch)
    }

    func steps() -> [Step] {
        let frames = depth > 0 ? outer + [top] : []
        return frames.map { frame in
            switch frame.node.kind {
            case .array, .range, .duration, .pairs: .position(frame.position - 1)
            default: .name(frame.name)
            }
        }
    }

    func names(of node: SchemaTable.Node) -> String {
        table.members[node.first..<node.first + node.count].prefix(12).map(table.name).joined(separator: ", ")
            + (node.count > 12 ? ", …" : "")
    }
}

extension SchemaTable.Kind {
    /// Whether this Swift type is encoded as the JSON container `kind`, which is an object or an array.
    func isWritten(as kind: JSONKind) -> Bool {
        switch self {
        case .structure, .cases, .dictionary: kind == .object
        case .array, .range, .pairs, .duration: kind == .array
        default: false
        }
    }

    /// The JSON that this type needs, as the start of an error message, such as `expected a string`.
    var words: String {
        switch self {
        case .unchecked: "expected any value"
        case .integer(let type): "expected an integer in the range of \(type.rawValue)"
        case .double: "expected a number in the range of Double"
        case .float: "expected a number in the range of Float"
        case .float16: "expected a number in the range of Float16"
        case .boolean: "expected true or false (Bool)"
        case .string: "expected a string"
        case .date: "expected seconds since 2001-01-01 (Date)"
        case .url: "expected a non-empty string (URL)"
        case .uuid: "expected a UUID string (8-4-4-4-12 hexadecimal digits)"
        case .data: "expected a base64 string (Data)"
        case .duration: "expected an array of two integers (Duration)"
        case .array: "expected an array"
        case .range: "expected an array of the lower and upper bound (range)"
        case .pairs: "expected an array of alternating keys and values (dictionary)"
        case .dictionary: "expected an object (dictionary)"
        case .enumeration: "expected a string (enum)"
        case .numbers: "expected an integer (enum)"
        case .cases: "expected an object with one case as its key (enum)"
        case .structure: "expected an object (struct)"
        }
    }
}
