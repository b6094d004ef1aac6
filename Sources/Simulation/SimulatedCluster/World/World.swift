internal import CarillonCluster
internal import CarillonCoreTypes
internal import CarillonDelivery
internal import LiveActivity
internal import Wire

/// A whole cluster with its network, disks, clocks, APNs, devices and producers in virtual time, from one seed.
///
/// Faults delay, drop and reorder things until the world "heals", which ends all faults. The cluster must then settle
/// with every promise kept. A world runs on one thread and starts no others.
struct World {
    var seed: UInt64
    var options: SimulationOptions
    let faults: FaultKinds
    var dice: Dice
    var agenda = Agenda<Happening>()
    var time: Int64 = 0
    var hash = TraceHash()
    var isHealed = false
    /// When the last node is back whose drain began among the faults and ended after them.
    var lastRestartAt: Int64 = 0
    var report: SimulationReport
    var violation: Violation?
    var checks: Checks

    var network: SimulatedNetwork
    var nodes: [SimulatedNode] = []
    var versions: MeshVersions
    /// The cluster's seed of the shard hash, the same in every start's random bytes.
    let shardSeed: [UInt8]
    /// Shards that are placed: those of the names, the registry and a few empty ones. One seed in fifty places all.
    let shards: [UInt16]
    var placesEveryShard: Bool { shards.count > Int(Shard.count) }
    /// How many copies the cluster is to keep.
    let replicas: Int
    /// The failure domain of every node.
    let zones: [String]
    /// Index of a node by the address of either port.
    let places: [String: Int]

    var apple: AppleSide
    var links: [UInt64: AppleLink] = [:]
    var appleWeather = AppleWeather()
    var deliveryAt = Int64.max
    /// The channels that APNs has denied, by producer.
    var lostChannels: [Int: LostChannel] = [:]

    var producers: [Producer] = []
    var phones: [Phone] = []
    var startDevices: [StartDevice] = []
    /// In the plan `audiences`, one for each of `startDevices`.
    var fans: [Fan] = []
    /// Phones by destination.
    var audience: [Destination: [Phone]] = [:]
    /// The important event that is watched, by producer.
    var importants: [Int: Important] = [:]
    var attempts: [UInt64: Attempt] = [:]
    /// The events whose `status` is being asked, each with the last answer.
    var openQuestions: [EventMark: String] = [:]
    var lastOrigin: UInt64 = 0
    var lastLine: UInt64 = 0

    /// The workload in the place of the producers, if the plan is a story.
    var story: Story?
    var storyChecks: StoryChecks?

    var nemesis = Nemesis()
    var scheme: Scheme
    /// When the latest disturbance of communication between nodes ended or will end.
    var disturbedUntil: Int64 = 0
    /// When each node ID was lost together with the disk that stored it.
    var lostIdentities: [NodeID: Int64] = [:]
    /// The index of the node whose turn is running, or ran last.
    var turning: Int = 0
    /// Reused for the arrivals of one parcel.
    var arrivals: [Int64] = []

