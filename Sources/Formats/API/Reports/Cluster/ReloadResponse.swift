package import Codes

/// One node's response to `carillon reload`.
package struct ReloadResponse: TypedReport {
    package var node: String = ""
    /// Whether the configuration was applied or, in a trial, would be.
    package var isTaken: Bool = false
    package var isTrial: Bool = false
    package var changed: [String] = []
    package var needsRestart: [String] = []
    package var errors: [ReportedFault] = []
    package var warnings: [ReportedFault] = []

    package init() {}

    package mutating func code(_ fields: inout ReportCoder) {
        fields.field("node", &node)
        fields.field("taken", &isTaken)
        fields.field("trial", &isTrial)
        fields.field("changed", &changed)
        fields.field("needs_restart", &needsRestart)
        fields.field("errors", &errors)
        fields.field("warnings", &warnings)
    }
}

/// A mistake in a node's configuration.
package struct ReportedFault: TypedReport {
    private var codeID: String = ""
    private var slug: String = ""
    private var place: String = ""
    private var text: String = ""
    private var action: String = ""

    package init() {}

    package init(_ fault: Fault) {
        codeID = fault.code.id
        slug = fault.code.slug
        place = fault.place
        action = fault.code.action
        text = fault.detail.isEmpty ? fault.code.meaning : fault.detail
    }

    package var fault: Fault { Fault(Code.named(codeID) ?? .fileRefused, text, at: place) }

    package mutating func code(_ fields: inout ReportCoder) {
        fields.field("code", &codeID)
        fields.field("slug", &slug)
        fields.field("place", &place)
        fields.field("text", &text)
        fields.field("action", &action)
    }
}
