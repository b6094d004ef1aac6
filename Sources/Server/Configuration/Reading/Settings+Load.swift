package import Codes

/// A valid configuration with its warnings.
package struct LoadedSettings: Sendable {
    /// The settings.
    package var settings: Settings
    /// Problems that do not prevent the node from starting. They are shown each time it starts.
    package var warnings: [Fault]

    /// Pairs settings with their warnings.
    package init(settings: Settings, warnings: [Fault] = []) {
        self.settings = settings
        self.warnings = warnings
    }
}

/// All errors in a configuration, sorted by position.
package struct SettingsProblems: Error, Sendable, CustomStringConvertible {
    /// The errors. There is at least one.
    package var faults: [Fault]
    /// The warnings found along with the errors.
    package var warnings: [Fault] = []
    /// The settings with defaults in place of invalid values; nil when the file is unreadable, is not TOML or has the
    /// wrong version.
    package var readable: Settings?

    /// The errors, one per line.
    package var description: String { faults.map(\.description).joined(separator: "\n") }
}

extension SettingsProblems {
    /// An error that was found before the file was read.
    package init(_ fault: Fault) { self.init(faults: [fault]) }
}

extension Settings {
    /// Reads and checks `path`, then the `CARILLON_…` variables, which win.
    ///
    /// - Parameters:
    ///   - path: the file, up to 1 MB; relative paths in it are relative to its directory.
    ///   - environment: the variables of the process.
    ///   - otherVariables: names that begin with `CARILLON_` and mean something else, such as those behind options.
    package static func load(
        path: String, environment: [String: String], otherVariables: Set<String> = []
    ) -> Result<LoadedSettings, SettingsProblems> {
        switch ConfigurationFile.read(path) {
        case .success(let bytes):
            parse(bytes, file: path, environment: environment, otherVariables: otherVariables)
        case .failure(let fault): .failure(SettingsProblems(faults: [fault]))
        }
    }

    /// Like `load`, for bytes that were already read. `file` names them in messages, and relative paths are resolved
    /// against its directory.
    package static func parse(
        _ bytes: [UInt8], file: String, environment: [String: String], otherVariables: Set<String> = []
    ) -> Result<LoadedSettings, SettingsProblems> {
        let main: [TomlEntry]
        let extra: ExtraConfiguration
        do throws(Fault) {
            main = try TomlParser.parse(bytes, file: file).get().table ?? []
            extra = try ExtraConfiguration(environment)
        } catch {
            var problems = SettingsProblems(error)
            // A broken extra configuration must not keep an operator from querying the cluster.
            let rest: [String: String] = environment.filter { !ExtraConfiguration.variables.contains($0.key) }
            if rest != environment {
                problems.readable = try? parse(bytes, file: file, environment: rest).get().settings
            }
            return .failure(problems)
        }
        var reader = SettingsReader(file: file, extraOrigin: extra.origin, environment: environment)
        guard checkVersion(main, &reader) else { return .failure(SettingsProblems(faults: reader.faults)) }
        var settings = read(extra.added(to: main), file, &reader)
        let secrets: [FurtherSecret] = FurtherSecret.all(of: extra)
        settings.add(given: secrets.filter { reader.firstVariable(of: $0.variables) != nil })
        settings.weakSecrets = WeakSecret.all(in: settings, environment: environment)
        CrossChecks(settings: settings).run(&reader)
        let known: [String] =
            ExtraConfiguration.variables + secrets.flatMap(\.variables)
            + settings.furtherSecrets.flatMap(\.nextVariables)
        reader.warnOfUnknownVariables(others: otherVariables.union(Variables.exceptions).union(known))
        let faults = reader.faults
        return faults.isEmpty
            ? .success(LoadedSettings(settings: settings, warnings: extra.warnings + reader.warnings))
            : .failure(SettingsProblems(faults: faults, warnings: reader.warnings, readable: settings))
    }

    /// Returns whether `config_version` is the supported one, and reports an error if not. It is checked first, because
    /// all other errors in a file of another version would be misleading.
    private static func checkVersion(_ entries: [TomlEntry], _ reader: inout SettingsReader) -> Bool {
        guard let entry = entries.first(where: { $0.key == "config_version" }) else {
            reader.report(.configurationVersion, "config_version is missing", SourcePosition(line: 1, column: 1))
            return false
        }
        guard entry.node.value == .integer(Int64(version)) else {
            reader.report(.configurationVersion, "config_version must be the integer \(version)", entry.node.position)
            return false
        }
        return true
    }

