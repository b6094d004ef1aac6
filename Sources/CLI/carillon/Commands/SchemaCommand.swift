internal import CarillonTerminal
internal import Codes
internal import LiveActivity

/// `carillon schema`: the schema file of an app's types, from its Swift source.
enum SchemaCommand {
    static let command = Command(
        "schema", "Generate a schema from Swift source.",
        details: """
            Prints a schema of the ActivityAttributes types in the files, for `carillon lint --schema` and the \
            `schema_file` setting. Also pass the files that declare the types they use. A part whose decoding cannot \
            be derived is left unchecked, with a warning on standard error. Exits with status 65 if a file cannot be \
            parsed or no type is found.
            """,
        arguments: [CommandArgument("FILE", "Swift source, or - for standard input.", repeated: true, path: true)],
        options: [.flag("strict", "Exit with status 65 if there are warnings. The schema is still printed.")],
        examples: [
            CommandExample("carillon schema MatchAttributes.swift > schema.json", "Writes a schema file."),
            CommandExample(
                "carillon schema MatchAttributes.swift Phase.swift", "Reads types that are declared in another file."),
        ])

    static func run(_ program: Program, _ invocation: Invocation) throws(Fault) -> ExitStatus {
        var files: [SwiftSource.File] = []
        for path in invocation.arguments("FILE") {
            let bytes = try CommandFiles.read(path, bytesMax: SwiftSource.bytesMax).get()
            files.append(SwiftSource.File(name: path == "-" ? "standard input" : path, bytes: bytes))
        }
        let reading = SwiftSource.read(files)
        if let last = reading.faults.last {
            for fault in reading.faults.dropLast() { program.console.fail(fault) }
            throw last
        }
        program.console.write(SchemaSet(reading.schemas).document.pretty + "\n")
        for warning in reading.warnings { program.console.warn(warning) }
        return invocation.flag("strict") && !reading.warnings.isEmpty ? .data : .success
    }
}
