internal import Codes
internal import LiveActivity

/// Copies the members of a JSON request body verbatim into a producer-protocol header.
enum ObjectBody {
    /// Copies the fields of the JSON object `body` into `json`, except those for which `takes` returns true. Returns
    /// nil on success, or an error response if the JSON is invalid, a field is not in `known`, or a required one is
    /// missing.
    static func copy(
        _ body: [UInt8], _ known: [RouteMember], bytesMax: Int = 65_536, into json: inout JSONWriter,
        takes: (_ name: String, _ value: [UInt8]) -> Bool = { _, _ in false }
    ) -> HTTPResponse? {
        var members: [JSONMember] = []
        do throws(JSONFault) {
            try JSONScanner.forEachMember(body.span, limits: JSONLimits(bytesMax: bytesMax)) { members.append($0) }
        } catch {
            if error.reason == .tooLarge {
                return HTTPResponse(
                    refusing: .malformed, "The object has \(body.count) bytes; the limit is \(bytesMax)")
            }
            return HTTPResponse(invalidJSON: error, in: body)
        }
        var missing: [String] = known.compactMap { $0.isRequired ? $0.name : nil }
        for member in members {
            let name = LiveActivity.JSONText.string(body.span, member.name)
            // The scanner's range for a string excludes the quotes.
            let isText = member.kind.isString
            let quote = isText ? 1 : 0
            let value = Array(body[member.value.lowerBound - quote..<member.value.upperBound + quote])
            if takes(name, value) { continue }
            guard known.contains(where: { $0.name == name }) else {
                return HTTPResponse(unknownMember: name, among: known, kind: "field")
            }
            missing.removeAll { $0 == name }
            json.name(name)
            json.raw(value)
        }
        return missing.first.map { HTTPResponse(refusing: .badField, "`\($0)` is required", field: $0) }
    }
}

extension HTTPResponse {
    /// Refuses JSON that cannot be parsed, and names the likely cause.
    init(invalidJSON fault: JSONFault, in bytes: [UInt8]) {
        let problem = fault.offset == 0 ? "Expected a JSON object" : "Invalid JSON"
        self.init(refusing: .malformed, "\(problem): \(fault.explanation(in: bytes.span))")
    }
}
