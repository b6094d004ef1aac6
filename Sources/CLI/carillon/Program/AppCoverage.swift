import CarillonConfiguration
import CarillonTerminal
import Codes
import LiveActivity

/// Keeps `CARILLON_APP`, which every container sets, from silently hiding the other apps.
struct AppCoverage {
    static let option: CommandOption = .flag("all-apps", "Cover every app, whatever CARILLON_APP says.")
    /// These cover all apps when they are given none.
    private static let filters: Set<String> = ["log", "doctor"]
    /// These may match nothing in one app, and still succeed. They have no `--all-apps`.
    private static let changes: Set<String> = [
        "activity end", "activity reset", "channel end", "channel reconcile", "channel reset", "device remove",
        "user erase",
    ]

    private static let choiceAdvice: String = "Choose one with --app."

    let program: Program
    let invocation: Invocation

    func run(_ body: CommandTable.Body) throws(Fault) -> ExitStatus {
        let reads: Bool = invocation.declares("all-apps")
        if reads, invocation.flag("all-apps") { return try runForAll(body) }
        let mayHideMatches: Bool = reads || Self.changes.contains(invocation.command)
        if mayHideMatches, isNarrowedByVariable {
            nameOthers(remedy: reads ? "Add --all-apps, or choose one with --app." : Self.choiceAdvice)
        }
        do throws(Fault) {
            return try body(program, invocation)
        } catch {
            let mayBeInOtherApp: Bool =
                [.unknownKey, .unknownChannel].contains(error.code) && invocation.declares("app")
            if mayBeInOtherApp, !mayHideMatches, isNarrowedByVariable { nameOthers(remedy: Self.choiceAdvice) }
            throw error
        }
    }

    private var isNarrowedByVariable: Bool {
        invocation.origin("app") == .environment && !(invocation.command == "log" && invocation.flag("counts"))
    }

    private func nameOthers(remedy: String) {
        let app: String = invocation.text("app") ?? ""
        let others: [String] = knownApps.filter { $0 != app }
        guard !others.isEmpty else { return }
        let text: String = "CARILLON_APP limits this to \(app), and leaves out \(others.joined(separator: ", "))."
        program.console.say(Printable.text("\(text) \(remedy)"))
    }

    /// Empty if they cannot be read. The command then reports the failure itself.
    private var knownApps: [String] {
        if invocation.command == "doctor", DoctorAway.exitStatus(program, invocation) != nil { return [] }
        let isRemote: Bool = invocation.command != "doctor" && (try? RemoteCluster(program, invocation)) != nil
        guard isRemote else { return (try? program.load().get().settings.apps.map(\.name)) ?? [] }
        // An admin of some apps may still read the log of all.
        let isLog: Bool = invocation.command == "log"
        return (isLog ? try? program.appNamesOfCluster(invocation) : try? program.appNames(invocation)) ?? []
    }

    /// Prints each app's usual output: under a heading, or in JSON as a field of `apps`.
    private func runForAll(_ body: CommandTable.Body) throws(Fault) -> ExitStatus {
        try invocation.refuse(
            ["app", "cursor"].filter(invocation.declares), because: "cannot be combined with --all-apps")
        if Self.filters.contains(invocation.command) { return try body(program, invocation.setting("app", to: nil)) }
        let apps: [String] = try program.appNames(invocation)
        let isJSON: Bool = program.console.format == .json
        var status: ExitStatus = .success
        if isJSON { program.console.write(#"{"apps": {"# + "\n") }
        for (index, app) in apps.enumerated() {
            if index > 0 { program.console.write(isJSON ? "," : "\n") }
            program.console.write(isJSON ? "\(JSONValue.string(app).line): " : "App \(Printable.text(app))\n")
            do throws(Fault) {
                let own: ExitStatus = try body(program, invocation.setting("app", to: app))
                if own != .success { status = own }
            } catch {
                if isJSON { program.console.write("null\n") }
                status = program.console.fail(error)
            }
        }
        if isJSON { program.console.write("}}\n") }
        return status
    }
}
