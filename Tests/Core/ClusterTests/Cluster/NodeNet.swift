import CarillonCoreFixtures
import CarillonCoreTypes
import CarillonDelivery
import CarillonPrimitives
import LiveActivity
import Testing
import Wire

@testable import CarillonActivityTypes
@testable import CarillonCluster
@testable import CarillonCoordination
@testable import CarillonCoreTypes
@testable import CarillonMembership
@testable import CarillonOwner
@testable import CarillonReplication

/// A few nodes on an instant, faultless network, in virtual time: for what the parts do together when nothing fails.
struct NodeNet {
    final class Node {
        var core: NodeCore
        var isUp = true
        var disk: [ConsensusNode.Row: StoreWrite]

        init(core: NodeCore, disk: [ConsensusNode.Row: StoreWrite]) {
            self.core = core
            self.disk = disk
        }
    }

    var nodes: [String: Node] = [:]
    var now = Moment(wallMilliseconds: 1_800_000_000_000, bootMilliseconds: 1_000_000)
    private var inbox: [(to: String, input: NodeInput)] = []
    var replies: [UInt64: Reply] = [:]
    var offers: [PushItem] = []
    /// Sees every effect of every node before it is carried out.
    var observe: (NodeEffect) -> Void = { _ in }
    /// The destinations of the newest offer.
    var lastDestinations: [Destination] = []
    /// Whether APNs accepts every offer at once. If not, the test reports on them.
    var acceptsOffers = true
    var managed: [(node: String, intent: UInt64)] = []
    var notices: [String] = []
    var drained: Set<String> = []
    /// Nodes that have found their directory to be an old copy, and have not begun anew yet.
    private var outdated: Set<String> = []
    /// Nodes that have heard that a later run of theirs is over, and have not begun the next one yet.
    private var overtaken: Set<String> = []
    /// What the node in a place is called, when that is not the name of the place.
    private var names: [String: String] = [:]
    /// How often somebody had to begin anew.
    var begunAnew = 0
    /// Nodes that are started as restored from a backup.
    var restored: Set<String> = []
    /// Nodes that start as an older release, with its mesh protocol and without a floor.
    var olderMinors: [String: UInt8] = [:]
    /// The `lease_ms` with which a node starts, if it is not the default.
    var leaseMilliseconds: [String: Int64] = [:]
    var leases: [String: BootTime] = [:]
    /// The outline with which each node starts next.
    var outlines: [String: SettingsOutline] = [:]
    var replicas = 3
    /// The send budgets of those nodes that have one in this test.
    var budgets: [String: UnlockedSendBudget] = [:]
    /// How far the wall clocks of nodes were set, in milliseconds.
    var clocksSet: [String: Int64] = [:]
    /// Most names that a node had under way to others.
    var mostHanded = 0
    /// From whom nothing reaches whom.
    var cut: Set<[String]> = []
    /// From whom no copies reach whom, though everything else does.
    var cutData: Set<[String]> = []
    /// From whom only small copies reach whom.
    var narrow: Set<[String]> = []
    /// Disks that take no writes, and why.
    var sick: [String: DiskState] = [:]
    /// Batches that a disk that hangs has not answered.
    private var hung: [String: [(batch: UInt64, writes: [StoreWrite])]] = [:]
    /// How long a commit takes on these disks, in milliseconds. One that is under way ends before the next begins.
    var slow: [String: Int64] = [:]
    private var commits: [String: (batches: Int, endsAt: BootTime)] = [:]
    /// How long every message takes, in milliseconds.
    var delayMilliseconds: Int64 = 0
    private var traveling: [(arrivesAt: BootTime, to: String, input: NodeInput)] = []
    /// The voters in the configuration of nodes that start from now on.
    var voters: [String]
    /// The nodes to ask when a node knows no other.
    var seeds: [String]
    /// Nodes that take no shards.
    let weightless: Set<String>
    /// Keys that a node has under way to others before it waits; nil: the default.
    let keysInTransitMax: Int?
    /// How often directories are marked.
    let markMilliseconds: Int64
    /// The only shards that are placed, which saves time; nil: all, as `isWhole` requires.
    let placedOnly: Set<UInt16>?
    private let ownerSettings: OwnerSettings

