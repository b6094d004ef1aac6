extension Code {
    /// The text of Docs/Reference/Errors.md, generated from the tables so that the two cannot disagree.
    public static var reference: String {
        var text = """
            # Codes

            Every error and health condition has a stable code. `carillon errors` prints these tables, and
            `carillon errors CRL-P104` prints one entry. The last column is the exit status of a command that fails
            with the code (see sysexits).

            """
        for area in areas where !area.codes.isEmpty {
            text += "\n## \(area.letter): \(area.title)\n\n"
            text += "| Code | Slug | Meaning | Action | Retryable | Exit |\n|---|---|---|---|---|---|\n"
            for code in area.codes {
                text += "| `\(code.id)` | `\(code.slug)` | \(code.meaning) | \(code.action) "
                text += "| \(code.retryable ? "yes" : "no") | \(code.exit.rawValue) |\n"
            }
        }
        return text
    }
}
