internal import CLinux
internal import CarillonHTTP2
import CarillonHTTP2Server
internal import CarillonSimulatedAPNs
internal import CarillonSimulatedFCM
internal import Codes
internal import Loops

/// What the loop thread owns: ports, connections, the simulated world and the control clients.
actor SimulatorLoop {
    private let thread: LoopThread
    nonisolated var unownedExecutor: UnownedSerialExecutor { thread.asUnownedSerialExecutor() }
    private let stopping = Lock(false)
    nonisolated let sendPort: UInt16
    nonisolated let managePort: UInt16

    let poller = Poller()
    private let sendListener: CarillonHTTP2.Listener
    private let manageListener: CarillonHTTP2.Listener
    let context: TLSServerContext
    var connections: [UInt64: Connection] = [:]
    var lastConnection: UInt64 = 0
    /// Connections with something to flush this turn.
    var touched: Set<UInt64> = []
    var events: [ServerEvent] = []
    var effects: [Effect] = []

    var world: SimulatedAPNs
    var fcm: SimulatedFCM
    var appPhones: AppPhones
    let serviceAccount: SimulatedServiceAccount
    var verifier: TokenVerifier
    let certificates: CertificateVerifier
    let credentials: SimulatorCredentials
    /// The rules from the settings, which a `rules` command with `clear` restores.
    let initialRules: Rules
    var responses = ResponseQueue()
    var responseDelayMilliseconds: Int64
    var control: ControlServer?
    /// Whether the conditions of waiting control clients need to be evaluated again.
    var isChanged = false
    /// Listeners that wait for free descriptors.
    var pausedListeners: Set<ListenerKind> = []
    private var nextSweep: Int64 = 0

    /// How often connections are looked at for time-outs.
    private static let sweepMilliseconds: Int64 = 50
    /// The same while a control client waits for something.
    private static let waitingSweepMilliseconds: Int64 = 10

    private var sweepInterval: Int64 {
        control?.hasWaits == true ? Self.waitingSweepMilliseconds : Self.sweepMilliseconds
    }

    init(_ settings: SimulatorSettings, thread: LoopThread) throws(Fault) {
        self.thread = thread
        let credentials = SimulatorCredentials(directory: settings.credentialsDirectory, keyID: settings.keyID)
        try credentials.prepare(serverNames: settings.serverNames)
        self.credentials = credentials
        certificates = try CertificateVerifier(authorityPEM: readFile(credentials.authorityPath))
        let account = try SimulatedServiceAccount(
            file: credentials.serviceAccountPath, secondKeyFile: credentials.secondAccountKeyPath)
        fcm = SimulatedFCM(account: account.identity, seed: settings.seed)
        serviceAccount = account
        initialRules = settings.rules
        appPhones = AppPhones(settings.phoneApps)
        let ownKey = SimulatorKey(
            AccountKey(id: settings.keyID, teamID: settings.teamID),
            publicKeyPEM: try SimulatorCredentials.publicKeyPEM(ofPrivate: readFile(credentials.providerKeyPath)))
        let secondKeys: [String: [UInt8]] = (try? [settings.keyID: readFile(credentials.secondKeyPath)]) ?? [:]
        verifier = try TokenVerifier([ownKey] + settings.keys, secondKeys: secondKeys)
        context = try TLSServerContext(
            TLSServerSettings(
                credentials: credentials.server, requestsClientCertificate: true, acceptsMissingALPN: true))
        var world = SimulatedAPNs(
            rules: settings.rules, apps: settings.apps, keys: ([ownKey] + settings.keys).map(\.key),
            schemas: settings.schemas, seed: settings.seed)
        world.devicesMax = settings.devicesMax
        for group in settings.devices { try Self.populate(&world, group) }
        for channel in settings.channels {
            // Skip a channel whose app is no longer in the configuration.
            _ = try? world.addChannel(
                id: channel.id, bundleID: channel.bundleID, policy: channel.policy,
                nowMilliseconds: Clock.wallMilliseconds())
        }
        world.faults = settings.faults
        self.world = world
        responseDelayMilliseconds = settings.responseDelayMilliseconds
        sendListener = try CarillonHTTP2.Listener(host: settings.host, port: settings.sendPort)
        manageListener = try CarillonHTTP2.Listener(host: settings.host, port: settings.managePort)
        sendPort = sendListener.port
        managePort = manageListener.port
        control = try settings.controlPath.map { path throws(Fault) in try ControlServer(path: path) }
    }

    private static func populate(_ world: inout SimulatedAPNs, _ group: DeviceGroup) throws(Fault) {
        let now = Clock.wallMilliseconds()
        do throws(PopulationFault) {
            let offline = try world.addDevices(min(group.offline, group.count), online: false)
            let online = try world.addDevices(group.count - offline.count)
            let devices = offline.lowerBound..<online.upperBound
            switch group.way {
            case .newChannels:
                try world.followNewChannels(of: group.bundleID, devices: devices, schema: group.schema)
            case .tokens:
                for device in devices {
                    _ = try world.addActivityToken(
                        bundleID: group.bundleID, device: device, schema: group.schema, nowMilliseconds: now)
                }
            }
        } catch { throw fault(error, "devices of \(group.bundleID)") }
    }

    /// Ends `run` soon; from any thread.
    nonisolated func requestStop() {
        stopping.withLock { $0 = true }
        thread.wakeup.signal()
    }

    // MARK: - The loop

    /// Serves until `requestStop`; on the loop thread.
    func run() {
        poller.add(sendListener.descriptor, tag: Tag.sendListener)
        poller.add(manageListener.descriptor, tag: Tag.manageListener)
        poller.add(thread.wakeup.descriptor, tag: Tag.wakeup)
        if let control { poller.add(control.descriptor, tag: Tag.controlListener) }
        var ready: [Poller.Readiness] = []
        while !stopping.withLock({ $0 }) {
            ready.removeAll(keepingCapacity: true)
            poller.wait(milliseconds: waitMilliseconds()) { ready.append($0) }
            for readiness in ready { serve(readiness) }
            turn()
        }
        leave()
    }

    private func serve(_ readiness: Poller.Readiness) {
        switch readiness.tag {
        case Tag.sendListener: accept(from: sendListener, .send)
        case Tag.manageListener: accept(from: manageListener, .manage)
        case Tag.wakeup:
            thread.wakeup.clear()
            thread.runJobs()
        case Tag.controlListener: acceptControlClients()
        case let tag where Tag.isControl(tag): serveControl(Tag.number(tag))
        default: serveConnection(Tag.number(readiness.tag), readiness)
        }
    }

    /// Handles due answers, deliveries and sweeps, once per iteration of the loop.
    private func turn() {
        let boot = Clock.bootMilliseconds()
        while let waiting = responses.next(dueBy: boot) { release(waiting.item) }
        if let due = world.nextArrivalMilliseconds, due <= Clock.wallMilliseconds() {
            world.advance(toMilliseconds: Clock.wallMilliseconds(), into: &effects)
            isChanged = true
        }
        if fcm.nextArrivalMilliseconds != nil { fcm.advance(to: Clock.wallMilliseconds()) }
        if boot >= nextSweep {
            nextSweep = boot + sweepInterval
            sweep(boot)
        }
        carryOut()
        flush()
    }

    /// How long the poller may block before something is due.
    private func waitMilliseconds() -> Int32 {
        let isIdle: Bool = connections.isEmpty && control?.hasWaits != true && appPhones.isEmpty
        var wait: Int64 = isIdle ? 1000 : sweepInterval
        if let due = responses.nextDue { wait = min(wait, due - Clock.bootMilliseconds()) }
        if let due = world.nextArrivalMilliseconds { wait = min(wait, due - Clock.wallMilliseconds()) }
        if let due = fcm.nextArrivalMilliseconds { wait = min(wait, due - Clock.wallMilliseconds()) }
        return Int32(max(0, wait))
    }

    /// Time-outs, owed GOAWAYs, idle connections, the phones' apps, waiting control clients.
    private func sweep(_ boot: Int64) {
        world.advance(toMilliseconds: Clock.wallMilliseconds(), into: &effects)
        for number in world.connectionsOwingGoAway where connections[number].map({ $0.owesSince <= boot }) ?? false {
            world.flushGoAway(connection: number, into: &effects)
        }
        sweepConnections(boot)
        if appPhones.run(&world, fcm, now: Clock.wallMilliseconds()) { isChanged = true }
        if pausedListeners.contains(.send), poller.addIfPossible(sendListener.descriptor, tag: Tag.sendListener) {
            pausedListeners.remove(.send)
        }
        if pausedListeners.contains(.manage), poller.addIfPossible(manageListener.descriptor, tag: Tag.manageListener) {
            pausedListeners.remove(.manage)
        }
        settleWaits(boot)
    }

    private func leave() {
        world.shutDown(into: &effects)
        for (number, connection) in connections where connection.provider == .fcm {
            effects.append(.goAway(connection: number, lastStream: .max, debugData: ""))
        }
        carryOut()
        flush()
        for connection in connections.values { connection.http.close(into: &events) }
        connections.removeAll()
        control?.close()
    }
}

