internal import CarillonConfiguration
internal import CarillonNode
internal import CarillonTerminal
internal import Codes
internal import LiveActivity

/// `carillon config …`: what is wrong with the configuration, and what its keys mean.
enum ConfigCommands {
    static let check = Command(
        "config check", "Validate the configuration.",
        details: """
            Prints each error as file:line:column with a suggestion, and exits with status 78 if there are any. To \
            check APNs keys (.p8) too, use carillon node --check or carillon reload --dry-run.
            """,
        examples: [CommandExample("carillon config check --config cluster.toml", "Checks a file.")])
    static let explain = Command(
        "config explain", "Describe a setting.",
        arguments: [CommandArgument("KEY", "Section and key, for example delivery.key_interval_ms.")],
        examples: [CommandExample("carillon config explain delivery.key_interval_ms", "Describes one setting.")])
    static let initial = Command(
        "config default", "Print a working configuration with every setting described.",
        options: [.integer("nodes", 1...Settings.defaultNodesMax, "Number of nodes.").fallback("3")],
        examples: [CommandExample("carillon config default > cluster.toml", "Writes it to a file.")])

    static func check(_ program: Program, _ invocation: Invocation) throws(Fault) -> ExitStatus {
        let (faults, warnings): ([Fault], [Fault]) =
            switch program.load() {
            // The schema files are part of the configuration, although only a node reads them.
            case .success(let loaded): (AppSchemas.faults(loaded.settings), loaded.warnings)
            case .failure(let problems): (problems.faults, problems.warnings)
            }
        if program.console.format == .json {
            let items = faults.map { $0.json(severity: "error") } + warnings.map { $0.json(severity: "warning") }
            program.console.write(JSONValue.array(items).pretty + "\n")
        } else {
            for warning in warnings { program.console.warn(warning) }
            for fault in faults { _ = program.console.fail(fault) }
            if faults.isEmpty { program.console.write("The configuration is valid.\n") }
        }
        return faults.isEmpty ? .success : .config
    }

    static func explain(_ program: Program, _ invocation: Invocation) throws(Fault) -> ExitStatus {
        let key: String = invocation.argument("KEY") ?? ""
        let settings: [JSONValue] = try Settings.describe(key).map { texts, fallback in
            let bytes: [UInt8] = Array(fallback.utf8)
            let value: JSONValue = (try? JSONValue(parsing: bytes.span)) ?? JSONValue.null
            return .object(texts.map { JSONValue.Member($0, .string($1)) } + [JSONValue.Member("default", value)])
        }
        let text: String = invocation.asksForJSON ? JSONValue.array(settings).pretty : try Settings.explain(key).get()
        program.console.write(text + "\n")
        return .success
    }

    static func initial(_ program: Program, _ invocation: Invocation) throws(Fault) -> ExitStatus {
        let text: String = Settings.defaultFile(nodes: invocation.integer("nodes") ?? 3)
        let json: JSONValue = ["toml": .string(text)]
        program.console.write(invocation.asksForJSON ? json.pretty + "\n" : text)
        return .success
    }
}
