import Codes
import LiveActivity

/// Reads the fields of one protocol header by name, and checks their bounds. Every failure is a `WireFault` that names
/// the field.
///
/// Fields that are not asked for are ignored unless the header sets `strict`, so that a newer peer may send more than
/// this code knows. `HeaderScanner` allows at most 64 fields in an object, so `found` has a bit for each.
struct HeaderReader {
    let bytes: [UInt8]
    let members: [HeaderMember]
    /// The request's `seq`, which faults carry. Nil until `requireSequence` has read it.
    private(set) var sequence: Int64?
    private var next = 0
    /// One bit for each field that has been read, by its index in `members`.
    private var found: UInt64 = 0
    /// A Bloom filter of the fields' names. Most fields that are asked for are absent, and this saves the search for
    /// them.
    private let present: UInt64

    /// Takes the members that `HeaderScanner` found.
    init(bytes: [UInt8], members: [HeaderMember]) {
        self.bytes = bytes
        self.members = members
        present = members.reduce(0) { present, member in
            // Indexing is safe even for an empty name, because its closing quote is at that offset.
            present | (member.nameEscaped ? .max : Self.bit(first: bytes[member.name.lowerBound], member.name.count))
        }
    }

    private static func bit(first: UInt8, _ count: Int) -> UInt64 { 1 &<< UInt64(Int(first) &+ 19 &* count) }

    /// Makes a fault about member `name`.
    func fault(_ name: StaticString, _ detail: String) -> WireFault {
        WireFault(.badField, detail, field: name.description, sequence: sequence)
    }

    private func missing(_ name: StaticString) -> WireFault { fault(name, "missing") }

    /// Finds a field; nil if it is absent or null. Peers write fields in the documented order, so the search resumes
    /// where the last one ended.
    mutating func find(_ name: StaticString) -> HeaderMember? {
        guard present & Self.bit(first: name.utf8Start[0], name.utf8CodeUnitCount) != 0 else { return nil }
        var index = next
        for _ in 0..<members.count {
            if index >= members.count { index = 0 }
            let member = members[index]
            if JSONText.equals(bytes.span, member.name, escaped: member.nameEscaped, name) {
                next = index + 1
                found |= 1 << UInt64(truncatingIfNeeded: index)
                return member.kind == .null ? nil : member
            }
            index += 1
        }
        return nil
    }

    /// Whether the member is there and not null.
    mutating func has(_ name: StaticString) -> Bool { find(name) != nil }

    /// Whether the header has fields that have not been read yet.
    var hasUnreadMembers: Bool { found.nonzeroBitCount < members.count }

    /// If the header sets `strict`, refuses members that were not read. Otherwise a misspelt name is silently ignored.
    mutating func finish() throws(WireFault) {
        guard hasUnreadMembers, try flag("strict") else { return }
        try refuseUnreadMembers()
    }

    func refuseUnreadMembers() throws(WireFault) {
        guard let index = members.indices.first(where: { found & 1 << UInt64(truncatingIfNeeded: $0) == 0 }) else {
            return
        }
        let name = JSONText.bytes(bytes.span, members[index].name)
        throw WireFault(
            .badField, "unknown field", field: String(decoding: name.prefix(64), as: UTF8.self),
            sequence: sequence)
    }

    // MARK: Numbers and flags

    /// Reads `seq`, which every request and every response to one carries.
    mutating func requireSequence() throws(WireFault) -> Int64 {
        let value = try require("seq", in: 0...ProducerProtocol.sequenceMax)
        sequence = value
        return value
    }

    /// Reads an integer if it is there.
    mutating func integer(_ name: StaticString, in range: ClosedRange<Int64>) throws(WireFault) -> Int64? {
        guard let member = find(name) else { return nil }
        let value: Int64? =
            member.kind == .decimal
            ? Int64.wholeNumber(JSONText.string(bytes.span, member.value)) : JSONText.integer(bytes.span, member.value)
        guard member.kind.isNumber, let value, range.contains(value) else {
            throw fault(name, member.kind.integerRule(range))
        }
        return value
    }

    /// Reads an integer that must be there.
    mutating func require(_ name: StaticString, in range: ClosedRange<Int64>) throws(WireFault) -> Int64 {
        guard let value = try integer(name, in: range) else { throw missing(name) }
        return value
    }

    /// Reads a flag; false when it is not there.
    mutating func flag(_ name: StaticString) throws(WireFault) -> Bool {
        guard let member = find(name) else { return false }
        guard let value = JSONText.bool(bytes.span, member.value), member.kind == .bool else {
            throw fault(name, "must be true or false")
        }
        return value
    }

