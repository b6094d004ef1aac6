package import LiveActivity

/// What a field of a `TypedReport` can hold. An enum with text as its raw value only has to declare the conformance.
package protocol ReportValue: Sendable {
    /// Nil if `json` has another type.
    init?(reported json: JSONValue)
    func write(to json: inout JSONWriter)
}

extension ReportValue where Self: RawRepresentable<String> {
    package init?(reported json: JSONValue) {
        guard let word = json.string else { return nil }
        self.init(rawValue: word)
    }

    package func write(to json: inout JSONWriter) { json.string(rawValue) }
}

extension String: ReportValue {
    package init?(reported json: JSONValue) {
        guard let value = json.string else { return nil }
        self = value
    }

    package func write(to json: inout JSONWriter) { json.string(self) }
}

extension Bool: ReportValue {
    package init?(reported json: JSONValue) {
        guard let value = json.bool else { return nil }
        self = value
    }

    package func write(to json: inout JSONWriter) { json.bool(self) }
}

extension Int64: ReportValue {
    package init?(reported json: JSONValue) {
        guard let value = json.integer else { return nil }
        self = value
    }

    package func write(to json: inout JSONWriter) { json.integer(self) }
}

extension Int: ReportValue {
    package init?(reported json: JSONValue) {
        guard let value = json.integer else { return nil }
        self = Int(clamping: value)
    }

    package func write(to json: inout JSONWriter) { json.integer(Int64(self)) }
}

extension Double: ReportValue {
    package init?(reported json: JSONValue) {
        guard let value = json.double else { return nil }
        self = value
    }

    package func write(to json: inout JSONWriter) { json.decimal(self) }
}

/// For JSON whose shape belongs to the user, such as a content state.
extension JSONValue: ReportValue {
    package init?(reported json: JSONValue) { self = json }

    package func write(to json: inout JSONWriter) { json.value(self) }
}

/// Reading skips the elements that have another type.
extension Array: ReportValue where Element: ReportValue {
    package init?(reported json: JSONValue) {
        guard let elements = json.array else { return nil }
        self = elements.compactMap { Element(reported: $0) }
    }

    package func write(to json: inout JSONWriter) {
        json.beginArray()
        for element in self { element.write(to: &json) }
        json.endArray()
    }
}
