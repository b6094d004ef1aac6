internal import CLinux
internal import CarillonAPNs
internal import CarillonCluster
package import CarillonConfiguration
internal import CarillonCoreTypes
internal import CarillonStorage
internal import CarillonWeb
package import Codes
internal import Loops
internal import Messaging

/// Finds everything that would keep a node from starting, without starting or changing anything.
package enum NodeCheck {
    /// The result of the check.
    package struct Findings: Sendable {
        /// Faults that would keep the node from starting.
        package var faults: [Fault] = []
        /// Problems that allow a start, but that an operator should look at.
        package var warnings: [Fault] = []
        /// The `storage-locked` fault, which names the process that has the data directory; nil if the node is not
        /// running.
        package var running: Fault?
    }

    /// Checks the files, keys, ports and disk of the node `name`, which may be running. `isRestored` checks for a start
    /// with `--restored`, which requires a database but accepts one that has lost its last commits.
    ///
    /// `warnAtOnce` is called before data that does not fit in memory is read, because that may kill the check too.
    package static func findings(
        _ settings: Settings, name: String, isRestored: Bool = false, warnAtOnce: @escaping (Fault) -> Void
    ) -> Findings {
        var findings = Findings()
        guard let node = settings.node(name) else {
            findings.faults = [Fault(.unknownNode, at: settings.file)]
            return findings
        }
        let notes = Lock<[Fault]>(ListenerHosts(node).warnings)
        var faults: [Fault] = []
        func attempt(_ body: () throws(Fault) -> Void) {
            do throws(Fault) { try body() } catch { if !faults.contains(error) { faults.append(error) } }
        }
        for app in settings.apps {
            var alone = settings
            alone.apps = [app]
            attempt { () throws(Fault) in _ = try AppSchemas(alone) }
            attempt { () throws(Fault) in _ = try PhoneKeys(alone, node: name) }
            if SimulatorFiles.areMadeAtStart(alone) { continue }
            attempt { () throws(Fault) in
                _ = try ProviderService(settings: APNsSettings(alone)) { it in notes.withLock { $0.append(it.fault) } }
            }
        }
        if !settings.cluster.insecure {
            attempt { () throws(Fault) in _ = try Certificate.readOwn(settings.secretKeyFile(of: node)) }
            for (role, directory) in keyDirectories(settings, node) {
                attempt { () throws(Fault) in
                    let warnings: [Fault] = try keyWarnings(role, directory)
                    notes.withLock { $0 += warnings }
                }
            }
        }
        for webhook in settings.webhooks { attempt { () throws(Fault) in _ = try webhook.loadKeys() } }
        if isRestored { attempt { () throws(Fault) in try requireBackup(of: node) } }
        let obstacle = storeObstacle(settings, node, isRestored: isRestored, warn: warnAtOnce)
        if obstacle?.code == .storageLocked { findings.running = obstacle }
        if let fault = findings.running == nil ? obstacle : nil {
            faults.append(fault)
        } else if let fault = Store.diskProblem(directory: node.dataDirectory) {
            faults.append(fault)
        }
        if let fault = protocolObstacle(settings, node), obstacle?.code != .storageNewer { faults.append(fault) }
        if findings.running != nil, let fault = floorObstacle(settings, node) { faults.append(fault) }
        // Runs a port check. If the node is running, "address in use" is ignored: the port is presumably its own.
        func attemptPort(_ body: () throws(Fault) -> Void) {
            attempt { () throws(Fault) in
                do throws(Fault) { try body() } catch {
                    guard findings.running != nil, error.isPortTaken else { throw error }
                }
            }
        }
        for endpoint in [node.producers, node.control, node.data] where !endpoint.isEmpty {
            attemptPort { () throws(Fault) in try listen(endpoint) }
        }
        attemptPort { () throws(Fault) in
            if let web = WebSettings(settings, node) { try WebService.check(web) }
        }
        findings.faults = faults
        findings.warnings = notes.withLock { $0 } + certificateWarnings(settings, node)
        return findings
    }

    private static func storeObstacle(
        _ settings: Settings, _ node: NodeSettings, isRestored: Bool, warn: @escaping (Fault) -> Void
    ) -> Fault? {
        do throws(Fault) {
            if try DataMigration.isDueAtStart(settings, node) {
                return LegacyDirectory.obstacle(at: node.dataDirectory)
            }
        } catch { return error }
        return Store.obstacle(
            directory: node.dataDirectory, settings: StoreSettings(settings, acceptsLoss: isRestored), name: node.name
        ) { census in
            if let shortage = MemoryFit(node: node.name, voters: settings.voters).shortage(for: census) {
                warn(shortage)
            }
        }
    }

    /// Returns a fault if `mesh_protocol = "previous"` is set although the node's data shows that the cluster has
    /// enabled newer features. The node would start, but neither vote nor serve.
    private static func protocolObstacle(_ settings: Settings, _ node: NodeSettings) -> Fault? {
        guard settings.cluster.meshProtocol != .current else { return nil }
        var earlier = StoreSettings(settings)
        earlier.newestLayout = StoredLayout.number(at: FeatureLevel(meshMinor: settings.cluster.meshProtocol.minor))
        guard Store.obstacle(directory: node.dataDirectory, settings: earlier)?.code == .storageNewer else {
            return nil
        }
        let detail: String = "the cluster has enabled newer features; set [cluster] mesh_protocol = \"current\""
        return Fault(.nodeLeftBehind, detail, at: settings.file)
    }

    /// For a running node: returns a fault if its cluster is below the floor, so that it cannot be upgraded node by
    /// node. The format tells, and the release does not, because a member can hold newer nodes at an old level.
    private static func floorObstacle(_ settings: Settings, _ node: NodeSettings) -> Fault? {
        guard !settings.isClusterOfOne else { return nil }
        var rolling = StoreSettings(settings)
        rolling.oldestLayout = StoredLayout.number(at: .floor)
        guard Store.obstacle(directory: node.dataDirectory, settings: rolling)?.code == .storageTooOld else {
            return nil
        }
        let detail: String =
            "\(node.name) is running in a cluster below the feature level of \(FeatureLevel.floor.release)"
        return Fault(.peerTooOld, detail, at: node.dataDirectory)
    }

    private static func keyWarnings(_ role: Certificate.Role, _ directory: String) throws(Fault) -> [Fault] {
        let ignored: [Fault] = try ignoredFiles(role, directory)
        guard role != .reader, !KeyDirectory.exists(directory) else { return ignored }
        let detail = "no such directory, so no \(role.rawValue) can connect"
        return ignored + [Fault(.certificateMissing, detail, at: directory)]
    }

    /// A fault for each certificate or token file in `directory` that a node would skip as invalid. Throws if the
    /// directory cannot be read.
    private static func ignoredFiles(_ role: Certificate.Role, _ directory: String) throws(Fault) -> [Fault] {
        try AllowList([role: directory]).snapshot.faults
            + AccessToken.faults(directory: directory).filter { $0.code == .tokenMalformed }
    }

    /// The directories of public keys that the node reads, in the order of their paths.
    private static func keyDirectories(_ settings: Settings, _ node: NodeSettings) -> [(Certificate.Role, String)] {
        var directories: [Certificate.Role: String] = [
            .producer: settings.keys.directory(of: .producer), .admin: settings.keys.directory(of: .admin),
            .reader: settings.keys.directory(of: .reader),
        ]
        if !node.control.isEmpty { directories[.node] = settings.keys.directory(of: .node) }
        return directories.sorted { $0.value < $1.value }.map { ($0.key, $0.value) }
    }

    private static func certificateWarnings(_ settings: Settings, _ node: NodeSettings) -> [Fault] {
        let web: WebSettings? = WebSettings(settings, node)
        return [web, web?.ofPhoneListener].compactMap { listener in
            guard let file = listener?.identityFiles?.certificate,
                let validity = listener.flatMap(WebService.certificateValidity),
                let condition = CertificateAge(validity, now: Clock.wallMilliseconds()).condition(of: node.name)
            else { return nil }
            return Fault(condition.code, condition.text, at: file)
        }
    }

    /// For `--restored`: throws if the node's data directory has no database. The store would otherwise create an empty
    /// one, which would be mistaken for the backup.
    package static func requireBackup(of node: NodeSettings) throws(Fault) {
        let path = node.dataDirectory + "/node.sqlite"
        guard access(path, F_OK) != 0, crl_errno() == ENOENT else { return }
        throw Fault(.backupMissing, "no such file, so there is nothing to restore", at: path)
    }

    /// Binds the port and releases it at once.
    private static func listen(_ endpoint: String) throws(Fault) {
        try ProducerPort(context: MessagingContext(), endpoint: endpoint, security: .insecure).close()
    }
}
