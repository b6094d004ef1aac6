internal import CarillonAPNs
internal import CarillonActivityTypes
internal import CarillonCluster
internal import CarillonConfiguration
internal import CarillonConsensus
internal import CarillonCoordination
internal import CarillonDelivery
internal import CarillonGateway
internal import CarillonMembership
import CarillonPrimitives
internal import CarillonReplication
internal import CarillonStorage
internal import CarillonTelemetry
internal import Codes
import Loops
internal import Messaging
internal import Wire

/// Derives an owner's settings from the configuration. The pure modules do not know cluster.toml.
extension OwnerSettings {
    init(_ settings: Settings) {
        self.init(apps: settings.apps.map(\.name))
        keysMax = settings.limits.keys
        followingMemory = settings.limitsFollowingMemory
        quotas = settings.quotas
        tokensPerActivityMax = settings.limits.tokensPerActivity
        tokensMax = settings.limits.updateTokens
        startsPerProducerMax = settings.producers.map(\.limits.updateTokens).max() ?? startsPerProducerMax
        deviceTokensMax = settings.limits.deviceTokens
        topicStartsMax = settings.limits.topicStarts
        startsPerDeviceHourMax = settings.limits.startsPerDeviceHour
        startTokenWaitMilliseconds = Int64(settings.delivery.startTokenWaitMilliseconds)
        lateStartMilliseconds = Int64(settings.delivery.lateStartMilliseconds)
        func apps(with flag: (AppSettings) -> Bool) -> Set<UInt16> {
            Set(settings.apps.indices.filter { flag(settings.apps[$0]) }.map { UInt16($0) })
        }
        exclusiveApps = apps(with: \.exclusiveChannels)
        androidApps = apps(with: \.sendsToAndroid)
        appsReusingIDs = apps(with: \.reusesEventIDs)
        appsReservingChannels = apps(with: \.reservesChannels)
        for (index, app) in settings.apps.enumerated() where app.tracksCards {
            cardPolicies[UInt16(index)] = CardPolicy(
                renewAfterMilliseconds: Int64(app.renewAfterMilliseconds),
                attribute: app.cardAttribute.isEmpty ? nil : app.cardAttribute)
        }
        activityKeepMilliseconds = Int64(settings.storage.activityKeepMilliseconds)
        repeatsPriority5 = settings.budgets.app.repeatsPriority5
        for (index, app) in settings.apps.enumerated() where !app.lifecycleValues.isEmpty {
            lifecycles[UInt16(index)] = LifecycleOptions(
                staleAfterSeconds: Int32(app.staleAfterSeconds), dismissAfterSeconds: Int32(app.dismissAfterSeconds),
                endAfterIdleSeconds: Int32(app.endAfterIdleSeconds),
                startExpirationSeconds: Int32(app.startExpirationSeconds))
            if app.isIdleEndBuiltIn { appsWithBuiltInIdleTime.insert(UInt16(index)) }
        }
        for (index, app) in settings.apps.enumerated() where app.deleteChannelsAfterMilliseconds > 0 {
            endedChannelMilliseconds[UInt16(index)] = Int64(app.deleteChannelsAfterMilliseconds)
        }
        for (index, app) in settings.apps.enumerated() {
            // The checksum covers the settings that decide whether APNs knows a device token. The signing key is left
            // out, because APNs reports a wrong key as such and does not blame the token.
            let host = settings.environments[app.environment].sendHost
            appChecksums[UInt16(index)] = Self.appChecksum([app.environment.rawValue, host, app.bundleID, app.teamID])
            channelScopes[UInt16(index)] = ChannelScope(
                environment: app.environment.rawValue, bundleID: app.bundleID,
                isSimulator: app.environment == .simulator)
            appEnvironments[UInt16(index)] = settings.inOtherEnvironment(app).map {
                AppEnvironments(other: $0.environment == .sandbox ? .sandbox : .production)
            }
        }
        traces = true
        emitsFeedback = !settings.webhooks.isEmpty
    }
}

