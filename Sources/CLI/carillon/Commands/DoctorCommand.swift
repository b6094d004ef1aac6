internal import CLinux
internal import CarillonConfiguration
internal import CarillonNode
internal import CarillonOverview
internal import CarillonTerminal
internal import Codes
internal import Messaging
internal import Wire

/// `carillon doctor`: checks everything that a push depends on.
enum DoctorCommand {
    static let command = Command(
        "doctor", "Check the setup, from the configuration to APNs.",
        details: """
            Checks the configuration, keys, DNS, TLS, APNs credentials, clock, Broadcast capability, Firebase \
            service account and cluster, and prints one line for each with the remedy. Run it on a node's machine: it \
            reads the provider key and connects to APNs itself. With only a URL, it checks the cluster's health and \
            fails the rest. Without --token, no request reaches a phone. Exits with status 0 if no check failed, 78 \
            if the configuration is missing or invalid, and 1 if another check failed.
            """,
        options: [
            .text("app", "APP", "Check only this app.").variable("CARILLON_APP"),
            AppCoverage.option,
            .text("token", "HEX", "Send one test update to this Live Activity push token, and print the response."),
            .path("payload", "FILE", "With --token: the update, or - for standard input. Default: an empty state."),
            .word("skip", ["broadcast", "cluster"], "Leave out a check.").repeatable(),
        ] + Program.askingOptions,
        examples: [
            CommandExample("carillon doctor", "Checks every app and the cluster."),
            CommandExample("carillon doctor --skip cluster", "Checks a new setup before any node runs."),
            CommandExample(
                "carillon doctor --app cricket --token 80f1c2d3 --payload goal.json", "Also updates one activity."),
        ])

    static func run(_ program: Program, _ invocation: Invocation) throws(Fault) -> ExitStatus {
        var report = DoctorReport(console: program.console)
        if let status = DoctorAway.exitStatus(program, invocation) {
            report.add([DoctorAway.finding])
            report.add(cluster(program, invocation))
            report.finish()
            return status
        }
        let (valid, findings) = configuration(program)
        guard let settings = valid else {
            report.add(findings)
            report.finish()
            return .config
        }
        let nodes = try program.nodes(settings, invocation)
        let apps = try apps(settings, invocation)
        let update = try testUpdate(apps, settings, invocation)
        let skipped = invocation.all("skip")
        let reach = NodeReach(invocation)
        report.add(findings + apps.compactMap(cardIdentity) + nodeKeys(nodes, settings))
        for app in apps {
            report.add(
                AppDoctor.examine(
                    app, in: settings, checksBroadcast: !skipped.contains("broadcast"), update: update,
                    timeoutMilliseconds: reach.timeoutMilliseconds))
        }
        report.add(cluster(program, invocation))
        report.finish()
        return report.hasFailed ? .failed : .success
    }

    // MARK: Options

    private static func apps(_ settings: Settings, _ invocation: Invocation) throws(Fault) -> [AppSettings] {
        guard let name = invocation.text("app") else { return settings.apps }
        guard let app = settings.apps.first(where: { $0.name == name }) else {
            let known = settings.apps.map(\.name).joined(separator: ", ")
            throw Fault(.badOptionValue, "no app '\(Printable.text(name))'; the apps are: \(known)", at: "--app")
        }
        return [app]
    }

    private static func testUpdate(
        _ apps: [AppSettings], _ settings: Settings, _ invocation: Invocation
    ) throws(Fault) -> TestUpdate? {
        guard let text = invocation.text("token") else {
            try invocation.refuse(["payload"], because: "this option needs --token")
            return nil
        }
        // Tokens copied from a debugger have spaces and angle brackets.
        guard let token = PushToken(text.filter { !$0.isWhitespace && $0 != "<" && $0 != ">" }) else {
            throw Fault(.badOptionValue, "a push token is an even number of hex digits", at: "--token")
        }
        guard apps.count == 1 else { throw Fault(.argumentMissing, "name the app of the token", at: "--app") }
        var payload: [UInt8]?
        if let path = invocation.text("payload") {
            payload = SavedText(try CommandFiles.read(path, bytesMax: 65_536).get()).bytes
        }
        return try TestUpdate(token: token, payload: payload, app: apps[0], settings: settings)
    }

