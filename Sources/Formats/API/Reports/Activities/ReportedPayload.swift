package import LiveActivity

/// An event's payload in a report. A node writes the producer's bytes as they are, without parsing them.
package enum ReportedPayload: ReportValue, Equatable {
    case stored([UInt8])
    case parsed(JSONValue)

    package init?(reported json: JSONValue) { self = .parsed(json) }

    package var value: JSONValue {
        switch self {
        case .stored(let bytes): (try? JSONValue(parsing: bytes.span)) ?? .null
        case .parsed(let value): value
        }
    }

    package func write(to json: inout JSONWriter) {
        switch self {
        case .stored(let bytes): json.raw(bytes)
        case .parsed(let value): json.value(value)
        }
    }
}