extension NodeCoreSettings {
    /// Derives the settings of one node's core.
    init(_ settings: Settings, _ node: NodeSettings) {
        self.init(
            core: OwnerSettings(settings), clusterName: settings.cluster.name, voters: settings.voters,
            seeds: Self.seeds(settings, besides: node))
        admission = AdmissionSettings(settings)
        ceilings = settings.ceilings
        outline = settings.outline
        membership = GossipSettings(settings.membership)
        let coordination = settings.coordinator
        consensus.electionMilliseconds =
            Int64(coordination.electionMilliseconds)...Int64(coordination.electionMaxMilliseconds)
        consensus.heartbeatMilliseconds = Int64(coordination.heartbeatMilliseconds)
        coordinator = CarillonCoordination.CoordinatorSettings(
            leaseMilliseconds: Int64(coordination.leaseMilliseconds),
            rebalanceAfterMilliseconds: Int64(coordination.rebalanceAfterMilliseconds))
        coordinator.movesMax = coordination.movesMax
        coordinator.replicas = settings.cluster.replicas
        // A lagging replica buffers a whole shard before it replaces its own rows, so the largest shard must fit.
        let rowsMax = max(settings.limits.deviceTokens, settings.limits.tokensPerActivity)
        shards.stagedBytesMax = max(shards.stagedBytesMax, rowsMax * 1_024)
        shards.tombstoneMilliseconds = Int64(settings.storage.tombstoneKeepMilliseconds)
        let heartbeat = Int64(coordination.leaseHeartbeatMilliseconds)
        lease = LeaseSettings(heartbeatMilliseconds: heartbeat, timeoutMilliseconds: heartbeat + heartbeat / 2)
    }

    private static func seeds(_ settings: Settings, besides node: NodeSettings) -> [Seed] {
        let nodes = settings.nodes.filter { $0.name != node.name }.compactMap { other in
            other.advertisedControl.map { Seed(name: other.name, control: $0.description) }
        }
        let others = settings.cluster.seedEndpoints.filter { $0.name != node.name }
        return nodes + others.map { Seed(name: $0.name, control: $0.control.description) }
            + settings.cluster.unnamedSeeds.map { Seed(name: "", control: $0.description) }
    }
}

extension GossipSettings {
    init(_ settings: CarillonConfiguration.MembershipSettings) {
        self.init(
            probeMilliseconds: Int64(settings.probeMilliseconds),
            timeoutMilliseconds: Int64(settings.ackTimeoutMilliseconds), indirectProbes: settings.indirectProbes,
            suspicionFactor: settings.suspicionFactor, suspicionMaxFactor: settings.suspicionMaxFactor,
            confirmations: settings.confirmations, gossipMilliseconds: Int64(settings.gossipMilliseconds),
            gossipPeers: settings.gossipPeers, deadProbeMilliseconds: Int64(settings.deadProbeMilliseconds),
            exchangeMilliseconds: Int64(settings.exchangeMilliseconds), healthMax: settings.healthMax)
    }
}

extension MeshProtocol {
    /// The minor version of the mesh protocol that this choice stands for in this release.
    var minor: UInt8 { self == .current ? MeshHeader.minor : MeshHeader.previousMinor }
}

extension NodeDescription {
    /// Describes a node to its peers. `producers` is the bound producer endpoint, used if none is advertised.
    init(_ node: NodeSettings, producers: String, speaks mesh: MeshProtocol = .current) {
        self.init(
            name: node.name, zone: node.zone, weight: UInt16(clamping: node.weight),
            control: node.advertisedControl?.description ?? "", data: node.advertisedData?.description ?? "",
            producers: node.advertisedProducers?.description ?? producers)
        minor = mesh.minor
    }
}

