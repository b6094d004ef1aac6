internal import CarillonTerminal
internal import Codes
internal import LiveActivity

/// `--yes` and `--dry-run`, which every command that deletes data has.
enum Confirmation {
    static let dryRun: CommandOption = .flag("dry-run", "Show what would happen, without changing anything.")
    static let options: [CommandOption] = [.flag("yes", "Confirm. Without it, nothing changes."), dryRun]
    /// For the commands that scripts have always run without `--yes`.
    static let optional: [CommandOption] = [.flag("yes", "Optional: this command needs no confirmation."), dryRun]

    /// Unless the change is confirmed, says what it would be and returns the exit status. `change` follows "Would".
    /// `fields` are added to its JSON.
    static func withhold(
        _ change: String, adding fields: [JSONValue.Member] = [], _ program: Program, _ invocation: Invocation
    ) -> ExitStatus? {
        let isDryRun: Bool = invocation.flag("dry-run")
        guard isDryRun || !invocation.flag("yes") else { return nil }
        program.console.report(
            "Would \(change). " + (isDryRun ? "Dry run: nothing was changed." : "Add --yes to confirm."),
            json: .object([.init("dry_run", true), .init("would", .string(change))] + fields))
        return isDryRun ? .success : .usage
    }
}
