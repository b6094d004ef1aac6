internal import CLinux
internal import CarillonConfiguration
internal import CarillonNode
internal import CarillonTerminal
internal import CarillonWeb
internal import Codes
internal import Loops

/// `carillon node --container`: brings a volume in line with the variables, and writes only what differs.
struct ContainerVolume {
    /// Where the image expects the volume of a single node.
    static let configPath: String = "/var/lib/carillon/single/cluster.toml"
    /// A token lasts as long as its variable, because a platform may offer no other way to renew it. This is 2100.
    private static let givenTokenEnd: Int64 = 4_102_444_800_000

    private let program: Program
    private let place: InitPlace
    private let plan: ContainerPlan

    init(_ program: Program) {
        self.program = program
        (place, plan) = (InitPlace(configuration: program.configPath), ContainerPlan(program.environment))
    }

    /// Checks the variables and the volume before it writes anything. A trial writes nothing. Returns whether the
    /// volume was set up already.
    func prepare(isTrial: Bool) throws(Fault) -> Bool {
        try checkAccess()
        let secrets: [String?] = try ContainerPlan.slots.map(plan.secret)
        for warning in plan.warnings { program.console.warn(warning) }
        let former: String? = try read(place.configuration)
        let cluster: NewCluster? = try plan.cluster(replacing: former.map(apps) ?? [])
        let text: String = ContainerPlan.openingListeners(in: cluster?.configuration ?? former ?? "")
        let settings: Settings = try program.settings(Array(text.utf8))
        try SuppliedKey.check(settings)
        let isNew: Bool = former == nil || access(settings.keys.directory(of: .node), F_OK) != 0
        guard !isTrial else { return !isNew && cluster == nil }
        if isNew { try place.writeKeys(in: settings.keys.directory) }
        for (slot, given) in zip(ContainerPlan.slots, secrets) where isNew || given != nil {
            try store(given, in: slot, keys: settings.keys.directory)
        }
        try makePrivate(settings.keys.secretFile(.node, NewCluster.node))
        try makePrivate(settings.keys.secretFile(.admin, NewCluster.admin))
        if let former, cluster != nil {
            try store(former, at: place.configuration + ".old", mode: 0o644)
            program.console.say("Replaced the simulator's configuration, which is kept as \(place.configuration).old.")
        }
        // The configuration comes last, so that the next start completes an interrupted setup.
        try store(text, at: place.configuration, mode: 0o644)
        if former == nil { program.console.say("Set up a node. Its secrets are in \(place.path("data")).") }
        return former != nil
    }

    private func apps(in text: String) throws(Fault) -> [AppSettings] {
        switch Settings.parse(Array(text.utf8), file: place.configuration, environment: [:]) {
        case .success(let loaded): return loaded.settings.apps
        case .failure(let problems):
            guard let apps = problems.readable?.apps, !apps.isEmpty else { throw problems.faults[0] }
            return apps
        }
    }

    private func store(_ given: String?, in slot: ContainerPlan.Slot, keys: String) throws(Fault) {
        let kept: String? = try read(place.path(slot.file))?.filter { !$0.isWhitespace }
        let text: String = given ?? kept ?? (slot.caller.isEmpty ? "" : "crl_") + InitPlace.newSecret()
        try store(text + "\n", at: place.path(slot.file), mode: 0o600)
        guard let name = slot.caller.last else { return }
        let end: Int64 = given == nil ? Clock.wallMilliseconds() + InitPlace.tokenMilliseconds : Self.givenTokenEnd
        let file: String = AccessToken.file(for: text, of: name, expiresAtMilliseconds: end)
        try store(file, at: "\(keys)/\(slot.caller[0])/\(name).token", mode: 0o644)
    }

    private func read(_ path: String) throws(Fault) -> String? {
        access(path, F_OK) == 0 ? SavedText(try CommandFiles.read(path, bytesMax: 1 << 20).get()).string : nil
    }

    private func store(_ text: String, at path: String, mode: UInt32) throws(Fault) {
        guard try read(path) != text else { return }
        try KeysCommands.makeDirectory(InitPlace(configuration: path).directory)
        try CommandFiles.write(Array(text.utf8), to: path + ".part", permissions: mode).get()
        guard rename(path + ".part", path) == 0 else {
            throw Fault(.outputUnwritable, String(cString: strerror(crl_errno())), at: path)
        }
    }

    private func checkAccess() throws(Fault) {
        var (status, root, user): (stat, stat, uid_t) = (stat(), stat(), geteuid())
        for path in [place.directory] + ["data", "data/n1", "data/n1/node.sqlite"].map(place.path)
        where stat(path, &status) == 0 && access(path, R_OK | W_OK) != 0 {
            guard crl_errno() != EROFS, status.st_uid != user else {
                throw Fault(.outputUnwritable, "is read-only; mount a writable volume at \(place.directory)", at: path)
            }
            let detail: String =
                "belongs to user \(status.st_uid), but the node runs as user \(user); run the container as the owner "
                + "(docker run --user \(status.st_uid), or your platform's setting), or chown -R \(user) the volume"
            throw Fault(.outputUnwritable, detail, at: path)
        }
        guard stat(place.directory, &status) == 0, stat("/", &root) == 0, status.st_dev == root.st_dev else { return }
        program.console.say("warning: \(place.directory) is not a volume, so its data is lost with the container.")
    }

    /// Some platforms widen the modes of all files whenever they mount a volume.
    private func makePrivate(_ path: String) throws(Fault) {
        var status: stat = stat()
        func isOpen() -> Bool {
            stat(path, &status) == 0
                && !SecretFile.isPrivate(mode: status.st_mode, owner: status.st_uid, group: status.st_gid)
        }
        guard isOpen(), chmod(path, 0o600) != 0 || isOpen() else { return }
        let detail: String =
            "this secret key has mode \(String(status.st_mode & 0o777, radix: 8)), and chmod has no effect on the "
            + "volume; set CARILLON_KEYS_DIRECTORY=/tmp/keys to keep the keys outside it"
        throw Fault(.outputUnwritable, detail, at: path)
    }
}
