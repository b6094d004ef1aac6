import CarillonActivityTypes
import CarillonClockLiterals
import CarillonCoreTypes
import CarillonDelivery
import CarillonMembership
import CarillonPipeline
import CarillonPrimitives
import CarillonRows
import LiveActivity
import Wire

@testable import CarillonCluster
@testable import CarillonConsensus
@testable import CarillonCoordination
@testable import CarillonGateway
@testable import CarillonOperations
@testable import CarillonOwner
@testable import CarillonReplication

/// One node of a story's cluster: a real pipeline, and an instant disk. Its leases, elections and suspicions
/// never time out, so the cluster can sleep between two requests. Shards therefore stay with a node that has crashed.
@MainActor final class StoryMember {
    private static let never = 24 * 24 * Time.hour

    let name: String
    /// Nil while the node is down.
    private(set) var pipeline: Pipeline?
    var inbox = StoryIO.Inbox()
    private(set) var disk: [[UInt8]: StoreWrite] = [:]
    /// When the last push to each destination is answered. A lane has one request in flight.
    var lanes: [Destination: Int64] = [:]
    /// Whether it gets a turn even without input.
    var isDue = false
    private let number: Int
    private let settings: NodeCoreSettings

    init(number: Int, of count: Int, shards: Set<UInt16>, splitThreshold: Int?, repeatsPriority5: Bool) {
        let (name, names) = ("n\(number)", (1...count).map { "n\($0)" })
        var settings = NodeCoreSettings(
            core: Self.ownerSettings(splitThreshold: splitThreshold), clusterName: "story", voters: names,
            seeds: names.filter { $0 != name }.map { Seed(name: $0, control: $0) })
        (settings.coordinator.placedOnly, settings.coordinator.leaseMilliseconds) = (shards, Self.never)
        settings.core.repeatsPriority5 = repeatsPriority5
        settings.admission.priority10PerHour = 60
        // The node's side of a lease lasts for a minute at most.
        settings.mutant = .sendWithoutLease
        settings.consensus.electionMilliseconds = Self.never...Self.never + 1
        (settings.membership.suspicionFactor, settings.membership.exchangeMilliseconds) = (1_000_000, Self.never)
        (settings.markMilliseconds, settings.shards.digestMilliseconds) = (Self.never, Self.never)
        (self.number, self.name, self.settings) = (number, name, settings)
    }

    var core: NodeCore? { pipeline?.core }
    var needsTurn: Bool { pipeline.map { isDue || !inbox.isEmpty || $0.hasInputLeft || $0.hasOffers } ?? false }

    /// Returns the faults of rows that it cannot read.
    func start(now: Moment) -> [String] {
        let description = NodeDescription(name: name, control: name, data: name, producers: name)
        let core = NodeCore(settings: settings, description: description, random: UInt64(number))
        for (_, row) in disk.sorted(by: { $0.key.lexicographicallyPrecedes($1.key) }) {
            core.restore(kind: row.kind.rawValue, key: row.key, value: row.value ?? [])
        }
        let id = [UInt8](repeating: UInt8(6 + number), count: 16)
        let faults = core.finishRestore(randomBytes: id + Array(repeating: 7, count: 48), now: now)
        var limits = TurnLimits()
        limits.sleepMillisecondsMax = nil
        pipeline = Pipeline(
            core: core, gateway: Gateway(Self.gatewaySettings(name)), gatherMilliseconds: 0, limits: limits)
        return faults.map { "\($0)" }
    }

    func crash() { (pipeline, lanes, inbox) = (nil, [:], StoryIO.Inbox()) }

    func loseDisk() { disk = [:] }

    func store(_ writes: [StoreWrite]) {
        for write in writes { disk[[write.kind.rawValue] + write.key] = write.value == nil ? nil : write }
    }

