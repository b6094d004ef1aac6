internal import CarillonAPI
internal import CarillonAPNsSimulator
internal import CarillonConfiguration
internal import CarillonTerminal
internal import CarillonWeb
internal import Codes
internal import LiveActivity
internal import Loops

/// `carillon apns-simulator add --user`: phones that run an app with the kit.
enum SimulatorAppPhones {
    /// The options of `add` that need `--user`.
    static let options: [String] = ["topic", "android", "url", "within"]

    static func add(_ settings: Settings, _ program: Program, _ invocation: Invocation) throws(Fault) -> ExitStatus {
        try invocation.refuse(["tokens", "channel"], because: "a phone with --user registers its own tokens")
        if invocation.flag("android") {
            try invocation.refuse(["ios", "attributes-type"], because: "only for iPhones")
        }
        let app: AppSettings = try SimulatorCommand.app(settings, invocation)
        let url: String? = invocation.text("url")
        let texts: [(name: String, value: String?)] = [
            ("app", app.name), ("user", invocation.text("user")), ("url", url),
            ("platform", invocation.flag("android") ? "android" : "ios"),
            ("attributes_type", invocation.text("attributes-type")),
            ("token", url == nil ? nil : program.environment[RemoteCluster.tokenVariable]),
        ]
        var fields: [JSONValue.Member] = texts.compactMap { name, value in value.map { .init(name, .string($0)) } }
        fields.append(.init("topics", .array(invocation.all("topic").map { .string($0) })))
        if let ios = invocation.integer("ios") { fields.append(.init("ios", .count(ios))) }
        let control = try SimulatorControl(path: settings.simulator.controlSocket)
        var added: [SimulatedPhoneReport] = []
        for _ in 0..<(invocation.integer("devices") ?? 1) {
            added.append(SimulatedPhoneReport(json: try control.send("add-phone", fields)))
        }
        for phone in added { try awaitRegistration(phone, control, within: invocation.milliseconds("within") ?? 0) }
        SimulatorPhones.show(added.map(\.deviceID), program)
        let hint: String = url == nil ? " The console shows each under Phones." : ""
        program.console.say("\(added.count) registered with \(app.name).\(hint)")
        return .success
    }

    /// What the console's Phones page sends its commands with. Each connects anew, so the simulator may restart.
    static func control(_ settings: Settings) -> SimulatorAccess.Control {
        let path: String = settings.simulator.controlSocket
        return SimulatorAccess.Control(path: path) { command in
            Result { () throws(Fault) -> JSONValue in
                try SimulatorControl(path: path, timeoutMilliseconds: 3_000)
                    .send(command["command"]?.string ?? "", (command.object ?? []).filter { $0.name != "command" })
            }
        }
    }

    private static func awaitRegistration(
        _ added: SimulatedPhoneReport, _ control: SimulatorControl, within limit: Int64
    )
        throws(Fault)
    {
        let deadline: Int64 = Clock.bootMilliseconds() + limit
        var phone: SimulatedPhoneReport = added
        while phone.pendingCount != 0, Clock.bootMilliseconds() < deadline {
            Waiting.pause(milliseconds: 20)
            let list: JSONValue = try control.send("phones", [.init("phone", .integer(added.number))])
            phone = SimulatedPhoneList(json: list).phones.first ?? phone
        }
        let name: String = phone.deviceID
        let error: String? = phone.error
        guard phone.pendingCount == 0 else {
            throw Fault(.simulatorWait, "not registered yet, and still trying. \(error ?? "")", at: name)
        }
        if let error { throw Fault(.simulatorCommand, error, at: name) }
    }
}

extension PhoneApp {
    /// Phones use a phone listener if the simulator can sign its JWTs, and otherwise the HTTP API, as through a relay.
    /// Listeners with TLS are left out, because their certificates are for names that may not lead here.
    init(_ app: AppSettings, in settings: Settings) {
        self.init(name: app.name, bundleID: app.bundleID, servesAndroid: app.simulatesAndroid)
        let isBesideNode: Bool = settings.simulator.startsWithNode
        let nodes: [NodeSettings] =
            isBesideNode || settings.nodes.isEmpty ? settings.nodes : settings.nodes + settings.seedNodes
        func url(_ listener: NodeSettings.Listener, certificate: String, of node: NodeSettings) -> String? {
            guard certificate.isEmpty, var endpoint = Endpoint(node.bound(listener)) else { return nil }
            if endpoint.isWildcard {
                let remote: Endpoint? = isBesideNode ? nil : node.advertised(listener)
                endpoint = remote ?? endpoint.at("127.0.0.1")
            }
            return "http://" + endpoint.authority
        }
        let listeners: [String] = nodes.compactMap { url(.phones, certificate: $0.phonesCertificateFile, of: $0) }
        let interfaces: [String] = nodes.compactMap { url(.http, certificate: $0.httpCertificateFile, of: $0) }
        let key: PhoneKeyFile? = settings.phoneKeyFiles(of: app).first { $0.algorithm == "HS256" }
        if !listeners.isEmpty, let key {
            route = .direct(urls: listeners, secretFile: key.path)
        } else if !interfaces.isEmpty {
            let directory: String = settings.file.lastIndex(of: "/").map { String(settings.file[...$0]) } ?? ""
            route = .relay(
                urls: interfaces, tokenFile: settings.cluster.insecure ? nil : directory + NewCluster.tokenFile)
        }
    }
}