/// What a poller's tag stands for.
enum Tag {
    static let sendListener: UInt64 = 1
    static let manageListener: UInt64 = 2
    static let wakeup: UInt64 = 3
    static let controlListener: UInt64 = 4
    private static let controlBit: UInt64 = 1 << 63
    private static let connectionBit: UInt64 = 1 << 62

    static func connection(_ number: UInt64) -> UInt64 { number | connectionBit }
    static func control(_ number: UInt64) -> UInt64 { number | controlBit }
    static func isControl(_ tag: UInt64) -> Bool { tag & controlBit != 0 }
    static func number(_ tag: UInt64) -> UInt64 { tag & ~(controlBit | connectionBit) }
}

/// Converts a `PopulationFault` to a `Fault` that can be shown to the user.
func fault(_ error: PopulationFault, _ place: String) -> Fault {
    switch error {
    case .unknownApp: Fault(.simulatorUnknown, "no such app", at: place)
    case .unknownChannel: Fault(.simulatorUnknown, "no such channel", at: place)
    case .unknownSchema: Fault(.simulatorUnknown, "no such schema", at: place)
    case .unknownDevice: Fault(.simulatorUnknown, "no such device", at: place)
    case .unknownToken: Fault(.simulatorUnknown, "no such token", at: place)
    case .unknownActivity: Fault(.simulatorUnknown, "no such activity", at: place)
    case .refused(let reason): Fault(.simulatorCommand, reason, at: place)
    case .full: Fault(.simulatorFull, at: place)
    }
}
