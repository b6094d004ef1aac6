package import CarillonAPI
package import Codes
package import LiveActivity

/// One node's response to a query that was sent to all nodes.
package struct NodeResponse: Sendable {
    /// The node's name in the configuration.
    package let name: String
    /// The node's document, or why there is none.
    package let result: Result<JSONValue, Fault>
    /// The document read as a status; nil when the node did not respond.
    package let status: StatusReport?
    /// The status document that a peer fetched from the node `name`, if that node did not respond directly.
    package var relayed: JSONValue?

    /// Creates a response from a node's name and result.
    package init(name: String, result: Result<JSONValue, Fault>) {
        self.name = name
        self.result = result
        status = (try? result.get()).map { StatusReport(json: $0) }
    }

    /// The node's document; nil when it did not respond.
    package var document: JSONValue? { try? result.get() }

    /// Parses a node's document.
    package static func read(_ bytes: [UInt8]) -> Result<JSONValue, Fault> {
        guard let document = try? JSONValue(parsing: bytes.span, limits: .nodeReport) else {
            return .failure(Fault(.malformed, "the node's response is not valid JSON"))
        }
        return .success(document.bounded)
    }
}

extension JSONValue {
    /// This value with its numbers clamped, so that another node's metrics cannot overflow and crash this process.
    /// Times in milliseconds since 1970 still fit. A revision is never computed with, and may be any number.
    fileprivate var bounded: JSONValue {
        switch self {
        case .integer(let number): .integer(min(max(number, -1 << 43), 1 << 43))
        case .decimal(let number): .decimal(number.isFinite ? min(max(number, -1e12), 1e12) : 0)
        case .array(let elements): .array(elements.map(\.bounded))
        case .object(let members):
            .object(members.map { Member($0.name, $0.name == "revision" ? $0.value : $0.value.bounded) })
        case .null, .bool, .string: self
        }
    }
}
