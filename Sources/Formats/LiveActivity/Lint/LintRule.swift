public import Codes

/// A lint rule as Docs/Reference/Lint.md describes it: its code, its severity, the input that it needs and an example
/// that breaks it.
public struct LintRule: Sendable {
    /// What a rule needs besides the payload.
    public enum Need: Sendable, Hashable {
        /// The rule needs only the payload.
        case nothing
        /// The rule needs the schema of the app's Swift types.
        case schema
        /// The rule needs facts about earlier pushes. The value is the history with which the example breaks the rule.
        case history(SentHistory)
        /// The rule checks the headers of the APNs request.
        case headers
    }

    /// The code that the rule reports. Its `meaning` and `action` are the rule's description.
    public let code: Code
    /// The usual severity of the rule's findings. A finding can be less severe in special cases, which its `detail`
    /// explains.
    public let severity: Finding.Severity
    /// What the rule needs besides the payload.
    public let need: Need
    /// The kind of APNs request as which `example` is linted.
    public let kind: RequestKind
    /// An input that breaks the rule: a payload or, for a header rule, lines of the form `name: value`.
    public let example: String

    @inline(never)
    init(
        _ code: Code, _ severity: Finding.Severity, _ example: String, kind: RequestKind = .device,
        need: Need = .nothing
    ) {
        self.code = code
        self.severity = severity
        self.example = example
        self.kind = kind
        self.need = need
    }

    /// The time at which the examples are linted, in seconds since 1970.
    public static let exampleNow: Int64 = 1_790_000_000

    /// The types that the examples are compared with, as a schema file.
    public static let exampleSchema = """
        {"types": {"MatchAttributes": {
          "attributes": {"matchID": "String"},
          "contentState": {
            "homeScore": "Int", "kickOff": "Date?", "endsAtMs": "Double?", "phase": {"enum": ["live", "done"]}}}}}
        """
}
