package import CarillonDelivery
package import CarillonPrimitives
package import Codes

/// The APNs environment of an app. Tokens, channels and signing keys are valid in only one (Docs/APNs.md 1.1).
package enum APNsEnvironment: String, Sendable, Hashable, CaseIterable {
    /// App Store and TestFlight builds.
    case production
    /// Debug builds.
    case sandbox
    /// The simulator of this project.
    case simulator

    /// Where pushes and broadcasts go.
    package var sendEndpoint: APNsEndpoint {
        switch self {
        case .production: APNsEndpoint(host: "api.push.apple.com", port: 443)
        case .sandbox: APNsEndpoint(host: "api.sandbox.push.apple.com", port: 443)
        case .simulator: APNsEndpoint(host: "localhost", port: 8443)
        }
    }

    /// The host and port for managing channels, which differ from those for pushes.
    package var manageEndpoint: APNsEndpoint {
        switch self {
        case .production: APNsEndpoint(host: "api-manage-broadcast.push.apple.com", port: 2196)
        case .sandbox: APNsEndpoint(host: "api-manage-broadcast.sandbox.push.apple.com", port: 2195)
        case .simulator: APNsEndpoint(host: "localhost", port: 8444)
        }
    }

    /// The environment that a token probably belongs to if APNs rejects it in this one.
    var other: APNsEnvironment {
        switch self {
        case .production: .sandbox
        case .sandbox, .simulator: .production
        }
    }
}

/// A host and a port.
package struct APNsEndpoint: Sendable, Hashable {
    /// Name or address; resolved anew for each connection.
    package var host: String
    /// TCP port. Apple also takes pushes on 2197, for firewalls that block 443.
    package var port: UInt16
    /// The HTTP CONNECT proxy through which the host is reached; nil to connect directly.
    package var proxy: APNsProxy?

    /// Makes an endpoint.
    package init(host: String, port: UInt16) {
        self.host = host
        self.port = port
    }
}

/// One app: a bundle ID in one environment with its credentials, hosts and limits.
package struct APNsApp: Sendable, Hashable {
    /// The app's bundle ID as registered with Apple, without a suffix such as `.push-type.liveactivity`.
    package var bundleID: String
    /// The APNs environment, which chooses the default hosts and ports.
    package var environment: APNsEnvironment
    /// Path of the .p8 file.
    package var keyFile: String
    /// The signing key itself, which takes precedence over `keyFile`.
    package var key: Secret?
    /// The file or variable that holds the signing key, for error messages.
    package var keyPlace: String { key?.description ?? keyFile }
    /// The ten-character ID of the .p8 key, from Apple's developer site.
    package var keyID: String
    /// The ten-character ID of the Apple Developer team that owns the key.
    package var teamID: String
    /// Host and port for pushes.
    package var send: APNsEndpoint
    /// The host and port for broadcasts; nil to use `send`. Apple's pages disagree about this host (Docs/APNs.md 1.1).
    package var broadcast: APNsEndpoint?
    /// Host and port for channel operations.
    package var manage: APNsEndpoint
    /// PEM file of trusted roots; nil: those of the system.
    package var caFile: String?
    /// Name that the server certificate must carry; nil: the host.
    package var serverName: String?
    /// Most connections for proven tokens and channels, over all loops, but at least one per loop. The app's other
    /// pools, such as that for new tokens, are counted separately. 1 to 1000.
    package var connections: Int
    /// Most streams used on one connection, whatever the peer allows. 1 to 10,000.
    package var streamsPerConnection: Int
    /// How many connections each `ConnectionPool` of each loop may open at once before `connectionsPerMinute` applies.
    /// APNs treats frequent reconnecting as an attack (Docs/APNs.md 1.6). 1 to 10,000.
    package var connectionBurst = 12
    /// New connections per minute after the burst. 1 to 10,000.
    package var connectionsPerMinute = 12

    /// Makes an app. If `send` or `manage` is nil, it gets the default endpoint of its environment.
    package init(
        bundleID: String, environment: APNsEnvironment, keyFile: String, keyID: String, teamID: String,
        send: APNsEndpoint? = nil, broadcast: APNsEndpoint? = nil, manage: APNsEndpoint? = nil, caFile: String? = nil,
        serverName: String? = nil,
        connections: Int = 4, streamsPerConnection: Int = 1000
    ) {
        self.bundleID = bundleID
        self.environment = environment
        self.keyFile = keyFile
        self.keyID = keyID
        self.teamID = teamID
        self.send = send ?? environment.sendEndpoint
        self.broadcast = broadcast
        self.manage = manage ?? environment.manageEndpoint
        self.caFile = caFile
        self.serverName = serverName
        self.connections = connections
        self.streamsPerConnection = streamsPerConnection
    }

    /// Where broadcasts go.
    var broadcastEndpoint: APNsEndpoint { broadcast ?? send }
}