    /// `imported` are further shards to place, in which an import has partitions.
    init(seed: UInt64, options: SimulationOptions, imported: [UInt16] = []) {
        var dice = Dice(seed: seed)
        let nodes = min(max(options.nodes, 1), 9)
        let scenario = Scenario(seed: seed, nodes: nodes, options: options)
        var scheme = Scheme(scenario, seed: seed)
        var drawn = FaultKinds.drawn(&dice, seed: seed)
        if scheme.dice.chance(perMille: 500) { drawn.subtract(scheme.plan.disturbing) }
        if scheme.plan == .drains, scheme.dice.chance(perMille: 300) { drawn.subtract(Self.ungentle) }
        // Without a majority of clocks, a step of hours is believed, and it fires or postpones the timers of a story.
        if scenario.isStory, nodes < 3 { drawn.subtract(.steps) }
        faults = options.faults ?? drawn
        var options = options
        if scheme.plan == .disks, scheme.dice.chance(perMille: 150) {
            scheme.longSickness = scheme.dice.between(120_000, 200_000)
            options.chaosMilliseconds += scheme.longSickness
        }
        self.scheme = scheme
        self.seed = seed
        self.options = options
        report = SimulationReport(seed: seed)
        network = SimulatedNetwork(nodes: nodes)
        versions = MeshVersions(seed: seed, nodes: nodes, options: options, features: scenario.clusterFeatures)
        apple = AppleSide(seed: dice.next(), equalTimestampsAreShown: dice.chance(perMille: 500))
        var places: [String: Int] = [:]
        for index in 0..<nodes {
            places[Seat.control(index)] = index
            places[Seat.data(index)] = index
        }
        self.places = places
        shardSeed = dice.bytes(16)
        let named = Set(Self.shards(ofNames: max(options.names, 1), scenario, seed: shardSeed) + imported).sorted()
        shards = seed % 50 == 0 ? Array(0...Shard.registry) : named
        replicas = Self.replicas(of: nodes, scheme.plan, seed: seed)
        checks = Checks(
            nodes: nodes, watched: named, placed: shards, replicas: replicas,
            rebalanceAfterMilliseconds: Seat.rebalanceMilliseconds(scheme.plan))
        zones = Self.zones(of: nodes, seed: seed)
        self.dice = dice
        makeNodes(nodes)
        if scenario.isStory { beginStory() } else { makeProducers() }
        setWeather()
        planFaults()
        planLostChannels()
        beginPlan()
    }

    private mutating func makeNodes(_ count: Int) {
        let wrong = faults.contains(.wrongClock) ? dice.below(count) : nil
        let drifts = scheme.plan == .clocks
        let farOff = drifts ? scheme.dice.below(count) : nil
        for index in 0..<count {
            let isOff = faults.contains(.clocks)
            var skew = isOff ? dice.between(-900, 900) : dice.between(-5, 5)
            if index == wrong { skew = dice.chance(perMille: 500) ? 6_000 : -6_000 }
            if index == farOff { skew = scheme.dice.chance(perMille: 500) ? 9_000 : -9_000 }
            var rate = isOff ? dice.between(-10_000, 10_000) : 0
            if drifts { rate = scheme.dice.chance(perMille: 500) ? 10_000 : -10_000 }
            let clock = SimulatedClock(
                skewMilliseconds: skew, ratePPM: rate,
                bootOffset: dice.between(1_000, 100_000_000))
            nodes.append(
                SimulatedNode(
                    index: index, pipeline: seat(index, of: count).makePipeline(random: 0, producers: []),
                    loop: SendingLoop(seed: 0, now: clock.moment(at: 0), mutant: nil), clock: clock))
            agenda.plan(.start(index), at: dice.between(0, 300))
        }
    }

    func seat(_ index: Int, of count: Int) -> Seat {
        Seat(
            index: index, nodes: count, zone: zones[index], mutant: options.mutant,
            shards: placesEveryShard ? nil : Set(shards), scenario: scheme.scenario, replicas: replicas,
            hasSmallPieces: report.seed % 5 == 2 || scheme.plan == .strain, renews: story?.renews == true,
            splitThreshold: splitThreshold,
            isRestored: story?.futures?.isRestored == true, isPatient: options.isPatient,
            hasTightTurns: hasTightTurns, isOutlier: index == outlier(among: count),
            makesChannels: scheme.scenario.features?.contains(.makesChannels)
                ?? (scheme.plan == .channels && ChannelLives.makesChannels(seed: seed)),
            meshMinor: versions[index], hasBuiltInIdleTime: hasBuiltInIdleTime)
    }

    /// True in half of the seeds. In the plan `strain` each item stands for hundreds, so no turn could keep up.
    private var hasTightTurns: Bool {
        // A separate generator keeps this choice from changing the other random numbers.
        var dice = Dice(seed: report.seed ^ 0x9b05_688c_2b3e_6c1f)
        return options.hasTightTurns ?? (scheme.plan != .strain && dice.chance(perMille: 500))
    }

    /// Plans are written for three copies. Some worlds without a plan have two, and large ones four or five.
    private static func replicas(of nodes: Int, _ plan: NemesisPlan, seed: UInt64) -> Int {
        guard plan == .none else { return 3 }
        if nodes >= 5, seed % 4 == 3 { return seed % 8 == 3 ? 4 : 5 }
        return seed % 8 == 5 ? 2 : 3
    }

