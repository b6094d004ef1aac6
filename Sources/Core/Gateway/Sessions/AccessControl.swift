import CarillonActivityTypes
package import Wire

extension Role {
    /// Whether this role has a right. Every request is checked against this one table, with the role of its caller's
    /// certificate or token.
    package func has(_ right: Right) -> Bool {
        switch (self, right) {
        case (.producer, .speak), (.producer, .publish): true
        case (.reader, .speak), (.reader, .inspect): true
        case (.admin, _): true
        case (.producer, _), (.reader, _): false
        }
    }
}

/// Who may use which app and name: the [producer.NAME] and [admin.NAME] sections of the configuration.
package struct AccessControl: CallerRights {
    /// The rights that one configuration section grants.
    package struct Grant: Sendable {
        /// The names of the apps that the caller may use; `*` stands for all.
        let apps: [String]
        /// Prefixes of the activity and channel names that the caller may use.
        let prefixes: [[UInt8]]
        /// Prefixes of the users whose device tokens the caller may register.
        let devices: [[UInt8]]
        /// Prefixes of the users on whose devices the caller may start activities.
        let starts: [[UInt8]]
        /// Prefixes of the topics that the caller may list and make devices follow.
        let managedTopics: [[UInt8]]
        /// Prefixes of the topics on whose devices the caller may start activities.
        let startedTopics: [[UInt8]]

        /// Whether the caller's events create missing channels.
        let makesChannels: Bool

        /// Makes a grant; an empty prefix matches everything. Without `topics`, the caller gets all topics if it has a
        /// right for all users, and otherwise none, because a topic can contain any user.
        package init(
            apps: [String], prefixes: [String], devices: [String], starts: [String], topics: [String]? = nil,
            makesChannels: Bool = false
        ) {
            self.makesChannels = makesChannels
            self.apps = apps
            self.prefixes = prefixes.map { Array($0.utf8) }
            self.devices = devices.map { Array($0.utf8) }
            self.starts = starts.map { Array($0.utf8) }
            managedTopics = (topics ?? devices.filter(\.isEmpty)).map { Array($0.utf8) }
            startedTopics = (topics ?? starts.filter(\.isEmpty)).map { Array($0.utf8) }
        }

        func covers(app: String, name: ArraySlice<UInt8>) -> Bool {
            covers(app: app) && prefixes.contains { name.starts(with: $0) }
        }

        func covers(app: String) -> Bool { apps.contains("*") || apps.contains(app) }
    }

    private let producers: [String: Grant]
    private let admins: [String: Grant]
    /// The apps and names whose payloads each reader may see, by the reader's name.
    private let readers: [String: Grant]
    /// The names of the readers that may export.
    private let exporters: Set<String>
    private let insecure: Bool

    /// Takes the grants by caller name. With `insecure`, nobody is authenticated, and everybody may do everything.
    package init(
        producers: [String: Grant], admins: [String: Grant], readers: [String: Grant] = [:],
        exporters: Set<String> = [], insecure: Bool
    ) {
        self.exporters = exporters
        self.producers = producers
        self.admins = admins
        self.readers = readers
        self.insecure = insecure
    }

    /// Whether the request is an export, and the caller a reader that may export. `role` is nil for forwarded requests.
    func isReadersExport(_ request: ProducerMessage, user: String, role: Role?) -> Bool {
        role ?? .reader == .reader && request.isExport && exporters.contains(user)
    }

    /// Whether a reader or admin may see the payloads of an activity or channel. `role` is nil for forwarded requests.
    func showsPayloads(user: String, role: Role?, app: String, name: ArraySlice<UInt8>) -> Bool {
        if insecure { return true }
        let grants = [role == .reader ? nil : admins[user], role == .admin ? nil : readers[user]]
        return grants.contains { $0?.covers(app: app, name: name) == true }
    }

    /// Whether the caller `user` may register and remove the device tokens of the app's user `owner`.
    func allows(user: String, role: Role?, app: String, devicesOf owner: [UInt8]) -> Bool {
        allows(user, role, app, \.devices, of: owner)
    }

    /// Whether the caller `user` may start activities on the devices of the app's user `owner`. The right to the
    /// activity's name is not enough, because a start alerts a phone that never asked for it.
    func allows(user: String, role: Role?, app: String, startsFor owner: [UInt8]) -> Bool {
        allows(user, role, app, \.starts, of: owner)
    }

    /// Whether the caller `user` may start activities on the devices that follow `topic`.
    func allows(user: String, role: Role?, app: String, startsTopic topic: [UInt8]) -> Bool {
        allows(user, role, app, \.startedTopics, of: topic)
    }

    /// What a producer or admin may do with the devices and topics of an app.
    func deviceRights(user: String, isAdmin: Bool, app: String) -> DeviceRights {
        if insecure { return DeviceRights(caller: user, users: [[]], topics: [[]]) }
        guard let grant = isAdmin ? admins[user] : producers[user], grant.covers(app: app) else {
            return DeviceRights(caller: user, users: [], topics: [])
        }
        return DeviceRights(caller: user, users: grant.devices, topics: grant.managedTopics)
    }

    /// The prefixes of the names that a producer or admin may use in an app.
    func prefixes(user: String, isAdmin: Bool, app: String) -> [[UInt8]] {
        if insecure { return [[]] }
        guard let grant = isAdmin ? admins[user] : producers[user], grant.covers(app: app) else { return [] }
        return grant.prefixes
    }

    /// Whether an event of this producer creates its channel if that does not exist (`makes_channels`).
    func makesChannels(user: String, role: Role?) -> Bool {
        role == .producer && producers[user]?.makesChannels == true
    }

    /// Whether the caller's grant includes the app, whatever its prefixes.
    func covers(user: String, role: Role?, app: String) -> Bool {
        let grant = role == .producer ? producers[user] : role == .admin ? admins[user] : nil
        return insecure || grant?.covers(app: app) == true
    }

    private func allows(
        _ user: String, _ role: Role?, _ app: String, _ right: KeyPath<Grant, [[UInt8]]>, of owner: [UInt8]
    ) -> Bool {
        if insecure { return true }
        let grant =
            switch role {
            case .producer: producers[user]
            case .admin: admins[user]
            case .reader, nil: nil as Grant?
            }
        guard let grant, grant.covers(app: app) else { return false }
        return grant[keyPath: right].contains { owner.starts(with: $0) }
    }

    /// Whether the caller of a forwarded request may use a name. The role is not forwarded, so the caller gets the
    /// rights that this node's configuration gives a producer or an admin called `user`.
    package func allowsForwarded(user: String, app: String, name: ArraySlice<UInt8>) -> Bool {
        allows(user: user, role: .producer, app: app, name: name)
            || allows(user: user, role: .admin, app: app, name: name)
    }

    /// Whether the caller of a forwarded request may manage the device tokens of `owner`, as a producer or an admin.
    package func allowsForwarded(user: String, app: String, devicesOf owner: [UInt8]) -> Bool {
        allows(user: user, role: .producer, app: app, devicesOf: owner)
            || allows(user: user, role: .admin, app: app, devicesOf: owner)
    }

    /// Whether the caller of a forwarded request may start activities for `owner`, as a producer or an admin.
    package func allowsForwarded(user: String, app: String, startsFor owner: [UInt8]) -> Bool {
        allows(user: user, role: .producer, app: app, startsFor: owner)
            || allows(user: user, role: .admin, app: app, startsFor: owner)
    }

    /// Whether the caller of a forwarded request may start activities for `topic`, as a producer or an admin.
    package func allowsForwarded(user: String, app: String, startsTopic topic: [UInt8]) -> Bool {
        allows(user: user, role: .producer, app: app, startsTopic: topic)
            || allows(user: user, role: .admin, app: app, startsTopic: topic)
    }

    /// Whether the caller `user` may see that a start is for the app's user `owner`. It may if it can start activities
    /// for `owner` or manage their devices.
    func shows(user owner: String, to user: String, app: String) -> Bool {
        allowsForwarded(user: user, app: app, startsFor: Array(owner.utf8))
            || allowsForwarded(user: user, app: app, devicesOf: Array(owner.utf8))
    }

    /// Whether the caller may see that a start is for `topic`. It may if it can start or manage that topic.
    func shows(topic: [UInt8], to user: String, app: String) -> Bool {
        allowsForwarded(user: user, app: app, startsTopic: topic)
            || [Role.producer, .admin].contains { allows(user, $0, app, \.managedTopics, of: topic) }
    }

    /// Whether an admin's section leaves out the app. One without a section is not confined to any.
    func confines(admin user: String, from app: String) -> Bool { !insecure && admins[user]?.covers(app: app) == false }

    /// Whether the caller of a forwarded request is configured as an admin on this node. Always true if `insecure`.
    func isAdmin(forwarded user: String) -> Bool { insecure || admins[user] != nil }

    /// Whether this caller may use an activity or channel name of this app. Without authentication everybody may.
    func allows(user: String, role: Role?, app: String, name: ArraySlice<UInt8>) -> Bool {
        if insecure { return true }
        switch role {
        case .producer: return producers[user]?.covers(app: app, name: name) ?? false
        case .admin: return admins[user]?.covers(app: app, name: name) ?? false
        case .reader, nil: return false
        }
    }
}
