public import Codes

/// A lint rule as the reference documents it: its code, its severity, the input that it needs and an example that
/// breaks it.
public struct LintRule: Sendable {
    /// What a rule needs besides the payload.
    public enum Need: Sendable, Hashable {
        /// Nothing.
        case nothing
        /// The app's types.
        case schema
        /// What was sent before.
        case history(SentHistory)
        /// The request's headers.
        case headers
    }

    /// The code; its meaning and action are the rule's.
    public let code: Code
    /// The usual severity. Some rules report a lower one in special cases, which their detail explains.
    public let severity: Finding.Severity
    /// What it needs.
    public let need: Need
    /// The kind of request of the example.
    public let kind: RequestKind
    /// A payload that breaks the rule, or headers, one `name: value` in each line.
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
          "contentState": {"homeScore": "Int", "kickOff": "Date?", "phase": {"enum": ["live", "done"]}}}}}
        """
}