    /// Two seeds of five have all nodes in one zone, two have three zones, one has two.
    private static func zones(of nodes: Int, seed: UInt64) -> [String] {
        // A separate generator keeps this choice from changing the other random numbers.
        var dice = Dice(seed: seed ^ 0x2545_f491_4f6c_dd1d)
        let count = [1, 1, 3, 3, 2][dice.below(5)]
        return (0..<nodes).map { count == 1 ? "" : "zone\($0 % count + 1)" }
    }

    /// The number of push-to-start names, in addition to `options.names`.
    static let startersCount = 2

    /// The key of a producer's name. Half of the first `names` keys are channels, and the push-to-start names follow.
    /// With two apps, every second pair belongs to the second app and reuses the names of the pair before.
    static func key(_ index: Int, of names: Int, _ scenario: Scenario) -> Key? {
        if scenario.isStory {
            let isChannel: Bool = index >= scenario.firstChannel
            return Key(app: Story.app, kind: isChannel ? .channel : .activity, name: StoryActivity.name(index))
        }
        let isChannel = index < names && index % 2 == 0
        let app = scenario.plan == .budgets ? index < names ? index / 2 % 2 : index % 2 : 0
        let name = index < names ? index - 2 * app : index
        return Key(app: Seat.apps[app], kind: isChannel ? .channel : .activity, name: "name\(name)")
    }

    func shardNumber(ofProducer index: Int) -> UInt16 { shardNumber(of: producers[index].key) }

    func shardNumber(of key: Key) -> UInt16 {
        Wire.shard(of: key, seed: (Self.word(shardSeed[0..<8]), Self.word(shardSeed[8..<16])))
    }

    /// The shards of the names that get the most events.
    var busyShards: [UInt16] {
        guard let backends = story?.backends else {
            return producers.filter { $0.periodMilliseconds <= 50 }.map { shardNumber(ofProducer: $0.index) }
        }
        let halves = (Self.word(shardSeed[0..<8]), Self.word(shardSeed[8..<16]))
        return backends.activities.compactMap { $0.context.target() }.map { Wire.shard(of: $0.name, seed: halves) }
    }

    private static func word(_ bytes: ArraySlice<UInt8>) -> UInt64 { bytes.reduce(0) { $0 << 8 | UInt64($1) } }

    private static func shards(ofNames count: Int, _ scenario: Scenario, seed: [UInt8]) -> [UInt16] {
        let halves = (word(seed[0..<8]), word(seed[8..<16]))
        let named = (0..<(scenario.isStory ? Story.activityCount : count + startersCount)).compactMap {
            key($0, of: count, scenario).map { shard(of: $0, seed: halves) }
        }
        return Set(named + [0, 1, 2, Shard.registry]).sorted()
    }

    // MARK: Running

    /// Lets the healed cluster run until `end`, or longer: after many answers of 429 a lane rests for up to a minute,
    /// and what waited behind it follows within seconds.
    private mutating func rest(until end: Int64) {
        let aftermath: Int64 = 4_000
        var restsUntil = end
        advance(to: max(time, end - aftermath))
        while violation == nil, time < min(restsUntil, end + 75_000) {
            if nodes.contains(where: \.loop.isResting) || waitsForBudget { restsUntil = max(end, time + aftermath) }
            advance(to: min(time + 1_000, restsUntil))
        }
    }

    mutating func live() -> SimulationReport {
        if let story, let futures = story.futures { liveThroughDisaster(story, futures) }
        runToRest()
        if violation == nil, let story, story.plan == .transfer || scheme.scenario.features?.contains(.export) == true {
            move(story)
        }
        report.usedFeatures = usedFeatures
        report.milliseconds = time
        report.traceHash = hash.value
        if let violation { report.violations = [violation] }
        return report
    }

    private var usedFeatures: Set<Feature> {
        guard var used = story?.backends?.use.used else { return [] }
        if report.mixedFrames > 0 { used.insert(.olderNodes) }
        if report.partitionOffers > 0 { used.insert(.splitAudiences) }
        return used
    }