extension GatewaySettings {
    /// Derives the gateway's settings.
    init(_ settings: Settings, node: String, _ schemas: AppSchemas) {
        let producers = settings.producers.map {
            (
                $0.name,
                AccessControl.Grant(
                    apps: $0.apps, prefixes: $0.prefixes, devices: $0.devices, starts: $0.starts, topics: $0.topics,
                    makesChannels: $0.makesChannels)
            )
        }
        let phones = (ProducerProtocol.phoneCaller, AccessControl.Grant(phonesOf: settings))
        let admins = settings.admins.map {
            ($0.name, AccessControl.Grant(apps: $0.apps, prefixes: [""], devices: [""], starts: [""]))
        }
        let readers = settings.readers.filter(\.payloads).map {
            ($0.name, AccessControl.Grant(apps: ["*"], prefixes: [""], devices: [], starts: []))
        }
        self.init(
            node: node, software: "carillon " + CarillonNode.version, cluster: settings.cluster.name,
            apps: settings.apps.map(\.name),
            access: AccessControl(
                producers: Dictionary(
                    uniqueKeysWithValues: producers + [phones] + AccessControl.Grant.ofConsole(settings)),
                admins: Dictionary(uniqueKeysWithValues: admins),
                readers: Dictionary(uniqueKeysWithValues: readers),
                exporters: Set(settings.readers.filter(\.export).map(\.name)), insecure: settings.cluster.insecure),
            linters: schemas.linters)
        limits = Dictionary(uniqueKeysWithValues: settings.producers.map { ($0.name, CallerLimits($0.limits)) })
        limits[ProducerProtocol.phoneCaller] = CallerLimits(phonesOf: settings)
        otherLimits = CallerLimits(ProducerLimits.operators)
        exemptConsoleFromRateLimit()
        credit = settings.limits.credit
        appEnvironments = OwnerSettings(settings).appEnvironments
        androidApps = OwnerSettings(settings).androidApps
        let owner = OwnerSettings(settings)
        linkAttributes = owner.cardPolicies.compactMapValues(\.attribute)
        repeatsPriority5 = owner.repeatsPriority5
        gatherMilliseconds = Int64(settings.delivery.gatherMilliseconds)
        if settings.limits.frameBytes < LimitSettings().frameBytes {
            let curveBytes: Int = settings.cluster.insecure ? 0 : 33
            loweredFrameBytes = settings.limits.frameBytes - curveBytes
        }
        sessionsMax = settings.limits.producers
        waitingMax = OwnerSettings(settings).pendingRepliesMax
    }
}

extension CallerLimits {
    init(_ limits: ProducerLimits) {
        self.init(
            sessions: limits.connections, requestsPerSecond: limits.requestsPerSecond, names: limits.names,
            deviceTokens: limits.deviceTokens, updateTokens: limits.updateTokens, channels: limits.channels)
    }
}

extension ListenerLimits {
    init(_ limits: ProducerLimits) {
        self.init(
            caller: CallerLimits(limits), connectionsPerMinute: limits.connectionsPerMinute,
            httpRequests: limits.httpRequests, waitingBytes: limits.waitingBytes)
    }

    /// The limits of each `[producer.NAME]`, by name.
    static func byName(_ producers: [ProducerSettings]) -> [String: ListenerLimits] {
        Dictionary(producers.map { ($0.name, ListenerLimits($0.limits)) }, uniquingKeysWith: { first, _ in first })
    }
}

extension QuotaTracker {
    /// Creates a `QuotaTracker` with the limits of these producers. All other callers get `ProducerLimits.operators`.
    init(_ producers: [ProducerSettings]) {
        self.init(limits: ListenerLimits.byName(producers), otherLimits: ListenerLimits(.operators))
    }
}

extension Role {
    /// Maps a certificate's role to a caller's role; nil for nodes, which use the mesh instead.
    init?(_ role: Certificate.Role) {
        switch role {
        case .producer: self = .producer
        case .reader: self = .reader
        case .admin: self = .admin
        case .node: return nil
        }
    }
}

extension CertificateStatus {
    /// Looks up a CURVE key in the allow-list. `allowed` is nil on a node without certificates.
    init(of userID: String, in allowed: AllowList.Snapshot?) {
        self = allowed.map { $0.role(of: userID).map { .listed(Role($0)) } ?? .unlisted } ?? .unchecked
    }
}

extension APNsSettings {
    init(_ settings: Settings) {
        self.init(apps: settings.apps.map { APNsApp($0, settings) })
        for (index, app) in settings.apps.enumerated() {
            otherEnvironments[index] = settings.inOtherEnvironment(app).map { APNsApp($0, settings) }
            android[index] = FCMApp(app, settings)
        }
        loops = settings.delivery.loops
        requestTimeoutMilliseconds = Int64(settings.delivery.streamTimeoutMilliseconds)
        connectTimeoutMilliseconds = Int64(settings.delivery.connectTimeoutMilliseconds)
        tokenRenewalMilliseconds = Int64(settings.delivery.tokenRenewMilliseconds)
        appBudget = Budget(settings.budgets.app)
        offersMax = settings.limits.dispatchQueue
        // Nothing is sent before the core says that it holds a lease.
        leasedUntilBootMilliseconds = .zero
    }
}