/// Everything `ProviderService` is told at its start.
package struct APNsSettings: Sendable, Hashable {
    /// The apps; a `Destination.app` is an index into this list.
    package var apps: [APNsApp]
    /// The settings for each app's second APNs environment (sandbox or production), by index into `apps`.
    package var otherEnvironments: [Int: APNsApp] = [:]
    /// The FCM settings of each app that sends to Android, by index into `apps`.
    package var android: [Int: FCMApp] = [:]
    /// Threads for sending. 1 to 64.
    package var loops: Int = 1
    /// How long a response may take before the stream is cancelled, in milliseconds. 100 to 600,000.
    package var requestTimeoutMilliseconds: Int64 = Sender.usualTimeoutMilliseconds
    /// How long the DNS lookup, connecting and the handshake may take together, in milliseconds. 100 to 600,000.
    package var connectTimeoutMilliseconds: Int64 = 10_000
    /// How long the first attempt to connect may take. It doubles with each failure, up to
    /// `connectTimeoutMilliseconds`. 100 to 600,000.
    package var firstConnectTimeoutMilliseconds: Int64 = 3_000
    /// The age at which a provider token is renewed. It is clamped to between 20 and 55 minutes.
    package var tokenRenewalMilliseconds: Int64 = 45 * 60_000
    /// The most offers that may wait in each sending loop's mailbox. 1 to 10,000,000.
    package var offersMax: Int = 100_000
    /// Most destinations that each loop keeps lanes for. 1 to 10,000,000.
    package var lanesMax: Int = 4_000_000
    /// Whether tokens use separate connections until APNs has accepted them, because APNs closes connections that carry
    /// many bad tokens.
    package var provesTokens = true
    /// How long an idle connection may be silent before it gets a PING, in milliseconds. This keeps NAT mappings alive;
    /// Apple finds an hour fine (Docs/APNs.md 1.6). 100 to 3,600,000.
    package var pingAfterIdleMilliseconds: Int64 = 60_000
    /// How long an idle connection may be silent before the next request waits for a PING to be answered, in
    /// milliseconds. 1 to 3,600,000.
    package var quietAfterMilliseconds: Int64 = 3_000
    /// Silence with requests in flight after which a PING is sent, in milliseconds. Keep its sum with
    /// `pongTimeoutMilliseconds` below the request time-out, so that a dead connection is found before its requests
    /// time out one by one. 100 to 600,000.
    package var pingAfterSilenceMilliseconds: Int64 = 3_000
    /// How long the response to a PING may take, in milliseconds; then the connection is replaced. 100 to 600,000.
    package var pongTimeoutMilliseconds: Int64 = 5_000
    /// How long a sending loop under load may wait for more pushes, so that they share a TLS record and a system call.
    /// The first push after a pause leaves at once. 0 to 5000.
    package var coalescingMicroseconds: Int64 = 500

    /// The end of the initial lease until `ProviderService.lease` is called: `.distantFuture` if leases are not used, 0
    /// on a node that needs one.
    package var leasedUntilBootMilliseconds: BootTime = .distantFuture
    /// The rate limit of each app over all loops. The default is effectively unlimited.
    package var appBudget = Budget(capacity: .max, refillPerSecond: .max)

    /// Makes settings for these apps, with the default for everything else.
    package init(apps: [APNsApp]) { self.apps = apps }

    /// Returns a fault for each invalid setting, with a place such as `apps[0].keyID`; empty if all are valid.
    package func problems() -> [Fault] {
        var problems: [Fault] = []
        func check(_ holds: Bool, _ place: String, _ detail: String) {
            if !holds { problems.append(Fault(.apnsSettingsInvalid, detail, at: place)) }
        }
        check(!apps.isEmpty && apps.count <= 65_536, "apps", "between 1 and 65536 apps")
        check((1...64).contains(loops), "loops", "must be 1 to 64")
        check((100...600_000).contains(requestTimeoutMilliseconds), "requestTimeoutMilliseconds", "100 to 600000")
        check((100...600_000).contains(connectTimeoutMilliseconds), "connectTimeoutMilliseconds", "100 to 600000")
        check(
            (100...600_000).contains(firstConnectTimeoutMilliseconds), "firstConnectTimeoutMilliseconds",
            "100 to 600000")
        check((100...3_600_000).contains(pingAfterIdleMilliseconds), "pingAfterIdleMilliseconds", "100 to 3600000")
        check((1...3_600_000).contains(quietAfterMilliseconds), "quietAfterMilliseconds", "1 to 3600000")
        check((100...600_000).contains(pingAfterSilenceMilliseconds), "pingAfterSilenceMilliseconds", "100 to 600000")
        check((100...600_000).contains(pongTimeoutMilliseconds), "pongTimeoutMilliseconds", "100 to 600000")
        check((1...10_000_000).contains(offersMax), "offersMax", "must be 1 to 10000000")
        check((1...10_000_000).contains(lanesMax), "lanesMax", "must be 1 to 10000000")
        check((0...5000).contains(coalescingMicroseconds), "coalescingMicroseconds", "must be 0 to 5000")
        for (index, app) in apps.enumerated() {
            let place = "apps[\(index)]"
            check(Self.isBundleID(app.bundleID), place + ".bundleID", "letters, digits, hyphens and dots only")
            check(Self.isIdentifier(app.keyID), place + ".keyID", "1 to 64 letters and digits")
            check(Self.isIdentifier(app.teamID), place + ".teamID", "1 to 64 letters and digits")
            check((1...1000).contains(app.connections), place + ".connections", "must be 1 to 1000")
            check((1...10_000).contains(app.streamsPerConnection), place + ".streamsPerConnection", "1 to 10000")
            check((1...10_000).contains(app.connectionBurst), place + ".connectionBurst", "1 to 10000")
            check((1...10_000).contains(app.connectionsPerMinute), place + ".connectionsPerMinute", "1 to 10000")
            check(!app.send.host.isEmpty && app.send.port > 0, place + ".send", "host and port")
            check(!app.manage.host.isEmpty && app.manage.port > 0, place + ".manage", "host and port")
        }
        return problems
    }

    /// Whether the text has 1 to 155 letters, digits, hyphens and dots, so that it is safe in a path and a header.
    private static func isBundleID(_ text: String) -> Bool {
        !text.isEmpty && text.utf8.count <= 155
            && text.utf8.allSatisfy { isAlphanumeric($0) || $0 == UInt8(ascii: "-") || $0 == UInt8(ascii: ".") }
    }

    private static func isIdentifier(_ text: String) -> Bool {
        (1...64).contains(text.utf8.count) && text.utf8.allSatisfy(isAlphanumeric)
    }

    private static func isAlphanumeric(_ byte: UInt8) -> Bool {
        (0x30...0x39).contains(byte) || (0x41...0x5A).contains(byte) || (0x61...0x7A).contains(byte)
    }
}
