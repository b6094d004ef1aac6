public import Cluster
public import Codes
public import LiveActivity
public import Wire

/// The part of the configuration that the gateway needs.
public struct GatewaySettings: Sendable {
    /// The node's name.
    public var node: String
    /// What `ready` says of the program and its version.
    public var software: String
    /// The cluster's name.
    public var cluster: String
    /// The names of the apps, by index.
    public var apps: [String]
    /// Who may use which app and name.
    public var access: AccessControl
    /// The limits of each caller, by name.
    public var limits: [String: CallerLimits] = [:]
    /// The limits of authenticated callers that are not listed in `limits`.
    public var otherLimits = CallerLimits.unlimited
    /// The linters that check payloads.
    public var linters: AppLinters
    /// Publishes that a session may have unanswered.
    public var credit = 1000
    /// Most sessions.
    public var sessionsMax = 1000
    /// Answers that may wait for disks before events are refused; the credit shrinks earlier.
    public var waitingMax = 65_536
    /// How long messages may be left to gather under a steady load, in milliseconds; 0: not at all.
    public var gatherMilliseconds: Int64 = 0
    /// A known fault, for the simulation.
    public var mutant: Mutant?

    /// Makes settings with the defaults above.
    public init(
        node: String, software: String, cluster: String, apps: [String], access: AccessControl, linters: AppLinters
    ) {
        self.node = node
        self.software = software
        self.cluster = cluster
        self.apps = apps
        self.access = access
        self.linters = linters
    }

    /// The linter for a name's payloads; fails if the app is unknown or the user may not use the name.
    public func linter(of target: Target, user: String, role: Role?) -> Result<PayloadLinter, Fault> {
        let name = target.name
        guard let app = apps.firstIndex(of: name.app) else { return .failure(Fault(.unknownApp, at: "app")) }
        guard access.allows(user: user, role: role, app: name.app, name: name.ownNameBytes) else {
            return .failure(Fault(.notAllowed, at: name.kind.name))
        }
        return .success(linters.linter(app: UInt16(app), name: name.ownNameBytes))
    }

    /// A user's limits. Without authentication the name is empty and there are no limits.
    func limits(of user: String) -> CallerLimits { user.isEmpty ? .unlimited : limits[user] ?? otherLimits }
}

/// The limits of one caller on a node, over all its connections.
public struct CallerLimits: Hashable, Sendable {
    /// Most sessions.
    public var sessions: Int
    /// Requests in a second.
    public var requestsPerSecond: Int
    /// Most names begun.
    public var names: Int
    /// Most tokens that belong to devices.
    public var deviceTokens: Int
    /// Most update tokens.
    public var updateTokens: Int
    /// Most channels made and not deleted, on all nodes.
    public var channels: Int

    /// Makes limits.
    public init(
        sessions: Int, requestsPerSecond: Int, names: Int, deviceTokens: Int, updateTokens: Int, channels: Int
    ) {
        self.sessions = sessions
        self.requestsPerSecond = requestsPerSecond
        self.names = names
        self.deviceTokens = deviceTokens
        self.updateTokens = updateTokens
        self.channels = channels
    }

    /// No limits, for unauthenticated callers on an insecure node.
    public static let unlimited = CallerLimits(
        sessions: .max, requestsPerSecond: .max, names: .max, deviceTokens: .max, updateTokens: .max, channels: .max)
}