    // MARK: Checks

    /// The settings, if they are valid, and what there is to say about them.
    private static func configuration(_ program: Program) -> (Settings?, [DoctorDiagnosis]) {
        let (settings, faults, warnings): (Settings?, [Fault], [Fault]) =
            switch program.load() {
            case .success(let loaded):
                (loaded.settings, AppSchemas.faults(loaded.settings), loaded.warnings + loaded.settings.setupWarnings)
            case .failure(let problems): (nil, problems.faults, problems.warnings)
            }
        var found = faults.map { DoctorDiagnosis(.configuration, .failed, $0) }
        found += (SetupMistakes(program.environment).warnings + warnings).map {
            DoctorDiagnosis(.configuration, .warning, $0)
        }
        if found.isEmpty { found = [DoctorDiagnosis(.configuration, .ok, "\(program.configPath) is valid")] }
        return (faults.isEmpty ? settings : nil, found)
    }

    private static func cardIdentity(_ app: AppSettings) -> DoctorDiagnosis? {
        guard !app.tracksCards else { return nil }
        var found = DoctorDiagnosis(
            .configuration, .warning,
            "identify_cards is off, so a card that a push starts gets no updates with CarillonKit",
            remedy:
                "Set identify_cards = true in [app.\(app.name)], unless your app matches cards to activities itself.")
        found.app = app.name
        return found
    }

    /// Reads each node's public key, and its secret key if that is on this machine.
    private static func nodeKeys(_ nodes: [NodeSettings], _ settings: Settings) -> [DoctorDiagnosis] {
        guard !settings.cluster.insecure else {
            let remedy = "Create keys with carillon keys new, and remove the setting before production."
            return [DoctorDiagnosis(.keys, .warning, "cluster.insecure turns authentication off", remedy: remedy)]
        }
        var failures: [DoctorDiagnosis] = []
        var secrets: [String] = []
        for node in nodes {
            do throws(Fault) {
                _ = try CertificateFiles(settings, .node, node.name).publicKeys()
                let path = settings.secretKeyFile(of: node)
                guard settings.nodes.count == 1 || access(path, F_OK) == 0 else { continue }
                _ = try Certificate.readOwn(path)
                secrets.append(node.name)
            } catch { failures.append(DoctorDiagnosis(.keys, .failed, error)) }
        }
        guard failures.isEmpty else { return failures }
        let local = secrets.isEmpty ? "none" : secrets.joined(separator: ", ")
        return [DoctorDiagnosis(.keys, .ok, "The node keys are valid. Secret keys on this machine: \(local)")]
    }

    private static func cluster(_ program: Program, _ invocation: Invocation) -> [DoctorDiagnosis] {
        guard !invocation.all("skip").contains("cluster") else {
            return [DoctorDiagnosis(.cluster, .skipped, "Excluded by --skip")]
        }
        do throws(Fault) {
            let connections = try NodeConnections(program, invocation, asksAll: true)
            defer { connections.close() }
            let responses = connections.askStatus()
            _ = try responses.documents()
            let health = ClusterHealth(responses)
            let names = responses.map(\.name).joined(separator: ", ")
            let problems = health.conditions.map {
                DoctorDiagnosis(
                    .cluster, $0.code.isUnhealthy ? .failed : .warning, Fault($0.code, $0.text), remedy: $0.remedy)
            }
            return (health.isHealthy ? [DoctorDiagnosis(.cluster, .ok, "Healthy: \(names)")] : []) + problems
        } catch {
            let remedy = "Start the nodes with carillon node, check their endpoints, or add --skip cluster."
            return [DoctorDiagnosis(.cluster, .failed, error, remedy: error.code == .noAnswer ? remedy : nil)]
        }
    }
}