    // MARK: Text

    /// The bytes of a string, copied only when there are escapes.
    private func content(of member: HeaderMember) -> ArraySlice<UInt8> {
        member.kind == .escapedString ? JSONText.bytes(bytes.span, member.value)[...] : bytes[member.value]
    }

    /// Reads a string of 1…`limit` bytes without control characters, if it is there.
    mutating func name(_ name: StaticString, limit: Int) throws(WireFault) -> ArraySlice<UInt8>? {
        guard let member = find(name) else { return nil }
        guard member.kind.isString else { throw fault(name, "must be a string") }
        let value = content(of: member)
        guard (1...limit).contains(value.count) else { throw fault(name, "must have 1 to \(limit) bytes") }
        for byte in value where byte < 0x20 || byte == 0x7f {
            throw fault(name, "must not contain control characters")
        }
        return value
    }

    /// Reads a required string of 1 to `limit` bytes without control characters.
    mutating func requireName(_ name: StaticString, limit: Int) throws(WireFault) -> ArraySlice<UInt8> {
        guard let value = try self.name(name, limit: limit) else { throw missing(name) }
        return value
    }

    /// Reads free text of at most `limit` bytes; empty when it is not there.
    mutating func text(_ name: StaticString, limit: Int = ProducerProtocol.textBytesMax) throws(WireFault) -> String {
        guard let member = find(name) else { return "" }
        guard member.kind.isString else { throw fault(name, "must be a string") }
        let value = content(of: member)
        guard value.count <= limit else { throw fault(name, "must have at most \(limit) bytes") }
        return String(decoding: value, as: UTF8.self)
    }

    /// Reads a JSON object as a `JSONValue`; nil if the field is absent.
    mutating func tree(_ name: StaticString) throws(WireFault) -> JSONValue? {
        guard let member = find(name) else { return nil }
        let json: [UInt8] = Array(bytes[member.value])
        let tree = try? JSONValue(parsing: json.span, limits: JSONLimits(bytesMax: json.count))
        guard member.kind == .object, let tree else { throw fault(name, "must be an object") }
        return tree
    }

    // MARK: Lists

    /// Reads a list of strings; empty when it is not there.
    mutating func strings(
        _ name: StaticString, entries: Int = ProducerProtocol.listEntriesMax,
        limit: Int = ProducerProtocol.textBytesMax
    ) throws(WireFault) -> [String] {
        var result: [String] = []
        for element in try elements(name, entries: entries) {
            let value = content(of: element)
            guard element.kind.isString, value.count <= limit else {
                throw fault(name, "must contain strings of at most \(limit) bytes")
            }
            result.append(String(decoding: value, as: UTF8.self))
        }
        return result
    }

    /// Reads the elements of an array field as `JSONValue`s, which suits an array of objects; empty if it is absent.
    mutating func trees(_ name: StaticString, entries: Int) throws(WireFault) -> [JSONValue] {
        try elements(name, entries: entries).compactMap { element in
            let json: [UInt8] = Array(bytes[element.value])
            return try? JSONValue(parsing: json.span, limits: JSONLimits(bytesMax: json.count))
        }
    }

    /// Reads a list of objects, each with `body`; empty when it is not there.
    mutating func objects<Element>(
        _ name: StaticString, entries: Int, limits: JSONLimits = HeaderScanner.limits,
        _ body: (inout HeaderReader) throws(WireFault) -> Element
    ) throws(WireFault) -> [Element] {
        var result: [Element] = []
        for element in try elements(name, entries: entries, limits: limits) {
            guard element.kind == .object else { throw fault(name, "must contain objects") }
            let members: [HeaderMember] = HeaderScanner.parts(of: element.value, in: bytes, limits: limits)
            var inner = HeaderReader(bytes: bytes, members: members)
            inner.sequence = sequence
            result.append(try body(&inner))
        }
        return result
    }

    /// The number of elements in the array field `name`; 0 if it is absent or not an array.
    mutating func length(of name: StaticString) -> Int { (try? elements(name, entries: .max).count) ?? 0 }

    private mutating func elements(_ name: StaticString, entries: Int, limits: JSONLimits = HeaderScanner.limits)
        throws(WireFault) -> [HeaderMember]
    {
        guard let member = find(name) else { return [] }
        guard member.kind == .array else { throw fault(name, "must be an array") }
        let elements = HeaderScanner.parts(of: member.value, in: bytes, limits: limits)
        guard elements.count <= entries else { throw fault(name, "must have at most \(entries) entries") }
        return elements
    }
}
