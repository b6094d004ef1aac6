/// How a command prints data: `-o`.
package enum OutputFormat: String, Sendable, CaseIterable {
    /// Columns for people.
    case table
    /// One stable JSON value.
    case json
    /// All columns.
    case wide

    /// The option `-o, --output` that every command with data has.
    package static let option = CommandOption.word(
        "output", allCases.map(\.rawValue), "Output format."
    ).short("o").variable("CARILLON_OUTPUT").fallback("table")
}
