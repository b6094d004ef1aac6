internal import Codes
internal import LiveActivity

/// A query parameter, or a field of a JSON body or batch line, that a route accepts. The names and meanings are those
/// of the producer protocol, whose decoder checks the values.
struct RouteMember: Sendable, Hashable {
    /// The type of the value.
    enum Kind: Sendable, Hashable {
        /// A string of at most this many bytes.
        case text(Int)
        case integer(ClosedRange<Int64>)
        case flag
        case word([String])
        /// A JSON array in a body, or a repeated query parameter that `AudienceQuery` reads.
        indirect case array(Kind)
        case object([RouteMember])
    }

    /// The spellings of a flag in a query. PHP writes digits.
    private static let flags: [String: Bool] = ["true": true, "false": false, "1": true, "0": false]

    let name: String
    let kind: Kind
    let meaning: String
    var isRequired = false

    var required: RouteMember { RouteMember(name: name, kind: kind, meaning: meaning, isRequired: true) }

    static func text(_ name: String, _ bytesMax: Int, _ meaning: String, required: Bool = false) -> RouteMember {
        RouteMember(name: name, kind: .text(bytesMax), meaning: meaning, isRequired: required)
    }

    static func integer(_ name: String, _ range: ClosedRange<Int64>, _ meaning: String) -> RouteMember {
        RouteMember(name: name, kind: .integer(range), meaning: meaning)
    }

    /// A time in milliseconds since 1970.
    static func time(_ name: String, _ meaning: String) -> RouteMember { .integer(name, 0...Int64.max, meaning) }

    static func flag(_ name: String, _ meaning: String) -> RouteMember {
        RouteMember(name: name, kind: .flag, meaning: meaning)
    }

    static func word(_ name: String, _ words: [String], _ meaning: String) -> RouteMember {
        RouteMember(name: name, kind: .word(words), meaning: meaning)
    }

    /// Writes a query value as a field of the protocol header. Returns a refusal if it has the wrong type.
    func write(_ value: String, into json: inout JSONWriter) -> HTTPResponse? {
        switch kind {
        case .array, .object: return HTTPResponse(refusing: .badField, "`\(name)` belongs in the body", field: name)
        case .text: json.member(name, value)
        case .integer:
            guard let number = Int64.wholeNumber(value) else {
                let advice: String = value.contains(".") ? "; round it, and send it without a decimal point" : ""
                return HTTPResponse(refusing: .badField, "`\(name)` must be an integer" + advice, field: name)
            }
            json.member(name, number)
        case .flag:
            guard let flag = Self.flags[value] else {
                return HTTPResponse(refusing: .badField, "`\(name)` must be true or false", field: name)
            }
            json.member(name, flag)
        case .word(let words):
            guard words.contains(value) else {
                let all = words.joined(separator: ", ")
                return HTTPResponse(refusing: .badField, "`\(name)` must be one of \(all)", field: name)
            }
            json.member(name, value)
        }
        return nil
    }
}

extension HTTPResponse {
    /// Refuses an unknown field or parameter, because a misspelled name would otherwise be silently ignored.
    init(unknownMember name: String, among members: [RouteMember], kind: String) {
        let guess = Suggestion.phrase(for: name, among: members.map(\.name))
        let name = String(name.prefix(64))
        self.init(refusing: .badField, "Unknown \(kind) '\(name)'\(guess)", field: name)
    }
}
