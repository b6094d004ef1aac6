import CarillonAPI
import LiveActivity
import Testing

/// A report as JSON text, in which no field has its default value.
struct ReportSample: Sendable, CustomTestStringConvertible {
    private let type: any TypedReport.Type
    let text: String

    /// `fields` has no braces, so that samples can include each other. Whitespace in it is dropped.
    init(_ type: any TypedReport.Type, _ fields: String) {
        self.type = type
        text = "{\(fields.filter { !$0.isWhitespace })}"
    }

    var testDescription: String { String(reflecting: type) }

    func read() throws -> any TypedReport {
        let bytes: [UInt8] = Array(text.utf8)
        return type.init(json: try JSONValue(parsing: bytes.span))
    }

    /// The stored properties that reading leaves at their defaults, except for metrics that are only written.
    func unreadProperties() throws -> [String] {
        let (full, empty): (Mirror, Mirror) = (Mirror(reflecting: try read()), Mirror(reflecting: type.init()))
        return zip(full.children, empty.children).compactMap { property, initial in
            let isDefault: Bool = String(describing: property.value) == String(describing: initial.value)
            return isDefault && !(property.value is MetricValues<UnreadMetric>) ? property.label : nil
        }
    }
}
