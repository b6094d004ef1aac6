internal import CarillonActivityTypes
internal import CarillonCluster
internal import CarillonConsensus
internal import CarillonCoordination
internal import CarillonCoreTypes
internal import CarillonDelivery
internal import CarillonGateway
internal import CarillonMembership
internal import CarillonPipeline
internal import CarillonReplication
internal import LiveActivity
internal import Wire

/// The configuration of one simulated node, from which its core and gateway are built.
struct Seat: Sendable {
    var index: Int
    var nodes: Int
    var zone = ""
    var mutant: Mutant?
    /// The shards that are placed; nil: all.
    var shards: Set<UInt16>?
    let scenario: Scenario
    var replicas = 3
    /// Whether rows travel in pieces so small that the few of a world need many.
    var hasSmallPieces = false
    /// Whether the cards of a story are renewed.
    var renews = false
    /// The size from which audiences are split; nil for the usual one, which no world reaches.
    var splitThreshold: Int?
    /// Whether the node starts with `--restored`.
    var isRestored: Bool = false
    var isPatient: Bool = true
    /// Whether the node has `TurnLimits.tight` and a small mailbox for offers.
    var hasTightTurns: Bool = false
    /// The node tells its peers that it has another bundle ID.
    var isOutlier: Bool = false
    /// Whether a story's producer has `makes_channels`.
    var makesChannels: Bool = false
    var meshMinor: UInt8 = MeshHeader.minor
    /// Whether a story's idle time counts as the built-in one, and not as a setting.
    var hasBuiltInIdleTime: Bool = false

    /// The apps by index; only the plan `budgets` has more than one.
    static let apps = ["shop", "store"]
    /// How many publishes a producer may have unanswered at a node. This exceeds `Producer.unansweredMax` because a
    /// producer repeats requests that time out.
    static let credit = 4 * Producer.unansweredMax

    /// The name in a producer's certificate.
    static func user(_ producer: Int) -> String { "p\(producer)" }
    /// The user ID of a producer's key.
    static func credential(_ producer: Int) -> String { user(producer) + "#key" }
    static func name(_ index: Int) -> String { "n\(index + 1)" }
    static func control(_ index: Int) -> String { "tcp://n\(index + 1):1" }
    static func data(_ index: Int) -> String { "tcp://n\(index + 1):2" }

    /// How many of the nodes vote.
    static func voters(of nodes: Int) -> Int { nodes < 3 ? 1 : nodes < 5 ? 3 : 5 }

    /// How long a member is dead before its copies are made elsewhere.
    static func rebalanceMilliseconds(_ plan: NemesisPlan) -> Int64 { plan == .moves ? 1_500 : 20_000 }

    /// In the plan `drains` with five or more nodes, the last node takes no shards.
    static func weight(_ index: Int, of nodes: Int, _ plan: NemesisPlan) -> UInt16 {
        plan == .drains && nodes > 4 && index == nodes - 1 ? 0 : 100
    }

    var plan: NemesisPlan { scenario.plan }

    private var apps: [String] { plan == .budgets ? Self.apps : [Self.apps[0]] }

    private var description: NodeDescription {
        var description = NodeDescription(
            name: Self.name(index), zone: zone, weight: Self.weight(index, of: nodes, plan),
            control: Self.control(index), data: Self.data(index), producers: "")
        description.minor = meshMinor
        return description
    }

    private var settings: NodeCoreSettings {
        var core = OwnerSettings(apps: apps)
        if let splitThreshold {
            core.partitions.threshold = splitThreshold
            core.partitions.countMin = 4
            core.partitions.ownersMin = 1
            core.subscribersPerTurn = splitThreshold
        }
        var settings = NodeCoreSettings(
            core: core, clusterName: "world", voters: (0..<Self.voters(of: nodes)).map(Self.name),
            seeds: (0..<nodes).filter { $0 != index }.map { Seed(name: Self.name($0), control: Self.control($0)) })
        settings.membership.mutant = mutant
        settings.consensus.mutant = mutant
        settings.coordinator.mutant = mutant
        // A release from before the previous one serves below the floor. The previous one refuses most requests there.
        if meshMinor < MeshHeader.previousMinor { settings.coordinator.floor = .oldest }
        settings.coordinator.placedOnly = shards
        settings.coordinator.replicas = replicas
        settings.coordinator.rebalanceAfterMilliseconds = Self.rebalanceMilliseconds(plan)
        settings.shards.mutant = mutant
        settings.shards.digestMilliseconds = 10_000
        if hasSmallPieces {
            settings.shards.chunkBytes = 300
            settings.shards.messageBytes = 200
            settings.shards.longTransferChunks = 2
            settings.shards.rowsScannedPerChunk = 32
            settings.shards.rowsMergedPerTurn = 16
            settings.core.resendingKeysMax = 1
        }
        if !isPatient {
            settings.coordinator.lateLeasesMax = 0
            settings.shards.longTransferChunks = 1 << 20
        }
        settings.logEntriesKept = 64
        settings.outline = SettingsOutline(["app.shop.bundle_id": isOutlier ? "wrong" : "right"])
        settings.adoptedRowsPerTurn = 8
        settings.adoptedTokensPerTurn = 2
        settings.mutant = mutant
        settings.isRestored = isRestored
        adjustToPlan(&settings)
        if let features = scenario.features { apply(features, to: &settings) }
        return settings
    }

