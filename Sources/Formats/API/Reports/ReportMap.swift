/// A JSON object whose field names are data, such as counts by reason. It keeps their order.
package struct ReportMap<Value: ReportValue>: TypedReport {
    package var entries: [(name: String, value: Value)] = []

    package init() {}

    package init(_ entries: [(name: String, value: Value)]) { self.entries = entries }

    package subscript(_ name: String) -> Value? { entries.first { $0.name == name }?.value }

    package mutating func code(_ fields: inout ReportCoder) { fields.inline(&self) }
}
