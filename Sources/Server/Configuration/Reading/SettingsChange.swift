/// Splits a reloaded configuration into changes that apply at once and changes that need a restart.
///
/// Rights, apps, schemas, provider keys and `cluster_per_second` limits apply at once. Everything else decides how
/// threads, sockets and disks were set up, so it waits for a restart.
///
/// Invariants:
/// - Every running app keeps its index in `settings.apps`. New apps are appended, and a removed app stays until the
///   restart.
/// - A running app keeps its environment. If the file changes it, the app also keeps its bundle ID and credentials
///   until the restart.
package struct SettingsChange: Sendable, Hashable {
    /// The settings now in effect: the old ones plus the changes that apply at once.
    package let settings: Settings
    /// The names of the changed settings and sections that apply at once, such as `producer.scores.prefixes`.
    package let changed: [String]
    /// The names of the changed settings and sections that need a restart.
    package let waiting: [String]
    /// The new settings of the apps whose change of environment waits for a restart. Their provider keys must not be
    /// used yet.
    package let moving: [AppSettings]

    /// Compares the settings in effect on the node named `node` with the newly read ones.
    package init(from old: Settings, to new: Settings, node: String) {
        var settings = old
        let oldApps: [String: AppSettings] = Self.byName(old.apps)
        let newApps: [String: AppSettings] = Self.byName(new.apps)
        settings.producers = new.producers
        settings.admins = new.admins
        settings.readers = new.readers
        settings.apps = old.apps.map { app in
            guard var read = newApps[app.name] else { return app }
            read.fcmToGoogle = app.fcmToGoogle
            guard read.environment != app.environment else { return read }
            // The app keeps its old APNs environment until the restart. It also keeps its old bundle ID and
            // credentials, because the new ones may be valid only in the new environment.
            read.environment = app.environment
            read.bundleID = app.bundleID
            read.teamID = app.teamID
            read.keyID = app.keyID
            read.keyFile = app.keyFile
            read.otherKeyID = app.otherKeyID
            read.otherKeyFile = app.otherKeyFile
            read.fcmKeyFile = app.fcmKeyFile
            read.fcmKey = app.fcmKey
            return read
        }
        // Every part of the node identifies an app by its index, so new apps are appended.
        settings.apps += new.apps.filter { oldApps[$0.name] == nil }
        settings.budgets.app.clusterPerSecond = new.budgets.app.clusterPerSecond
        settings.weakSecrets = new.weakSecrets
        self.settings = settings
        moving = new.apps.filter { oldApps[$0.name]?.environment ?? $0.environment != $0.environment }
        changed =
            Self.differences("app", old.apps, settings.apps)
            + Self.differences("producer", old.producers, new.producers)
            + Self.differences("admin", old.admins, new.admins)
            + Self.differences("reader", old.readers, new.readers)
            + Self.differences("budget.app", old.budgets.app, settings.budgets.app)
        waiting = Self.differences("app", settings.apps, new.apps) + Self.fixed(settings, new, node)
    }

    /// Returns the names of the changed settings outside `[app.NAME]` that need a restart of `node`. Other nodes
    /// announce their own addresses, so their sections matter only when they change the list of voters.
    private static func fixed(_ old: Settings, _ new: Settings, _ node: String) -> [String] {
        var keys = differences("cluster", old.cluster, new.cluster)
        if old.voters != new.voters, !keys.contains("cluster.voters") { keys.append("cluster.voters") }
        keys += differences("membership", old.membership, new.membership)
        keys += differences("coordinator", old.coordinator, new.coordinator)
        keys += differences("keys", old.keys, new.keys)
        keys += differences("node", old.nodes.filter { $0.name == node }, new.nodes.filter { $0.name == node })
        for environment in PushEnvironment.allCases {
            keys += differences(
                "environment.\(environment.rawValue)", old.environments[environment], new.environments[environment])
        }
        keys += differences("delivery", old.delivery, new.delivery)
        keys += differences("budget.app", old.budgets.app, new.budgets.app)
        for (name, path) in [("channel_stored", \Budgets.channelStored), ("channel_unstored", \.channelUnstored)] {
            keys += differences(
                "budget.\(name)", old.budgets[keyPath: path], new.budgets[keyPath: path],
                fields: BudgetSettings.channelFields)
        }
        keys += differences("network", old.network, new.network)
        if old.network.proxy != new.network.proxy, !keys.contains("network.proxy") { keys.append("network.proxy") }
        keys += differences("webhook", old.webhooks, new.webhooks)
        keys += differences("limits", old.limits, new.limits)
        keys += differences("storage", old.storage, new.storage)
        keys += differences("log", old.log, new.log)
        // A container stores and revokes these only when it starts. Only an admin's token goes with its section.
        let added: Set<FurtherSecret> = Set(new.furtherSecrets).subtracting(old.furtherSecrets)
        let removed: Set<FurtherSecret> = Set(old.furtherSecrets).subtracting(new.furtherSecrets)
        keys += added.union(removed.filter { $0.kind != .adminToken }).map(\.variable).sorted()
        return keys
    }

    private static func differences<Section: SettingsSection>(
        _ path: String, _ old: Section, _ new: Section, fields: [Field<Section>] = Section.fields
    ) -> [String] {
        fields.filter { $0.get(old) != $0.get(new) }.map { "\(path).\($0.name)" }
    }

    private static func byName<Section: NamedSection>(_ sections: [Section]) -> [String: Section] {
        Dictionary(sections.map { ($0.name, $0) }) { first, _ in first }
    }

    /// Returns the names of the settings that differ between two lists of named sections. An added or removed section
    /// appears once, as `path.NAME`.
    private static func differences<Section: NamedSection>(
        _ path: String, _ old: [Section], _ new: [Section]
    ) -> [String] {
        let old: [String: Section] = byName(old)
        let new: [String: Section] = byName(new)
        return Set(old.keys).union(new.keys).sorted().flatMap { name -> [String] in
            guard let before = old[name], let now = new[name] else { return ["\(path).\(name)"] }
            return differences("\(path).\(name)", before, now)
        }
    }
}
