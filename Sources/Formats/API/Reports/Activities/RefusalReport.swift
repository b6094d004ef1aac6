/// A `PhoneRefusal` in a `SearchReport`.
package struct RefusalReport: TypedReport {
    package var app: String = ""
    package var user: String = ""
    package var errorCode: String = ""
    package var deviceID: String = ""
    /// The activity whose update token was refused; empty for any other request.
    package var activity: String = ""
    package var detail: String = ""
    package var isTemporary: Bool = false
    package var time: Int64 = 0

    package init() {}

    package mutating func code(_ fields: inout ReportCoder) {
        fields.field("app", &app)
        fields.field("user", &user)
        fields.field("code", &errorCode)
        fields.field("device", &deviceID)
        fields.field("activity", &activity)
        fields.field("detail", &detail)
        fields.field("is_temporary", &isTemporary)
        fields.field("at_ms", &time)
    }
}
