public import Cluster
public import Wire

extension Role {
    /// What each role may ask for: the one table of it, by which every request is judged with the certificate of the
    /// connection that it came on.
    public func has(_ right: Right) -> Bool {
        switch (self, right) {
        case (.producer, .speak), (.producer, .publish): true
        case (.reader, .speak), (.reader, .look): true
        case (.admin, _): true
        case (.producer, _), (.reader, _): false
        }
    }
}

/// Who may use which app and name: the [producer.NAME] and [admin.NAME] sections of the configuration.
public struct AccessControl: CallerRights {
    /// What one section lets its owner use.
    public struct Grant: Sendable {
        /// Apps by name; `*` for all.
        let apps: [String]
        /// Beginnings of names.
        let prefixes: [[UInt8]]
        /// Beginnings of the users whose devices' own tokens it may bring.
        let devices: [[UInt8]]
        /// Beginnings of the users on whose devices it may start activities.
        let starts: [[UInt8]]

        /// Whether its events make the channels that they are for.
        let makesChannels: Bool

        /// Makes a grant; an empty beginning fits everything.
        public init(
            apps: [String], prefixes: [String], devices: [String], starts: [String], makesChannels: Bool = false
        ) {
            self.makesChannels = makesChannels
            self.apps = apps
            self.prefixes = prefixes.map { Array($0.utf8) }
            self.devices = devices.map { Array($0.utf8) }
            self.starts = starts.map { Array($0.utf8) }
        }

        func covers(app: String, name: ArraySlice<UInt8>) -> Bool {
            covers(app: app) && prefixes.contains { name.starts(with: $0) }
        }

        func covers(app: String) -> Bool { apps.contains("*") || apps.contains(app) }
    }

    private let producers: [String: Grant]
    private let admins: [String: Grant]
    /// Readers that may see payloads.
    private let readers: [String: Grant]
    private let insecure: Bool

    /// `insecure`: nobody is authenticated, and everybody may do everything.
    public init(
        producers: [String: Grant], admins: [String: Grant], readers: [String: Grant] = [:], insecure: Bool
    ) {
        self.producers = producers
        self.admins = admins
        self.readers = readers
        self.insecure = insecure
    }

    /// Whether somebody who may look may see what phones show. `role` is nil for callers of other nodes.
    func showsPayloads(user: String, role: Role?, app: String, name: ArraySlice<UInt8>) -> Bool {
        if insecure { return true }
        let grants = [role == .reader ? nil : admins[user], role == .admin ? nil : readers[user]]
        return grants.contains { $0?.covers(app: app, name: name) == true }
    }

    /// Whether this user may bring and remove the tokens that belong to the devices of `owner` and to no name.
    func allows(user: String, role: Role?, app: String, devicesOf owner: [UInt8]) -> Bool {
        allows(user, role, app, \.devices, of: owner)
    }

    /// Whether this user may start activities on the devices of `owner`. Whose name the activity has says nothing of
    /// that: a start rings on a phone that never asked for it.
    func allows(user: String, role: Role?, app: String, startsFor owner: [UInt8]) -> Bool {
        allows(user, role, app, \.starts, of: owner)
    }

    /// Whether an event of this user makes the channel that it is for.
    func makesChannels(user: String, role: Role?) -> Bool {
        role == .producer && producers[user]?.makesChannels == true
    }

    /// Whether any name of the app may be this user's.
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

    /// What another node says of a caller is his name. It may do what the configuration of this node lets a producer or
    /// an admin of that name do.
    public func allowsForwarded(user: String, app: String, name: ArraySlice<UInt8>) -> Bool {
        allows(user: user, role: .producer, app: app, name: name)
            || allows(user: user, role: .admin, app: app, name: name)
    }

    /// The same for the tokens that belong to the devices of `owner`.
    public func allowsForwarded(user: String, app: String, devicesOf owner: [UInt8]) -> Bool {
        allows(user: user, role: .producer, app: app, devicesOf: owner)
            || allows(user: user, role: .admin, app: app, devicesOf: owner)
    }

    /// The same for activities that start on the devices of `owner`.
    public func allowsForwarded(user: String, app: String, startsFor owner: [UInt8]) -> Bool {
        allows(user: user, role: .producer, app: app, startsFor: owner)
            || allows(user: user, role: .admin, app: app, startsFor: owner)
    }

    /// Whether another node's caller may do what only admins may.
    func isAdmin(forwarded user: String) -> Bool { insecure || admins[user] != nil }

    /// Whether this user may touch this name of this app. Without authentication everybody may.
    func allows(user: String, role: Role?, app: String, name: ArraySlice<UInt8>) -> Bool {
        if insecure { return true }
        switch role {
        case .producer: return producers[user]?.covers(app: app, name: name) ?? false
        case .admin: return admins[user]?.covers(app: app, name: name) ?? false
        case .reader, nil: return false
        }
    }
}