    init(
        _ names: [String], voters: [String]? = nil, seeds: [String]? = nil, weightless: Set<String> = [],
        keysInTransitMax: Int? = nil, markMilliseconds: Int64 = 60_000, placedOnly: Set<UInt16>? = nil,
        ownerSettings: OwnerSettings = OwnerSettings(apps: ["cricket"])
    ) {
        self.ownerSettings = ownerSettings
        self.placedOnly = placedOnly
        self.markMilliseconds = markMilliseconds
        self.voters = voters ?? names
        self.seeds = seeds ?? self.voters
        self.weightless = weightless
        self.keysInTransitMax = keysInTransitMax
        for name in names { start(name) }
    }

    static func control(_ name: String) -> String { "tcp://\(name):1" }

    /// The place that listens at an endpoint.
    private static func place(_ endpoint: String) -> String { String(endpoint.dropFirst(6).dropLast(2)) }

    func settings(_ name: String) -> NodeCoreSettings {
        var settings = NodeCoreSettings(
            core: ownerSettings, clusterName: "test", voters: voters,
            seeds: seeds.filter { $0 != names[name] ?? name }.map { Seed(name: $0, control: Self.control($0)) })
        if let keysInTransitMax { settings.keysInTransitMax = keysInTransitMax }
        settings.markMilliseconds = markMilliseconds
        settings.adoptedTokensPerTurn = 8
        settings.coordinator.replicas = replicas
        if let outline = outlines[name] { settings.outline = outline }
        settings.coordinator.placedOnly = placedOnly
        if olderMinors[name] != nil { settings.coordinator.floor = .oldest }
        if let lease = leaseMilliseconds[name] { settings.coordinator.leaseMilliseconds = lease }
        settings.isRestored = restored.contains(name)
        return settings
    }

    /// `mayHaveFaults`: some of its rows cannot be read.
    mutating func start(
        _ name: String, mayHaveFaults: Bool = false, from copy: [ConsensusNode.Row: StoreWrite]? = nil
    ) {
        let number = UInt64(name.utf8.reduce(0) { $0 &* 31 &+ UInt64($1) })
        var description = NodeDescription(
            name: names[name] ?? name, weight: weightless.contains(name) ? 0 : 100, control: Self.control(name),
            data: "tcp://\(name):2", producers: "tcp://\(name):3")
        if let minor = olderMinors[name] { description.minor = minor }
        var settings = settings(name)
        settings.isRestored = restored.contains(name)
        let core = NodeCore(
            settings: settings, description: description,
            random: number &+ UInt64(bitPattern: now.boot.milliseconds))
        let disk = copy ?? nodes[name]?.disk ?? [:]
        for row in disk.values.sorted(by: { $0.key.lexicographicallyPrecedes($1.key) }) {
            if let value = row.value { core.restore(kind: row.kind.rawValue, key: row.key, value: value) }
        }
        let spice = number &+ UInt64(bitPattern: now.boot.milliseconds) &* 0x9e37_79b9_7f4a_7c15
        let random = (0..<64).map { UInt8(truncatingIfNeeded: spice >> UInt64($0 % 8 * 8)) &+ UInt8($0) }
        let faults = core.finishRestore(randomBytes: random, now: moment(name))
        precondition(mayHaveFaults || faults.isEmpty, "\(faults)")
        nodes[name] = Node(core: core, disk: disk)
        carryOut(name)
        endTurn(name)
    }

    /// What the clocks of a node show.
    func moment(_ name: String) -> Moment {
        Moment(
            wallMilliseconds: now.wall.milliseconds + (clocksSet[name] ?? 0), bootMilliseconds: now.boot.milliseconds)
    }

    mutating func kill(_ name: String) { nodes[name]?.isUp = false }

    /// A copy of a node's directory is started in another place.
    mutating func clone(_ name: String, at place: String) {
        names[place] = name
        start(place, from: nodes[name]!.disk)
    }

    /// Freezes a node, or lets it go on.
    mutating func freeze(_ name: String, _ isFrozen: Bool) { nodes[name]?.isUp = !isFrozen }

    /// The directory is lost: the next start makes another node of the same name.
    mutating func wipe(_ name: String) { nodes[name]?.disk = [:] }

    mutating func isolate(_ name: String) {
        for other in nodes.keys where other != name { cut.formUnion([[name, other], [other, name]]) }
    }

