internal import CarillonConfiguration
internal import CarillonOverview
internal import CarillonTerminal
internal import Codes
internal import LiveActivity
internal import Loops
internal import Messaging
internal import Wire

/// `carillon keys rotate`: replaces a key pair without locking its owner out.
enum KeysRotateCommand {
    static let command = Command(
        "keys rotate", "Rotate the key of a producer, admin or node without downtime.",
        details: """
            Creates a second key pair, NAME.next.key and NAME.next.key_secret, and lists the remaining steps. Nodes \
            accept both keys. Run it again to see the progress. --finish replaces the old pair with the new one, and \
            fails while the old key is in use. See Docs/Security.md for each role's steps.
            """,
        arguments: [CommandArgument("NAME", "Owner of the key; see carillon keys list.")],
        options: [
            .word("role", KeySettings.Role.allCases.map(\.rawValue), "The role, if the name has several."),
            .flag("http", "Explain how to rotate an HTTP token, without changing anything."),
            .flag("finish", "Revoke the old key."),
            .flag("take-back", "Cancel the rotation and revoke the new key."),
            .flag("force", "Revoke the key even if it is in use or a node is not responding."),
        ] + Program.directOptions,
        examples: [
            CommandExample("carillon keys rotate scores", "Starts a rotation, or lists its remaining steps."),
            CommandExample("carillon keys rotate scores --finish", "Revokes the old key if it is unused."),
        ])

    /// How long nodes may take to read a new file.
    private static let patienceMilliseconds: Int64 = 3000

    static func run(_ program: Program, _ invocation: Invocation) throws(Fault) -> ExitStatus {
        guard !invocation.flag("http") else {
            let steps: String = """
                to rotate a token, create a second one: carillon keys new --role ROLE --http NAME. When all clients \
                use it, run on every node: mv NAME.next.token NAME.token
                """
            throw Fault(.badOptionValue, steps, at: "--http")
        }
        let ends = invocation.flag("finish")
        let takesBack = invocation.flag("take-back")
        guard !ends || !takesBack else {
            throw Fault(.badOptionValue, "use either --finish or --take-back", at: "--finish")
        }
        let settings = try program.settings()
        let (role, files) = try owner(settings, invocation)
        let isNew = ends || takesBack ? false : try files.beginChange()
        let keys = try files.publicKeys()
        guard let former = keys.first, keys.count == 2 else {
            // The command was repeated, or crashed earlier between two files. Both operations are idempotent.
            if ends { try files.finishChange() } else { try files.takeBackChange() }
            program.console.report(
                "\(files.publicPath): this is the only key; no rotation is in progress",
                json: ["name": .string(invocation.argument("NAME") ?? ""), "state": "unchanged"])
            return .success
        }
        var change = KeyChange(
            name: invocation.argument("NAME") ?? "", role: role.rawValue, former: former.description,
            next: keys[1].description, publicFile: files.nextPublicPath, secretFile: files.nextSecretPath)
        // Use a short timeout, so that a silent node does not use up the time the others have to read the new file.
        let connections = try NodeConnections(
            configured: program, invocation, patience: isNew ? 1000 : .max, asksAll: true)
        poll(&change, connections, until: isNew ? \.isKnownEverywhere : ends ? \.isDone : nil)
        if ends { return try finish(change, files, program, isForced: invocation.flag("force")) }
        if takesBack { return try takeBack(change, files, program, isForced: invocation.flag("force")) }
        if isNew { program.console.say("Created \(files.nextPublicPath) and its secret. Both keys are valid.") }
        let left = change.leftToDo
        show(change, "changing", left, program)
        for step in left { program.console.say(Printable.text("Left to do: \(step).")) }
        if left.isEmpty {
            program.console.say("\(change.conclusion) Next: carillon keys rotate \(change.name) --finish")
        }
        return .success
    }

