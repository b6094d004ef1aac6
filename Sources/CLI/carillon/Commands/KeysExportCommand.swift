internal import CarillonAPI
internal import CarillonClient
internal import CarillonConfiguration
internal import CarillonOverview
internal import CarillonTerminal
internal import Codes
internal import LiveActivity
internal import Loops
internal import Messaging
internal import Wire

/// `carillon keys export`: what a ZeroMQ producer, or another container of the cluster, needs to connect.
enum KeysExportCommand {
    static let command = Command(
        "keys export", "Write a ZeroMQ producer's keys and the nodes' endpoints.",
        details: """
            Writes JSON with `public_key`, `secret_key`, `apps` and `nodes`, each with `name`, `endpoint` and \
            `server_key`. Run it beside a running node. A single node creates the producer's key if there is none. \
            The output is secret, so redirect it to a file that only you can read.
            """,
        arguments: [CommandArgument("NAME", "The producer. Optional if there is only one.", optional: true)],
        options: [
            .text(
                "host", "HOST", "The host at which the producer reaches the nodes, instead of their advertised ones."),
            .flag("env", "Instead, write a container's credentials as variables, for docker run --env-file."),
        ],
        examples: [
            CommandExample("carillon keys export > producer.json", "Writes the file for a producer."),
            CommandExample("carillon keys export --env > credentials.env", "Writes the file for further nodes."),
        ])

    static func run(_ program: Program, _ invocation: Invocation) throws(Fault) -> ExitStatus {
        guard !program.console.isTerminal else {
            throw Fault(.argumentMissing, "the output is secret; redirect it to a file, and use docker exec without -t")
        }
        let settings: Settings = try program.settings()
        let text: String =
            invocation.flag("env")
            ? try variables(program, settings, invocation) : try access(program, settings, invocation)
        try PrivateOutput("-").write(Array(text.utf8))
        return .success
    }

    private static func variables(_ program: Program, _ settings: Settings, _ invocation: Invocation) throws(Fault)
        -> String
    {
        try invocation.refuse(["host"], because: "does not apply with --env")
        guard invocation.argument("NAME") == nil else { throw Fault(.tooManyArguments, "--env takes no name") }
        let stored = VolumeCredentials(InitPlace(configuration: settings.file), settings.keys)
        var text: String = ""
        for credential in ContainerCredential.all {
            if let value = try stored.value(of: credential) { text += "\(credential.variable)=\(value)\n" }
        }
        let unconfirmed: String = try stored.unconfirmed().map(\.variable).joined(separator: ", ")
        if !unconfirmed.isEmpty { program.console.say("warning: no other node has confirmed \(unconfirmed) yet.") }
        guard text.isEmpty else { return text }
        throw Fault(.inputUnreadable, "only a container or carillon init stores credentials", at: NewCluster.tokenFile)
    }

    private static func access(_ program: Program, _ settings: Settings, _ invocation: Invocation) throws(Fault)
        -> String
    {
        let wanted: String? = invocation.argument("NAME")
        let matching: [CarillonConfiguration.ProducerSettings] = settings.producers.filter {
            $0.name == wanted ?? $0.name
        }
        guard matching.count == 1, let producer = matching.first else {
            let names: String = settings.producers.map(\.name).joined(separator: ", ")
            throw Fault(.argumentMissing, "name one of the configured producers: \(names)", at: "NAME")
        }
        let nodes: [JSONValue] = try nodes(program, settings, host: invocation.text("host"))
        let key: Certificate = try key(of: producer.name, program, settings)
        let apps: [String] = producer.apps.contains("*") ? settings.apps.map(\.name) : producer.apps
        let document: JSONValue = [
            "producer": .string(producer.name), "apps": .array(apps.map { .string($0) }),
            "public_key": .string(key.publicKey.description), "secret_key": .string(try key.secretText()),
            "nodes": .array(nodes),
        ]
        return document.pretty + "\n"
    }

    /// The members come from the running cluster, since no configuration need list them all.
    private static func nodes(_ program: Program, _ settings: Settings, host: String?) throws(Fault) -> [JSONValue] {
        let bytes: [UInt8] = try program.ask(program.connection(settings, NodeReach(), settings.nodes)) {
            client throws(Refusal) in try await client.nodeStatus()
        }
        let document: JSONValue = try NodeResponse.read(bytes).get()
        let status = StatusReport(json: document)
        var nodes: [JSONValue] = []
        for name in Roster(document)?.names ?? [] {
            guard var endpoint = status.member(named: name).flatMap({ Endpoint($0.producers) }) else {
                program.console.say(
                    Printable.text("\(name) is left out, because it is down and its address is unknown."))
                continue
            }
            if endpoint.isWildcard { endpoint = endpoint.at("127.0.0.1") }
            if isShutIn(name, settings) {
                let variable: String = ContainerVariables.prefix("node", name) + "PRODUCERS"
                program.console.say("\(name) listens only inside its container. Set \(variable)=tcp://*:7701.")
            }
            if let host { endpoint = endpoint.at(host) }
            guard endpoint.isDestination else {
                throw Fault(.badOptionValue, "expected a host name or address without a port", at: "--host")
            }
            // During a rotation a node may use either of its keys.
            nodes += try program.serverKeys(of: name, settings).map { key in
                ["name": .string(name), "endpoint": .string(endpoint.description), "server_key": .string("\(key)")]
            }
        }
        return nodes
    }

    private static func isShutIn(_ node: String, _ settings: Settings) -> Bool {
        settings.file == ContainerVolume.configPath && settings.node(node)?.producers.hasPrefix("tcp://127.") == true
    }

    private static func key(of name: String, _ program: Program, _ settings: Settings) throws(Fault) -> Certificate {
        let files = CertificateFiles(settings, .producer, name)
        if files.exists {
            let variables = ContainerVariables(program.environment)
            if let key = try NextCredentials.key(of: name, settings, variables) { return key }
            return try Certificate.readOwn(files.secretPath)
        }
        guard settings.isClusterOfOne else {
            throw Fault(
                .certificateMissing, "\(name) has no key; a new one must be copied to every node", at: files.publicPath)
        }
        let text: String = ClusterSecret.curveKey(from: (0..<40).map { _ in UInt8.random(in: 0...255) })
        let key = try Certificate(name: name, role: .producer, secretText: text, from: files.secretPath)
        try KeysCommands.makeDirectory(settings.keys.directory(of: .producer))
        try key.write(directory: settings.keys.directory(of: .producer))
        try awaitAcceptance(of: name, program, settings)
        return key
    }

    /// The node rereads its keys every two seconds, and libzmq does not connect again after a refusal.
    private static func awaitAcceptance(of name: String, _ program: Program, _ settings: Settings) throws(Fault) {
        let connections = NodeConnections([
            (name, try program.connection(settings, NodeReach(), settings.nodes))
        ])
        defer { connections.close() }
        let deadline: Int64 = Clock.bootMilliseconds() + 10_000
        while try connections.ask(.keys(of: name)).documents().allSatisfy({ KeysReport(json: $0).keys.isEmpty }) {
            guard Clock.bootMilliseconds() < deadline else {
                throw Fault(.noAnswer, "the node has not read the new key of \(name); check its keys.directory")
            }
            Waiting.pause(milliseconds: 100)
        }
    }
}
