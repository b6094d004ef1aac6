import CarillonAPI
import CarillonActivityTypes
import CarillonCoordination
import CarillonCoreTypes
import CarillonDelivery
import CarillonPrimitives
import CarillonReplication
import LiveActivity
import Wire

@testable import CarillonCluster
@testable import CarillonGateway
@testable import CarillonOwner

/// The real core and gateway of a cluster of one, with the settings of `carillon init` and renewal. Its disk is
/// instant. To get through days, it takes a turn only when it has work or an activity's timer is due.
@MainActor final class StoryNode {
    static let app = "shop"
    private static let sleepMax = 20 * Time.minute

    /// Takes a push to APNs, and returns the response.
    var send: (PushItem, Destination) -> LaneReport.Outcome = { _, _ in .accepted }
    /// False during a failover or handoff, when the story's backend pauses.
    var isUp = false
    private(set) var crashCount = 0
    private let timeline: Timeline
    private let shards: Set<UInt16>
    private let splitThreshold: Int?
    private var running: (core: NodeCore, gateway: Gateway)?
    private var disk: [[UInt8]: StoreWrite] = [:]
    private var waiting: [Int64: (GatewayMessage?) -> Void] = [:]
    /// When the last push to each destination is answered. A lane has one request in flight.
    private var lanes: [Destination: Int64] = [:]
    private var lastNumber: Int64 = 0
    private var alarm: Int64 = .max
    private var lastTurnAt: Int64 = 0

    init(_ timeline: Timeline, activities: Set<String>, splitThreshold: Int?) {
        (self.timeline, self.splitThreshold) = (timeline, splitThreshold)
        let keys = activities.compactMap { Key(app: Self.app, kind: .activity, name: $0) }
        let seed: UInt64 = 0x0707_0707_0707_0707
        let spare: [UInt16] = splitThreshold == nil ? [] : [0, 1, 2]
        shards = Set(keys.map { Wire.shard(of: $0, seed: (seed, seed)) } + spare + [Shard.registry])
    }

    private var now: Moment {
        Moment(wallMilliseconds: timeline.now, bootMilliseconds: timeline.now - Timeline.epoch + 1_000)
    }

    var isServing: Bool {
        guard let core = running?.core else { return false }
        return core.maySend(now: now) && shards.allSatisfy { core.route(shard: $0, now: now) == .here }
    }

    // MARK: Life

    func start() {
        let core = NodeCore(
            settings: coreSettings, description: NodeDescription(name: "n1", control: "", data: "", producers: ""),
            random: 1)
        for (_, row) in disk.sorted(by: { $0.key.lexicographicallyPrecedes($1.key) }) {
            core.restore(kind: row.kind.rawValue, key: row.key, value: row.value ?? [])
        }
        let faults = core.finishRestore(randomBytes: Array(repeating: 7, count: 64), now: now)
        if !faults.isEmpty { timeline.fail("the node cannot read its rows: \(faults)") }
        running = (core, Gateway(Self.gatewaySettings))
        turn()
    }

    /// Pushes that have not reached APNs are lost, and so are the responses to the others.
    func crash() {
        (running, lanes, isUp, crashCount) = (nil, [:], false, crashCount + 1)
        for (_, respond) in waiting.sorted(by: { $0.key < $1.key }) { respond(nil) }
        waiting = [:]
    }

    /// Takes the steps of a planned handoff, and loads the shards again from their rows.
    func handOff() async {
        guard let core = running?.core else { return }
        let (owner, moved) = (core.owner, shards.subtracting([Shard.registry]).sorted())
        await timeline.run(for: 8 * Time.second) { !moved.contains(where: owner.handoff.isSendingFragile) }
        turn()
        for shard in moved { owner.handoff.pause(shard) }
        turn()
        await timeline.run(for: 4_500) { moved.allSatisfy(owner.handoff.isQuiet) }
        for shard in moved { _ = owner.handoff.passOnAlerts(of: shard) }
        turn()
        await timeline.run(for: 500) { moved.allSatisfy(owner.handoff.isQuiet) }
        owner.handoff.relinquish(moved)
        let adoptions = moved.map {
            Adoption(
                shard: $0, epoch: core.state.placement[$0].epoch, rows: core.shards?.rows(of: $0).map(\.content) ?? [],
                isReassertion: true)
        }
        _ = owner.loader.adopt(adoptions, now: now)
        turn()
    }

    // MARK: Requests

    /// Serves a backend's request as the HTTP API does.
    func serve(_ request: HTTPRequest, respond: @escaping (HTTPResponse) -> Void) {
        lastNumber += 1
        do {
            let call = try APIRequest.find(method: request.method, target: request.target).get()
            guard case .ask(let items) = try call.order(request, first: lastNumber, nowMilliseconds: timeline.now).get()
            else { return timeline.fail("\(request.target) is no request for the node") }
            ask(try items[0].get(), as: "backend") { respond($0.map(call.response) ?? HTTPResponse(503, [])) }
        } catch {
            respond(error.response)
        }
    }

    /// Serves a phone's request as the phone listener does, once it has verified the JWT.
    func serve(_ request: HTTPRequest, of claims: PhoneClaims, respond: @escaping (HTTPResponse) -> Void) {
        lastNumber += 1
        do {
            let call = try PhoneRequest(request)
            ask(try call.message(body: request.body, claims, sequence: lastNumber), as: ProducerProtocol.phoneCaller) {
                respond($0.map { PhoneRequest.response($0, isAboutCard: call.isAboutCard) } ?? HTTPResponse(503, []))
            }
        } catch {
            respond(error.response)
        }
    }

