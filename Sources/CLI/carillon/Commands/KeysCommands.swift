internal import CLinux
internal import CarillonConfiguration
internal import CarillonTerminal
internal import CarillonWeb
internal import Codes
internal import LiveActivity
internal import Loops
internal import Messaging

/// `carillon keys new` and `carillon keys list`: CURVE certificates as czmq and pyzmq read them.
enum KeysCommands {
    static let new = Command(
        "keys new", "Create a key pair or HTTP token for a producer, reader, admin or node.",
        details: """
            Writes the public certificate NAME.key and NAME.key_secret (mode 0600) to the role's directory under \
            keys.directory. Running nodes accept the key within two seconds. Set a producer's rights in \
            [producer.NAME], then run carillon reload. Readers can see status, metrics, traces, members and shards. \
            With --http, creates a bearer token with the same rights instead. It is printed once, and NAME.token \
            stores only its hash. To rotate a token, run the command again, which creates NAME.next.token. When all \
            clients use the new token, revoke the old one on every node: mv NAME.next.token NAME.token.
            """,
        arguments: [CommandArgument("NAME", "Name of the owner; logs and access rules use it.")],
        options: [
            .word("role", KeySettings.Role.allCases.map(\.rawValue), "Role of the key's owner.").required(),
            .flag("http", "Create an HTTP token instead of a ZeroMQ key pair."),
            .integer("days", 1...3650, "Days until the HTTP token expires.").fallback("365"),
            .path("dir", "DIR", "Write to this directory instead of keys.directory."),
        ],
        examples: [
            CommandExample("carillon keys new --role producer scores", "Creates keys for the producer scores."),
            CommandExample("carillon keys new --role producer --http scores", "Prints an HTTP token."),
            CommandExample("carillon keys new --role reader monitoring", "Creates read-only keys."),
            CommandExample("carillon keys new --role node n1", "Creates keys for node n1."),
        ])

    static let list = Command(
        "keys list", "List the authorized certificates and HTTP tokens.",
        examples: [CommandExample("carillon keys list -o json", "Prints the list as JSON.")])

    static func new(_ program: Program, _ invocation: Invocation) throws(Fault) -> ExitStatus {
        guard let role = invocation.text("role").flatMap(KeySettings.Role.init(rawValue:)),
            let name = invocation.argument("NAME"), let certificateRole = Certificate.Role(rawValue: role.rawValue)
        else { return .usage }
        let directory: String
        if let chosen = invocation.text("dir") {
            directory = chosen
        } else {
            let keys = try program.settings().keys
            directory = keys.directory(of: role)
            // Create every role's directory: a node expects those of producers and admins even when they are empty.
            for other in KeySettings.Role.allCases { try makeDirectory(keys.directory(of: other)) }
        }
        try makeDirectory(directory)
        if invocation.flag("http") { return try newToken(program, invocation, certificateRole, name, directory) }
        let certificate = try Certificate.generate(name: name, role: certificateRole)
        let paths = try certificate.write(directory: directory)
        let table = Table([.text("NAME"), .text("ROLE"), .text("PUBLIC FILE"), .text("SECRET FILE")])
        program.console.show(
            table.with([[.init(name), .init(role.rawValue), .init(paths.publicPath), .init(paths.secretPath)]]),
            json: [
                "name": .string(name), "role": .string(role.rawValue), "public_file": .string(paths.publicPath),
                "secret_file": .string(paths.secretPath),
            ])
        sayNext(program, certificateRole, name)
        return .success
    }