    /// Runs with faults, heals, lets the cluster settle, and makes the final checks.
    mutating func runToRest() {
        advance(to: max(time, options.chaosMilliseconds))
        if violation == nil, !isHealed { heal() }
        rest(until: time + options.restMilliseconds)
        if violation == nil, let story { finish(story) }
        awaitLostChannels()
        // A change that the owner has just made, such as dropping tombstones, is given time to reach its replicas.
        for _ in 0..<10 where violation == nil && isReplicationUnderWay { advance(to: time + 100) }
        if violation == nil { checkRest() }
        if violation == nil { checkFans() }
        if violation == nil { askStatuses() }
        report.messages += network.sent
        report.replicasMoved += checks.placement.moved
        report.failovers += checks.shards.changesOfOwner
    }

    mutating func advance(to limit: Int64) {
        while violation == nil, let (at, happening) = agenda.next(before: limit) {
            time = at
            report.events += 1
            happen(happening)
        }
        if violation == nil { time = limit }
    }

    private mutating func happen(_ happening: Happening) {
        hash.mix(time)
        switch happening {
        case .arrive(let parcel): arrive(parcel)
        case .turn(let node, let run): if let node = running(node, run) { turn(node) }
        case .loop(let node, let run): if let node = running(node, run) { runLoop(node) }
        case .flush(let node, let run): if let node = running(node, run) { flush(node) }
        case .commit(let node, let run): if let node = running(node, run) { commit(node) }
        case .start(let node): start(nodes[node])
        case .push(let push): arrive(push)
        case .manage(let request): arrive(request)
        case .apple(let node, let run, let news): if let node = running(node, run) { receive(node, news) }
        case .managed(let node, let run, let intent, let response, let kind):
            if let node = running(node, run) { noteReceived(node, intent, response, kind) }
        case .deliver: deliver()
        case .publish(let producer): publish(producers[producer])
        case .retry(let wish): attempt(wish)
        case .client(let origin): clientArrives(origin)
        case .timeOut(let origin): timeOut(origin)
        case .response(let origin, let response): answered(origin, response)
        case .online(let phone, let isOnline): setOnline(phones[phone], isOnline)
        case .die(let phone): die(phones[phone])
        case .served(let phone, let number): checkServed(phones[phone], number)
        case .begun(let producer, let instance): checkBegun(producer, instance)
        case .fault(let fate): inject(fate)
        case .nemesis: lookAround()
        case .story: if let story { step(story) }
        case .scheme: plot()
        case .calm: checkLeader()
        case .seen(let node, let run): if let node = running(node, run) { checkSeen(node) }
        case .operatorLooks: operatorLooks()
        case .drain(let node, let run): if let node = running(node, run) { drain(node) }
        case .drained(let node, let run): if let node = running(node, run) { endDrained(node) }
        case .beginAnew(let node, let run, let keepsDisk):
            if let node = running(node, run) { beginAnew(node, keepsDisk: keepsDisk) }
        }
    }

    /// The node with this index, unless that run of it is over.
    func running(_ index: Int, _ run: Int) -> SimulatedNode? { isCurrent(index, run) ? nodes[index] : nil }

    func isCurrent(_ index: Int, _ run: Int) -> Bool { nodes[index].isRunning(run) }

    mutating func plan(_ happening: Happening, after milliseconds: Int64) {
        agenda.plan(happening, at: time + max(0, milliseconds))
    }

    /// A promise did not hold: the run ends.
    mutating func fail(_ invariant: Violation.Invariant, _ node: SimulatedNode?, _ text: String) {
        guard violation == nil else { return }
        violation = Violation(
            invariant: invariant, seed: seed, nodes: nodes.count, plan: scheme.plan, atMilliseconds: time,
            node: node?.index, text: text, features: scheme.scenario.clusterFeatures, mutant: options.mutant?.rawValue)
        trace(node, "VIOLATION \(invariant.rawValue) \(text)")
    }

    func trace(_ node: SimulatedNode?, _ text: @autoclosure () -> String) {
        guard let sink = options.trace else { return }
        sink("\(time) \(node?.name ?? "--") \(text())")
    }
}
