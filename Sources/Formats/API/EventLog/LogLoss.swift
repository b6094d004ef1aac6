/// A period whose entries a node could not write, and lost with a restart. Times are in milliseconds since 1970.
package struct LogLoss: TypedReport, Hashable {
    /// 0 if all earlier entries are lost too.
    package var since: Int64 = 0
    package var until: Int64 = 0

    package init() {}

    package mutating func code(_ fields: inout ReportCoder) {
        fields.clamped("since_ms", &since)
        fields.clamped("until_ms", &until)
    }
}
