package import CarillonActivityTypes
package import Codes
package import LiveActivity
package import Wire

/// The part of the configuration that the gateway needs.
package struct GatewaySettings: Sendable {
    /// The node's name.
    package var node: String
    /// The program's name and version, which the `ready` response to a `hello` reports.
    package var software: String
    /// The cluster's name.
    package var cluster: String
    /// The names of the apps, by index.
    package var apps: [String]
    /// The APNs environments of each app that can send to both sandbox and production, by app index.
    package var appEnvironments: [UInt16: AppEnvironments] = [:]
    /// The apps that also send to Android.
    package var androidApps: Set<UInt16> = []
    /// The name of the start attribute that holds a card's link, by app index, for the apps that set `card_attribute`.
    package var linkAttributes: [UInt16: String] = [:]
    /// The owner's setting, which decides a note of an ack.
    package var repeatsPriority5: Bool = false
    /// Who may use which app and name.
    package var access: AccessControl
    /// The limits of each caller, by name.
    package var limits: [String: CallerLimits] = [:]
    /// The limits of authenticated callers that are not listed in `limits`.
    package var otherLimits = CallerLimits.unlimited
    /// The linters that check payloads.
    package var linters: AppLinters
    /// How many publishes a session may have unanswered, unless `Backpressure` has lowered that.
    package var credit = 1000
    /// The most sessions on this node (`limits.producers`). Authenticated readers and admins may exceed it.
    package var sessionsMax = 1000
    /// How many responses may wait for disk writes before events are refused. `credit` shrinks earlier.
    package var waitingMax = 65_536
    /// How long a listener under steady load may leave messages unread, to read more at once; 0 turns that off.
    package var gatherMilliseconds: Int64 = 0
    /// `Ready.frameBytesMax`.
    package var loweredFrameBytes: Int?

    /// Makes settings whose other properties have their defaults.
    package init(
        node: String, software: String, cluster: String, apps: [String], access: AccessControl, linters: AppLinters
    ) {
        self.node = node
        self.software = software
        self.cluster = cluster
        self.apps = apps
        self.access = access
        self.linters = linters
    }

    /// The linter for a name's payloads; fails if the app is unknown or the caller may not use the name.
    package func linter(of target: Target, user: String, role: Role?) -> Result<PayloadLinter, Fault> {
        let name = target.name
        guard let app = apps.firstIndex(of: name.app) else { return .failure(Fault(.unknownApp, at: "app")) }
        guard access.allows(user: user, role: role, app: name.app, name: name.ownNameBytes) else {
            return .failure(Fault(.notAllowed, at: name.kind.name))
        }
        return .success(linters.linter(app: UInt16(app), name: name.ownNameBytes))
    }

    /// Whether a reader or admin may see the payloads of every name in an app.
    package func showsAllPayloads(of app: String, user: String, role: Role?) -> Bool {
        (role == .reader || role == .admin) && access.showsPayloads(user: user, role: role, app: app, name: [])
    }

    package func environments(ofApp app: UInt16) -> AppEnvironments { appEnvironments[app] ?? AppEnvironments() }

    /// The limits of the caller named `user`. Without authentication the name is empty and there are no limits.
    func limits(of user: String) -> CallerLimits { user.isEmpty ? .unlimited : limits[user] ?? otherLimits }
}

/// The limits of one caller on a node, over all its connections.
package struct CallerLimits: Hashable, Sendable {
    /// The most sessions that the caller may have open (the `connections` setting).
    package var sessions: Int
    /// The most requests per second. An expensive request counts as several (`RequestTraits.weight`).
    package var requestsPerSecond: Int
    /// The most keys that the caller may create.
    package var names: Int
    /// The most device tokens, such as push-to-start tokens, that the caller may have registered.
    package var deviceTokens: Int
    /// The most update tokens that the caller may have registered.
    package var updateTokens: Int
    /// The most channels that the caller may have created and not deleted, in the whole cluster.
    package var channels: Int

    package init(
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
    package static let unlimited = CallerLimits(
        sessions: .max, requestsPerSecond: .max, names: .max, deviceTokens: .max, updateTokens: .max, channels: .max)
}
