extension Grammar {
    /// Docs/Reference/CommandLine.md: every command with its examples and options.
    package func reference() -> String { reference(connectionOptions: []) }

    /// Prints `connectionOptions` and `appOption` once, instead of under each command that has them.
    package func reference(connectionOptions: [CommandOption], appOption: CommandOption? = nil) -> String {
        var page = """
            # Command line

            Generated from the command table; do not edit. Precedence, highest first: option, environment variable,
            configuration file, default. `--key value` and `--key=value` are equivalent; `--` ends the
            options. Data goes to standard output, everything else to standard error.

            With `-o json`, data is one JSON value, and each error or warning is a JSON object on a line of standard
            error. `CARILLON_OUTPUT` does not affect `metrics`, `config explain`, `config default`, `completion` and
            `demo`. `--app` is optional if you may use only one app. `--dry-run` previews a change, even with `--yes`.

            ## Global options

            \(optionTable(globals))
            """
        if !connectionOptions.isEmpty { page += "\n## Connection options\n\n" + optionTable(connectionOptions) }
        if let appOption { page += "\n## Choosing an app\n\n" + optionTable([appOption]) }
        for command in commands { page += "\n" + section(command, shared: connectionOptions, appOption: appOption) }
        return page
    }

    private func section(_ command: Command, shared: [CommandOption], appOption: CommandOption?) -> String {
        var text = "## \(program) \(command.name)\n\n\(command.summary)\n\n```\n"
        text += command.examples.map { "\($0.line)    # \($0.does)\n" }.joined() + "```\n\n"
        text += "`\(usage(command))`\n"
        if !command.details.isEmpty { text += "\n\(command.details)\n" }
        if !command.arguments.isEmpty {
            text += "\n| argument | meaning |\n|---|---|\n"
            text += command.arguments.map { "| `\($0.name)` | \($0.help) |\n" }.joined()
        }
        let connects: Bool = !shared.isEmpty && Set(shared.map(\.name)).isSubset(of: command.options.map(\.name))
        let own: [CommandOption] = command.options.filter { $0 != appOption && !(connects && shared.contains($0)) }
        if !own.isEmpty { text += "\n" + optionTable(own) }
        var common: [String] = command.options.contains { $0 == appOption } ? ["[`--app`](#choosing-an-app)"] : []
        if connects { common.append("the [connection options](#connection-options)") }
        if !common.isEmpty { text += "\nTakes \(common.joined(separator: " and ")).\n" }
        return text
    }

    /// Leaves out the columns in which no option has anything.
    private func optionTable(_ options: [CommandOption]) -> String {
        let header: [String] = ["option", "meaning", "default", "variable"]
        let rows: [[String]] = options.map { option in
            let letter = option.short.map { "-\($0), " } ?? ""
            let value = option.placeholder.isEmpty ? "" : " " + option.placeholder.replacing("|", with: "\\|")
            let fallback = option.isRequired ? "required" : option.fallback.map { "`\($0)`" } ?? ""
            let variable = option.variable.map { "`\($0)`" } ?? ""
            return ["`\(letter)--\(option.name)\(value)`", option.help, fallback, variable]
        }
        let columns: [Int] = header.indices.filter { column in rows.contains { !$0[column].isEmpty } }
        func line(_ cells: [String]) -> String { "| " + columns.map { cells[$0] }.joined(separator: " | ") + " |\n" }
        return line(header) + String(repeating: "|---", count: columns.count) + "|\n" + rows.map(line).joined()
    }
}
