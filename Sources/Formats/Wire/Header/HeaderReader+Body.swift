internal import Codes
internal import LiveActivity

/// Reads a JSON body that holds the caller's own objects, such as a state.
extension HeaderReader {
    static let labelBytesMax: Int = TimelineEntry.alertIDBytesMax

    init(body: [UInt8], limits: JSONLimits) throws(WireFault) {
        self.init(bytes: body, members: try HeaderScanner.members(ofBody: body, limits: limits))
    }

    /// Refuses a field that is not `known`, and suggests the nearest one that is.
    func refuseMembers(outside known: [String]) throws(WireFault) {
        for member in members {
            let name: String = JSONText.string(bytes.span, member.name)
            guard !known.contains(name) else { continue }
            let guess: String = Suggestion.phrase(for: name, among: known)
            throw WireFault(.badField, "unknown field" + guess, field: String(name.prefix(64)))
        }
    }

    /// Whether the field is missing, null, false or an empty string.
    mutating func isUnset(_ name: StaticString) -> Bool {
        guard let member = find(name) else { return true }
        return member.kind == .bool ? bytes[member.value].elementsEqual("false".utf8) : member.value.isEmpty
    }

    /// Reads an object as it was written, if it is there.
    mutating func object(_ name: StaticString) throws(WireFault) -> [UInt8]? {
        guard let member = find(name) else { return nil }
        // PHP writes an empty object as an empty array.
        if member.kind == .array, JSONSpelling.isEmpty(bytes[member.value]) { return Array("{}".utf8) }
        guard member.kind == .object else { throw fault(name, "must be an object, not \(member.kind.words)") }
        return Array(bytes[member.value])
    }

    /// Reads a number as it was written, if it is there.
    mutating func number(_ name: StaticString) throws(WireFault) -> [UInt8]? {
        guard let member = find(name) else { return nil }
        guard member.kind.isNumber else { throw fault(name, "must be a number, not \(member.kind.words)") }
        return Array(bytes[member.value])
    }

    /// Reads one of the caller's own IDs, which may be a string or an integer; empty if it is not there.
    mutating func label(_ name: StaticString) throws(WireFault) -> String {
        if let member = find(name), member.kind == .integer, member.value.count <= Self.labelBytesMax {
            return String(decoding: bytes[member.value], as: UTF8.self)
        }
        return String(decoding: try self.name(name, limit: Self.labelBytesMax) ?? [], as: UTF8.self)
    }
}