    /// Adjusts the settings so that the situations which the plan targets occur more often.
    private func adjustToPlan(_ settings: inout NodeCoreSettings) {
        switch plan {
        case .tails:
            settings.logEntriesKept = 3
            settings.consensus.keptEntriesMax = 2
        case .moves:
            settings.coordinator.promoteAfterMilliseconds = 1_000
            settings.coordinator.flapMilliseconds = 1_500
            settings.coordinator.brakeMilliseconds = 500
        case .disks: settings.markMilliseconds = Self.markMilliseconds
        case .budgets:
            settings.admission = Self.tightBudgets
            settings.ceilings = Self.tightCeilings
        case .limits: tightenLimits(&settings.core)
        case .memory: settings.core.activityKeepMilliseconds = World.keepMilliseconds
        case .futures, .polling: break
        case .channels:
            settings.core.cardPolicies[0] = CardPolicy(renewAfterMilliseconds: 0)
            settings.core.androidApps = [0]
            settings.core.startsPerDeviceHourMax = 1_000
        case _ where plan.isStory:
            settings.core.cardPolicies[0] = CardPolicy(
                renewAfterMilliseconds: renews ? Story.renewalMilliseconds : plan == .transfer ? 27_000_000 : 0)
            settings.core.lifecycles[0] = Story.lifecycle
            if hasBuiltInIdleTime { settings.core.appsWithBuiltInIdleTime = [0] }
            settings.core.androidApps = [0]
            settings.core.appEnvironments[0] = AppEnvironments(other: .production)
            settings.core.startsPerDeviceHourMax = 1_000
        default: break
        }
    }

    /// How often data directories are marked in the plan `disks`, which restores backups.
    static var markMilliseconds: Int64 { 1_000 }

    /// How many offers the mailbox of the sending loop holds.
    var mailboxCapacity: Int { hasTightTurns ? 6 : 128 }

    /// The node's core and gateway, before its rows are restored.
    func makePipeline(random: UInt64, producers: [Producer]) -> Pipeline {
        let pipeline = Pipeline(
            core: NodeCore(settings: settings, description: description, random: random),
            gateway: makeGateway(producers: producers), gatherMilliseconds: 10,
            limits: hasTightTurns ? .tight : TurnLimits())
        pipeline.useMailboxes(capacity: mailboxCapacity)
        return pipeline
    }

    /// A new gateway for the node, which allows each producer to publish to its own name.
    private func makeGateway(producers: [Producer]) -> Gateway {
        let grants = producers.map { producer in
            let user = String(decoding: StartDevice.user(producer.index), as: UTF8.self)
            return (
                Self.user(producer.index),
                AccessControl.Grant(
                    apps: [producer.key.app],
                    prefixes: [producer.key.name, producer.partner?.key.name].compactMap { $0 },
                    devices: [user], starts: [user], topics: ["t\(producer.index)."])
            )
        }
        let all = AccessControl.Grant(
            apps: ["*"], prefixes: [""], devices: [""], starts: [""], makesChannels: makesChannels)
        let access =
            scenario.isStory
            ? AccessControl(producers: [Self.user(0): all], admins: [Self.user(1): all], insecure: false)
            : AccessControl(producers: Dictionary(uniqueKeysWithValues: grants), admins: [:], insecure: false)
        let linter = AppLinters.Rule(linter: PayloadLinter(inspector: PayloadInspector()))
        var settings = GatewaySettings(
            node: Self.name(index), software: "simulated", cluster: "world", apps: apps,
            access: access, linters: AppLinters(apps.map { _ in [linter] }))
        settings.credit = Self.credit
        settings.repeatsPriority5 = scenario.features?.contains(.repeatPriority5) == true
        if plan == .limits { settings.otherLimits = Self.tightLimits }
        return Gateway(settings)
    }
}

extension NodeCore {
    /// The node as it describes itself at its start.
    var member: Member {
        Member(
            id: identity?.id ?? .none, incarnation: Incarnation(generation: identity?.generation ?? 0),
            name: description.name, control: description.control, data: description.data)
    }
}