    /// Makes a token for HTTP. It is printed once, and only its hash is stored.
    private static func newToken(
        _ program: Program, _ invocation: Invocation, _ role: Certificate.Role, _ name: String, _ directory: String
    ) throws(Fault) -> ExitStatus {
        guard role != .node, Certificate.isName(name) else {
            throw Fault(.badCertificateName, role == .node ? "the node role cannot have an HTTP token" : "'\(name)'")
        }
        let days = Int64(invocation.integer("days") ?? 365)
        if Clock.isUnset() { program.console.warn(Fault(.clockUnset)) }
        let end = Clock.wallMilliseconds() + days * 86_400_000
        let token = try AccessToken.make(name: name, directory: directory, expiresAtMilliseconds: end)
        let table = Table([.text("NAME"), .text("ROLE"), .text("FILE"), .text("TOKEN")])
        program.console.show(
            table.with([[.init(name), .init(role.rawValue), .init(token.path), .init(token.text)]]),
            json: [
                "name": .string(name), "role": .string(role.rawValue), "file": .string(token.path),
                "token": .string(token.text), "expires_at_ms": .integer(end),
            ])
        if let former = token.formerPath {
            program.console.say(
                "Both tokens are valid. Copy the new file to every node. When all clients have switched, run on every "
                    + "node: mv \(ShellWord.argument(token.path)) \(ShellWord.argument(former))")
        }
        sayNext(program, role, name)
        return .success
    }

    private static func sayNext(_ program: Program, _ role: Certificate.Role, _ name: String) {
        guard role == .producer || role == .admin else { return }
        if case .success(let loaded) = program.load() {
            if role == .producer, loaded.settings.producers.contains(where: { $0.name == name }) { return }
            if role == .admin, loaded.settings.admins.contains(where: { $0.name == name }) { return }
        }
        program.console.say(
            "Next: set its rights in [\(role.rawValue).\(name)] of the configuration, then run carillon reload")
    }

    static func list(_ program: Program, _ invocation: Invocation) throws(Fault) -> ExitStatus {
        let settings = try program.settings()
        var rows: [[Table.Cell]] = []
        var items: [JSONValue] = []
        for role in KeySettings.Role.allCases {
            let directory = settings.keys.directory(of: role)
            guard KeyDirectory.exists(directory), let certificateRole = Certificate.Role(rawValue: role.rawValue) else {
                continue
            }
            let snapshot = try AllowList([certificateRole: directory]).snapshot
            for fault in snapshot.faults + AccessToken.faults(directory: directory) { program.console.warn(fault) }
            let all =
                snapshot.byName.values.map { ($0, false) } + snapshot.nextByName.values.map { ($0, true) }
            for (certificate, isNext) in all.sorted(by: { ($0.0.name, $0.1 ? 1 : 0) < ($1.0.name, $1.1 ? 1 : 0) }) {
                let key = certificate.publicKey.description
                rows.append([.init(certificate.name), .init(role.rawValue), .init(key), .init(isNext ? "next" : "")])
                items.append([
                    "name": .string(certificate.name), "role": .string(role.rawValue), "public_key": .string(key),
                    "next": .bool(isNext),
                ])
            }
        }
        for role in KeySettings.Role.allCases where role != .node {
            for token in AccessToken.list(directory: settings.keys.directory(of: role)) {
                let left = token.expiresAtMilliseconds - Clock.wallMilliseconds()
                let state = left < 0 ? "expired" : "expires in \(Humanized.duration(milliseconds: left))"
                rows.append([
                    .init(token.name), .init(role.rawValue), .init("HTTP token"),
                    .init((token.isNext ? "next, " : "") + state, left < 30 * 86_400_000 ? .yellow : nil),
                ])
                items.append([
                    "name": .string(token.name), "role": .string(role.rawValue),
                    "expires_at_ms": .integer(token.expiresAtMilliseconds), "next": .bool(token.isNext),
                ])
            }
        }
        program.console.show(
            Table([.text("NAME"), .text("ROLE"), .text("PUBLIC KEY"), .text("STATE")]).with(rows), json: .array(items))
        return .success
    }

    /// Creates a directory and its parents.
    static func makeDirectory(_ directory: String) throws(Fault) {
        try DurableFiles(failingWith: .certificateNotWritten).makeDirectory(directory, mode: 0o755)
    }
}