    private mutating func post(_ from: String, _ to: String, _ input: NodeInput) {
        let isTooOld = olderMinors[from].map { $0 < MeshHeader.previousMinor } ?? false
        guard !isTooOld || olderMinors[to] != nil else { return }
        guard !cut.contains([from, to]) else { return }
        guard delayMilliseconds > 0 else { return inbox.append((to, input)) }
        traveling.append((now.boot + delayMilliseconds, to, input))
    }

    /// Lets messages arrive and commits end whose time has come.
    private mutating func finishWhatIsSlow() {
        while let first = traveling.first, first.arrivesAt <= now.boot {
            inbox.append((first.to, traveling.removeFirst().input))
        }
        for (name, milliseconds) in slow.sorted(by: { $0.key < $1.key }) {
            if let commit = commits[name] {
                guard commit.endsAt <= now.boot else { continue }
                for item in hung[name]!.prefix(commit.batches) { keep(item.batch, item.writes, name) }
                hung[name]!.removeFirst(commit.batches)
            }
            let waiting = hung[name]?.count ?? 0
            commits[name] = waiting == 0 ? nil : (waiting, now.boot + milliseconds)
        }
    }

    // MARK: Turns

    mutating func advance(_ milliseconds: Int64) {
        var left = milliseconds
        while left > 0 {
            now = now.advanced(byMilliseconds: 10)
            left -= 10
            finishWhatIsSlow()
            for name in nodes.keys.sorted() where nodes[name]!.isUp { endTurn(name) }
            deliver()
            for name in outdated.sorted() {
                begunAnew += 1
                wipe(name)
                start(name)
            }
            outdated = []
            for name in overtaken.sorted() { start(name) }
            overtaken = []
        }
    }

    /// Checks the condition only every 50 ms, because most conditions are expensive.
    mutating func until(_ limit: Int64, _ condition: (NodeNet) -> Bool) -> Bool {
        for _ in 0..<(limit / 50) {
            if condition(self) { return true }
            advance(50)
        }
        return condition(self)
    }