    private static func read(_ entries: [TomlEntry], _ file: String, _ reader: inout SettingsReader) -> Settings {
        func entry(_ name: String) -> TomlEntry? { entries.first { $0.key == name } }
        reader.refuseUnknown(entries, in: "", known: ["config_version", "this_node"] + SectionDescription.roots)
        var settings = Settings()
        settings.file = file
        settings.cluster = reader.read("cluster", entry("cluster"), base: settings.cluster)
        settings.membership = reader.read("membership", entry("membership"), base: settings.membership)
        settings.coordinator = reader.read("coordinator", entry("coordinator"), base: settings.coordinator)
        settings.keys = reader.read("keys", entry("keys"), base: settings.keys)
        settings.nodes = reader.readAll("node", entry("node"))
        if let entry = entry("this_node") { readThisNode(entry, into: &settings, &reader) }
        settings.apps = reader.readAll("app", entry("app"))
        for index in settings.apps.indices {
            AppCredentials.read(&settings.apps[index], &reader)
            settings.apps[index].isIdleEndBuiltIn = !reader.knows("app.\(settings.apps[index].name).end_after_idle_s")
        }
        settings.environments = readEnvironments(entry("environment"), &reader)
        settings.producers = reader.readAll("producer", entry("producer"))
        settings.admins = reader.readAll("admin", entry("admin"))
        settings.readers = reader.readAll("reader", entry("reader"))
        settings.delivery = reader.read("delivery", entry("delivery"), base: settings.delivery)
        settings.network = reader.read("network", entry("network"), base: settings.network)
        ProxySelection.read(into: &settings, &reader)
        settings.webhooks = WebhookSettings.readAll(entry("webhook"), &reader)
        settings.budgets = readBudgets(entry("budget"), &reader)
        settings.limits = reader.read("limits", entry("limits"), base: settings.limits)
        LegacySettings.readStorage(entry("storage"), into: &settings, &reader)
        settings.log = reader.read("log", entry("log"), base: settings.log)
        settings.simulator = reader.read("simulator", entry("simulator"), base: settings.simulator)
        for index in settings.apps.indices
        where AppCredentials.hasSimulatedAccount(settings.apps[index], settings) {
            settings.apps[index].fcmKeyFile = ""
        }
        settings.demo = reader.read("demo", entry("demo"), base: settings.demo)
        return settings
    }

    private static func readThisNode(_ entry: TomlEntry, into settings: inout Settings, _ reader: inout SettingsReader)
    {
        var node = reader.read("this_node", entry, base: NodeSettings())
        if let name = reader.nodeName(), settings.node(name) == nil {
            node.name = name
            settings.nodes = (settings.nodes + [node]).sorted { $0.name < $1.name }
        }
        settings.thisNode = node
    }

    private static func readEnvironments(_ entry: TomlEntry?, _ reader: inout SettingsReader) -> EnvironmentTable {
        var environments = EnvironmentTable()
        let entries = reader.table("environment", entry)
        reader.refuseUnknown(entries, in: "environment", known: PushEnvironment.allCases.map(\.rawValue))
        for environment in PushEnvironment.allCases {
            let name = environment.rawValue
            environments[environment] = reader.read(
                "environment.\(name)", entries.first { $0.key == name }, base: environments[environment])
        }
        return environments
    }

    private static func readBudgets(_ entry: TomlEntry?, _ reader: inout SettingsReader) -> Budgets {
        var budgets = Budgets()
        let entries = reader.table("budget", entry)
        reader.refuseUnknown(entries, in: "budget", known: ["app", "channel_stored", "channel_unstored"])
        func channel(_ name: String, _ base: BudgetSettings, _ reader: inout SettingsReader) -> BudgetSettings {
            var budget = reader.read(
                "budget.\(name)", entries.first { $0.key == name }, base: base, fields: BudgetSettings.channelFields)
            budget.reservePercent = budgets.app.reservePercent
            return budget
        }
        budgets.app = reader.read("budget.app", entries.first { $0.key == "app" }, base: budgets.app)
        budgets.channelStored = channel("channel_stored", budgets.channelStored, &reader)
        budgets.channelUnstored = channel("channel_unstored", budgets.channelUnstored, &reader)
        return budgets
    }
}