    private func ask(_ message: ProducerMessage, as user: String, respond: @escaping (GatewayMessage?) -> Void) {
        wake()
        guard let core = running?.core else { return respond(nil) }
        waiting[message.sequence] = respond
        let visitor = Visitor(user: user, credential: user, role: .producer)
        let (connection, now) = (Connection(number: user == "backend" ? 1 : 2), now)
        if running?.gateway.greet(visitor, on: connection, client: "HTTP", sequence: message.sequence, now: now) == true
        {
            running?.gateway.take(.success(message), from: connection, core, now: now) { visitor }
        }
        turn()
    }

    // MARK: Turns

    /// Renews the lease, which a real node would have done while this one slept.
    private func wake() { if timeline.now - lastTurnAt > Time.second { turn() } }

    private func turn() {
        guard let core = running?.core else { return }
        let now = now
        lastTurnAt = timeline.now
        _ = carryOut(core)
        repeat {
            running?.gateway.watch(core, now: now)
            core.endTurn(now: now)
        } while carryOut(core)
        let isIdle = isServing && waiting.isEmpty
        let deadlines = [isIdle ? core.owner.nextDeadline : core.nextDeadline, running?.gateway.nextDeadline]
        let delay = deadlines.compactMap { $0.map { max($0, now.bootMilliseconds + 1) - now.bootMilliseconds } }.min()
        let time = timeline.now + min(delay ?? .max, Self.sleepMax)
        guard time < alarm || alarm <= timeline.now else { return }
        alarm = time
        timeline.after(time - timeline.now) { [self] in if alarm == time { turn() } }
    }

    /// Returns whether the core has had an input.
    private func carryOut(_ core: NodeCore) -> Bool {
        var hadInput = false
        while true {
            var (effects, wishes): ([NodeEffect], [GatewayEffect]) = ([], [])
            running?.gateway.takeEffects(into: &wishes)
            core.takeEffects(into: &effects)
            if effects.isEmpty, wishes.isEmpty { return hadInput }
            for input in wishes.compactMap(carryOut) + effects.compactMap({ carryOut($0, core) }) {
                core.handle(input, now: now)
                hadInput = true
            }
        }
    }

    private func carryOut(_ effect: GatewayEffect) -> NodeInput? {
        if case .input(let input) = effect { return input }
        if case .response(let response, _) = effect, let number = response.message.sequence {
            waiting.removeValue(forKey: number)?(response.message)
        }
        return nil
    }

    private func carryOut(_ effect: NodeEffect, _ core: NodeCore) -> NodeInput? {
        switch effect {
        case .store(let batch, let writes, _):
            for write in writes { disk[[write.kind.rawValue] + write.key] = write.value == nil ? nil : write }
            return .stored(batch: batch)
        case .reply(let origin, let reply): running?.gateway.reply(origin, reply)
        case .receipt(let receipt): running?.gateway.tell(receipt, now: now)
        case .offer(let item, let destinations) where !item.isRecall:
            for destination in destinations { dispatch(item, to: destination, core) }
        case .manage(let intent, _, let operation):
            var response = ChannelAnswer.listed([])
            if case .create = operation { response = .created(channelID: Array("C\(timeline.now)x\(intent)".utf8)) }
            if case .delete = operation { response = .deleted }
            tell(.channel(.answered(intent: intent, response: response)), to: core, after: timeline.draw(50...400))
        default: break
        }
        return nil
    }

    private func dispatch(_ item: PushItem, to destination: Destination, _ core: NodeCore) {
        let arrival = max(timeline.now, lanes[destination] ?? 0) + timeline.draw(10...100)
        lanes[destination] = arrival + 50
        timeline.after(arrival - timeline.now) { [self] in
            guard running?.core === core else { return }
            tell(.report([LaneReport(item, to: destination, send(item, destination))]), to: core, after: 50)
        }
    }

    private func tell(_ input: NodeInput, to core: NodeCore, after delay: Int64) {
        timeline.after(delay) { [self] in
            guard running?.core === core else { return }
            wake()
            core.handle(input, now: now)
            turn()
        }
    }

    // MARK: Settings

    private var coreSettings: NodeCoreSettings {
        var owner = OwnerSettings(apps: [Self.app])
        owner.cardPolicies[0] = CardPolicy(renewAfterMilliseconds: 27_000_000)
        owner.androidApps = [0]
        owner.lifecycles[0] = LifecycleOptions(
            staleAfterSeconds: 3_600, dismissAfterSeconds: -1, endAfterIdleSeconds: 28_800,
            startExpirationSeconds: 1_800)
        if let splitThreshold {
            (owner.partitions.threshold, owner.partitions.countMin, owner.partitions.ownersMin) = (splitThreshold, 3, 1)
            owner.partitions.pollMilliseconds = 4 * Time.hour
            owner.subscribersPerTurn = splitThreshold
        }
        var settings = NodeCoreSettings(core: owner, clusterName: "story", voters: ["n1"])
        settings.coordinator.placedOnly = shards
        return settings
    }

    private static var gatewaySettings: GatewaySettings {
        let backend = AccessControl.Grant(apps: [app], prefixes: [""], devices: [""], starts: [""], topics: [""])
        let phones = AccessControl.Grant(apps: [app], prefixes: [""], devices: [""], starts: [])
        return GatewaySettings(
            node: "n1", software: "test", cluster: "story", apps: [app],
            access: AccessControl(
                producers: ["backend": backend, ProducerProtocol.phoneCaller: phones], admins: [:], insecure: false),
            linters: AppLinters([[AppLinters.Rule(linter: PayloadLinter(inspector: PayloadInspector()))]]))
    }
}