    /// Publishes an event of a name that this node serves.
    mutating func publish(at name: String, origin: UInt64, id: String = "a") throws {
        give(name, Self.event(origin, try #require(key(ownedBy: name)), id))
    }

    func key(ownedBy name: String) -> Key? {
        let keys = (0..<200).compactMap { Key(app: "cricket", kind: .activity, name: "order/\($0)") }
        return keys.first { nodes[name]!.core.route($0, now: now) == .here }
    }

    static func event(
        _ origin: UInt64, _ key: Key, _ id: String, _ event: EventKind = .update, notBefore: WallTime? = nil
    ) -> NodeInput {
        let payload = Array(#"{"aps":{"timestamp":1,"event":"update","content-state":{}}}"#.utf8)
        return .request(
            .publish(
                PublishInput(
                    origin: origin, producer: Array("scores".utf8), app: 0, key: key, instance: nil,
                    eventID: Array(id.utf8), event: event, important: false, priority: 5, revision: nil,
                    notBeforeMilliseconds: notBefore?.milliseconds, expiresAtMilliseconds: nil, audience: nil,
                    payload: payload,
                    layout: PayloadLayout(
                        stampOffset: 20, stampLength: 1, stampInsertion: .replace, alertOffset: 0, alertLength: 0))))
    }

    mutating func give(_ name: String, _ input: NodeInput) {
        inbox.append((name, input))
        deliver()
    }

    /// The reply to a request. It takes a moment if the replica that got the first copy is gone.
    mutating func reply(to origin: UInt64) -> Reply? {
        _ = until(100) { $0.replies[origin] != nil }
        return replies[origin]
    }

    private mutating func deliver() {
        var rounds = 0
        while !inbox.isEmpty, rounds < 10_000 {
            rounds += 1
            let work = inbox
            inbox = []
            var touched: Set<String> = []
            for (name, input) in work where nodes[name]?.isUp == true {
                nodes[name]!.core.handle(input, now: moment(name))
                touched.insert(name)
                carryOut(name)
            }
            for name in touched.sorted() { endTurn(name) }
        }
    }

    private mutating func endTurn(_ name: String) {
        if let budget = budgets[name] { nodes[name]!.core.measureDemand(in: budget, now: moment(name)) }
        nodes[name]!.core.endTurn(now: moment(name))
        mostHanded = max(mostHanded, nodes[name]!.core.run?.handoff.keysInTransit ?? 0)
        carryOut(name)
    }

    private mutating func carryOut(_ name: String) {
        var effects: [NodeEffect] = []
        nodes[name]!.core.takeEffects(into: &effects)
        for effect in effects {
            observe(effect)
            switch effect {
            case .store(let batch, let writes, _): store(batch, writes, name)
            case .sendControl(let message, .member(let member)), .sendControl(let message, .duplicate(let member)):
                post(name, Self.place(member.control), .control(message, header(name, member)))
            case .sendControl(let message, .seed(_, let control)):
                post(name, Self.place(control), .control(message, header(name, nil)))
            case .sendReplication(let message, let member):
                guard !cutData.contains([name, Self.place(member.data)]) else { continue }
                guard !narrow.contains([name, Self.place(member.data)]) || !Self.isLarge(message) else { continue }
                post(name, Self.place(member.data), .replication(message, header(name, member)))
            case .reply(let origin, let reply): replies[origin] = reply
            case .offer(let item, let destinations):
                offers.append(item)
                lastDestinations = destinations
                guard acceptsOffers else { continue }
                inbox.append((name, .report(destinations.map { LaneReport(item, to: $0, .accepted) })))
            case .manage(let intent, _, let operation):
                managed.append((name, intent))
                var response = ChannelAnswer.listed([])
                if case .create = operation { response = .created(channelID: Array("channel\(intent)".utf8)) }
                if case .delete = operation { response = .deleted }
                inbox.append((name, .channel(.answered(intent: intent, response: response))))
            case .lease(let lease):
                leases[name] = lease.untilBootMilliseconds
                budgets[name]?.withBudget { $0.use(lease, now: now.boot) }
            case .clusterNotice(let notice): notices.append("\(now.boot) \(name): \(notice)")
            case .drained: drained.insert(name)
            case .directoryIsOld: outdated.insert(name)
            case .runIsOver: overtaken.insert(name)
            case .receipt, .withdraw, .notice, .stage: break
            }
        }
    }

    private static func isLarge(_ message: ReplicationMessage) -> Bool {
        switch message {
        case .linkAsked(_, let padding), .linkHeard(_, let padding, _): padding.count > 1_000
        default: false
        }
    }

    private mutating func store(_ batch: UInt64, _ writes: [StoreWrite], _ name: String) {
        if sick[name] == .hanging || slow[name] != nil {
            hung[name, default: []].append((batch, writes))
        } else if let cause = sick[name] {
            inbox.append((name, .storeFailed(batch: batch, cause)))
        } else {
            keep(batch, writes, name)
        }
    }

    private mutating func keep(_ batch: UInt64, _ writes: [StoreWrite], _ name: String) {
        for write in writes {
            let row = ConsensusNode.Row(kind: write.kind, key: write.key)
            nodes[name]?.disk[row] = write.value == nil ? nil : write
        }
        inbox.append((name, .stored(batch: batch)))
    }

    /// The disk takes writes again, those among them that it has not answered.
    mutating func cure(_ name: String) {
        sick[name] = nil
        for item in hung.removeValue(forKey: name) ?? [] { store(item.batch, item.writes, name) }
    }

    private func header(_ name: String, _ member: Member?) -> MeshHeader {
        let node = nodes[name]!
        let record = node.core.identity!
        var header = MeshHeader(
            cluster: node.core.bootstrapConfig?.cluster ?? .none, sender: record.id, generation: record.generation,
            target: member?.id ?? .none, targetGeneration: member?.incarnation.generation ?? 0)
        header.outlineDigest = node.core.header(to: member).outlineDigest
        return header
    }

    // MARK: Looking

    func maySend(_ name: String) -> Bool { nodes[name]!.core.maySend(now: moment(name)) }

    var up: [String] { nodes.filter(\.value.isUp).keys.sorted() }

    var coordinator: String? { up.first { nodes[$0]!.core.coordinatesTerm != nil } }

    /// The key's owner, if every living node agrees on it.
    func owner(of key: Key) -> String? {
        let found = up.filter { nodes[$0]!.core.route(key, now: moment($0)) == .here }
        return found.count == 1 ? found[0] : nil
    }

    /// Whether every shard is served by exactly one living node, which has a lease.
    var isWhole: Bool {
        var served = 0
        for name in up where maySend(name) {
            served += nodes[name]!.core.shards?.led.count { $0.stage == .active && !$0.entry.isAfterLoss } ?? 0
        }
        return served == Int(Shard.count) + 1
    }
}