extension APNsApp {
    init(_ app: AppSettings, _ settings: Settings) {
        let place = settings.environments[app.environment]
        self.init(
            bundleID: app.bundleID, environment: APNsEnvironment(app.environment), keyFile: app.keyFile,
            keyID: app.keyID, teamID: app.teamID,
            send: APNsEndpoint(host: place.sendHost, port: place.sendPort, settings.network),
            broadcast: place.broadcastHost.isEmpty
                ? nil : APNsEndpoint(host: place.broadcastHost, port: place.sendPort, settings.network),
            manage: APNsEndpoint(host: place.manageHost, port: place.managePort, settings.network),
            caFile: place.caFile.isEmpty ? nil : place.caFile,
            serverName: place.serverName.isEmpty ? nil : place.serverName,
            connections: settings.delivery.connections * settings.delivery.loops,
            streamsPerConnection: settings.delivery.streamsMax)
        key = app.key
    }
}

extension FCMApp {
    /// Derives the app's FCM settings; nil if it does not send to Android. An app in the `simulator` environment gets
    /// the simulator's endpoints instead of Google's, unless it sets `fcm_to_google`.
    init?(_ app: AppSettings, _ settings: Settings) {
        guard app.sendsToAndroid else { return nil }
        self.init(
            keyFile: app.fcmKeyFile, key: app.fcmKey, send: APNsEndpoint(host: Self.host, port: 443, settings.network),
            tokens: APNsEndpoint(host: Self.tokenHost, port: 443, settings.network))
        perMinute = app.fcmPerMinute
        guard app.simulatesAndroid else { return }
        let simulator = APNsApp(app, settings)
        send = simulator.send
        tokens = simulator.send
        caFile = simulator.caFile
        serverName = simulator.serverName
    }
}

extension APNsEnvironment {
    init(_ environment: PushEnvironment) {
        switch environment {
        case .production: self = .production
        case .sandbox: self = .sandbox
        case .simulator: self = .simulator
        }
    }
}

extension StoreSettings {
    init(_ settings: Settings, acceptsLoss: Bool = false) {
        self.init()
        self.acceptsLoss = acceptsLoss
        layout = StoredLayout.number
        newestLayout = StoredLayout.newest
        oldestLayout = StoredLayout.oldest
        vitalKinds = StoredLayout.vitalKinds
        waitingBatchesMax = settings.limits.storeQueue
        checkpointPagesWhenIdle = min(settings.storage.checkpointPages, checkpointPagesWhenIdle)
        checkpointPagesMax = settings.storage.checkpointPages
    }
}

extension Logger {
    /// Logs a notice from the APNs or FCM client. `apps` has the app names by index. The name is left empty for a new
    /// app that a reload is still checking.
    func emit(_ notice: ProviderNotice, apps: [String]) {
        let app: String = notice.app.flatMap { apps.dropFirst(Int($0)).first } ?? ""
        let level: LogLevel =
            switch notice.level {
            case .info: .notice
            case .warning: .warning
            case .error: .error
            }
        let isOfFCM: Bool = notice.fault.code.slug.hasPrefix("fcm-")
        with(isOfFCM ? "fcm" : "apns").log(
            level, isOfFCM ? "fcm" : "apns", stage: .dispatch,
            ["app": .string(app), "code": .string(notice.fault.code.id), "text": .text(notice.fault)])
    }
}

extension AdmissionSettings {
    /// Derives the pacing interval and the rate limits from the configuration.
    init(_ settings: Settings) {
        self.init()
        keyIntervalMilliseconds = Int64(settings.delivery.keyIntervalMilliseconds)
        reservePermille = settings.budgets.app.reservePercent * 10
        appDefault = Budget(settings.budgets.app)
        channelStored = Budget(settings.budgets.channelStored)
        channelUnstored = Budget(settings.budgets.channelUnstored)
        keyHandlesMax = settings.limits.keys
        if settings.budgets.app.priority10PerHour > 0 { priority10PerHour = settings.budgets.app.priority10PerHour }
    }
}

extension Budget {
    /// Converts a `[budget.…]` section into a token bucket's capacity and refill rate.
    init(_ settings: BudgetSettings) {
        self.init(
            capacity: Int(settings.burst.rounded()),
            refillMillitokensPerSecond: max(1, Int((settings.perSecond * 1000).rounded())))
    }
}