    /// Gives the gateway's queue the past of a busy second, so that it gathers `request` and those that follow soon.
    func serveOtherPhones(before request: ProducerMessage, now: Moment) {
        guard let pipeline, pipeline.gateway.phoneQueue.count == 0 else { return }
        pipeline.gateway.phoneQueue = PhoneQueue(gatherMilliseconds: 10)
        let other = PhoneQueue.Entry(request: request, call: Call(caller: .session(0), user: []), since: 0)
        for time in stride(from: now.boot.milliseconds - 1_000, through: now.boot.milliseconds, by: 50) {
            for _ in 0..<2 { pipeline.gateway.phoneQueue.add(other, isToken: false) }
            _ = pipeline.gateway.phoneQueue.takeAll(now: BootTime(milliseconds: time))
        }
    }

    var leads: Bool { core?.log.consensus?.role == .leader }

    /// Stands in for an election timeout.
    func campaign(now: Moment) {
        core?.log.consensus?.campaign(isPreVote: false, isTransfer: true, now.boot)
    }

    /// Puts off the periodic scans of all 4,096 shards, which would take most of a story's time. After an erasure,
    /// tombstones are dropped, so that the disk shows what is left of the user.
    func skipScans() {
        guard let core, let shards = core.shards else { return }
        if core.owner.erasureRevision == 0 {
            shards.sweepAt = .distantFuture
        } else if shards.sweepAt == .distantFuture {
            shards.sweepAt = 0
        }
        core.coordinator?.nextReconcile = .distantFuture
    }

    /// Looks at full phones less often once nothing happens, or that would be most of a story's turns.
    /// Several nodes keep the pace, and spare the turns with `pollsInVain`.
    func slowPolls(quietFor time: Int64) {
        let isSlow = time >= Time.minute && settings.seeds.isEmpty
        core?.owner.fullPhones.idlePauseMilliseconds = isSlow ? 4 * Time.minute : 10 * Time.second
    }

    /// Does with full phones what a turn would. Returns false if a card has stopped, or other work is near.
    func pollsInVain(now: Moment) -> Bool {
        guard let owner = core?.owner else { return false }
        owner.context.now = now
        owner.fullPhones.takeTurn()
        return workDeadline > now.boot + Time.second
    }

    func resumeScans() { core?.coordinator?.nextReconcile = .distantPast }

    /// When an activity, a request or a delayed copy needs a turn, in milliseconds since boot.
    var workDeadline: BootTime {
        guard let pipeline, let core else { return .distantFuture }
        let copies = core.shards?.peers.filter { !$0.sections.isEmpty }.map(\.sectionsDue).min()
        return min(
            core.owner.nextDeadline ?? .distantFuture, pipeline.gateway.nextDeadline ?? .distantFuture,
            copies ?? .distantFuture)
    }

    /// The built-in defaults, with Android.
    private static func ownerSettings(splitThreshold: Int?) -> OwnerSettings {
        var owner = OwnerSettings(apps: [StoryNode.app])
        owner.cardPolicies[0] = CardPolicy(renewAfterMilliseconds: 0)
        owner.androidApps = [0]
        owner.appsReservingChannels = [0]
        owner.appsWithBuiltInIdleTime = [0]
        owner.lifecycles[0] = LifecycleOptions(
            staleAfterSeconds: 3_600, dismissAfterSeconds: -1, endAfterIdleSeconds: 28_800,
            startExpirationSeconds: 1_800)
        if let splitThreshold {
            (owner.partitions.threshold, owner.partitions.countMin, owner.partitions.ownersMin) = (splitThreshold, 3, 1)
            owner.partitions.pollMilliseconds = 4 * Time.hour
            owner.subscribersPerTurn = splitThreshold
        }
        return owner
    }

    private static func gatewaySettings(_ name: String) -> GatewaySettings {
        let apps = [StoryNode.app]
        let backend = AccessControl.Grant(apps: apps, prefixes: [""], devices: [""], starts: [""], topics: [""])
        let phones = AccessControl.Grant(apps: apps, prefixes: [""], devices: [""], starts: [])
        return GatewaySettings(
            node: name, software: "test", cluster: "story", apps: apps,
            access: AccessControl(
                producers: ["backend": backend, ProducerProtocol.phoneCaller: phones],
                admins: [StoryNode.admin: backend], insecure: false),
            linters: AppLinters([[AppLinters.Rule(linter: PayloadLinter(inspector: PayloadInspector()))]]))
    }
}
