/// One page of a node's channels and activities. `Entry` is `KeyReport`, or `JSONValue` to keep unknown fields.
package struct KeyListReport<Entry: ReportValue>: ListReport {
    package var node: String = ""
    package var list: String?
    package var keys: [Entry] = []
    /// The `after` of the next page; nil on the last.
    package var next: Int64?
    package var total: Int64?

    package init() {}

    package var isWhole: Bool { next == nil }

    package mutating func code(_ fields: inout ReportCoder) {
        fields.field("node", &node)
        fields.field("list", &list)
        fields.field("names", &keys)
        fields.field("next", &next)
        fields.field("known", &total)
    }
}
