/// What the response to an `apps` query says about the caller itself.
package struct CallerReport: TypedReport {
    /// Whether it is a reader or an admin. Nodes before 0.10 do not say.
    package var mayReadReports: Bool = false

    package init() {}

    package mutating func code(_ fields: inout ReportCoder) { fields.field("may_read_reports", &mayReadReports) }
}