    /// Finds the role and key files of the name; `--role` is needed only if the name has several roles.
    private static func owner(
        _ settings: Settings, _ invocation: Invocation
    ) throws(Fault) -> (KeySettings.Role, CertificateFiles) {
        let name = invocation.argument("NAME") ?? ""
        guard Certificate.isName(name) else { throw Fault(.badCertificateName, "'\(Printable.text(name))'") }
        let wanted = invocation.text("role")
        let found = KeySettings.Role.allCases.filter { role in
            (wanted == nil || wanted == role.rawValue) && CertificateFiles(settings, role, name).exists
        }
        guard let role = found.first else {
            throw Fault(.certificateMissing, "\(name) has no key; for a token, see --http", at: settings.keys.directory)
        }
        guard found.count == 1 else {
            let roles = found.map(\.rawValue).joined(separator: ", ")
            throw Fault(.badOptionValue, "\(name) has several roles; choose one of \(roles)", at: "--role")
        }
        guard role != .node || settings.keys.sharedNodeKey.isEmpty else {
            let text = "keys.shared_node_key is rotated by hand; see Docs/Security.md"
            throw Fault(.certificateNotWritten, text, at: settings.keys.directory)
        }
        try CertificateFiles(settings, role, name).requireRotatable()
        return (role, CertificateFiles(settings, role, name))
    }

    /// Polls all nodes until `isSeen` holds or time runs out. Nodes need a moment to read a new key file, and to notice
    /// that connections with the former key have closed, such as those of the previous command.
    private static func poll(
        _ change: inout KeyChange, _ connections: NodeConnections, until isSeen: KeyPath<KeyChange, Bool>?
    ) {
        defer { connections.close() }
        let deadline = Clock.bootMilliseconds() + (isSeen == nil ? 0 : patienceMilliseconds)
        while true {
            change.read(connections.ask(.keys(of: change.name)))
            if isSeen.map({ change[keyPath: $0] }) ?? true || Clock.bootMilliseconds() >= deadline { return }
            Waiting.pause(milliseconds: 200)
        }
    }

    private static func finish(
        _ change: KeyChange, _ files: CertificateFiles, _ program: Program, isForced: Bool
    ) throws(Fault) -> ExitStatus {
        let left = change.leftToDo
        if let first = left.first, !isForced { throw Fault(.keyInUse, first, at: files.publicPath) }
        try files.finishChange()
        showEnd(change, "finished", program)
        program.console.say(
            "The new key is now \(files.publicPath); the old key is revoked within two seconds. "
                + "Copy that file to every other copy of this directory, then remove \(files.nextPublicPath).")
        return .success
    }

    private static func takeBack(
        _ change: KeyChange, _ files: CertificateFiles, _ program: Program, isForced: Bool
    ) throws(Fault) -> ExitStatus {
        // Move the new secret aside first, so that its owner uses the former key at its next start.
        try files.putSecretAside()
        if let first = change.leftToTakeBack.first, !isForced {
            throw Fault(.keyInUse, first, at: files.nextPublicPath)
        }
        try files.takeBackChange()
        showEnd(change, "taken-back", program)
        program.console.say("The new key is revoked; \(files.publicPath) is unchanged.")
        return .success
    }

    /// People get no table here, because it would show the nodes as they were before the key was withdrawn.
    private static func showEnd(_ change: KeyChange, _ state: String, _ program: Program) {
        if program.console.format == .json { show(change, state, [], program) }
    }

    private static func show(_ change: KeyChange, _ state: String, _ left: [String], _ program: Program) {
        var table = Table([
            .text("NODE"), .text("ACCEPTS"), .number("OLD KEY USED BY"), .number("NEW KEY USED BY"),
        ])
        for sight in change.sights {
            guard let known = sight.known else {
                table.append([.init(sight.node), .init("no response", .red)])
                continue
            }
            table.append([
                .init(sight.node), .init(known.letsIn ? "both" : "old", known.letsIn ? .green : .yellow),
                .init(change.users(of: change.former, at: sight)), .init(change.users(of: change.next, at: sight)),
            ])
        }
        program.console.show(table, json: change.json(state: state, left: left))
    }
}
