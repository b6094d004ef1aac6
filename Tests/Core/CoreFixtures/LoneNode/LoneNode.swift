import CarillonCoreTypes
import CarillonDelivery
import CarillonEvents
import CarillonKeys
import CarillonPrimitives
import CarillonReplication
import LiveActivity
import Wire

@testable import CarillonActivityTypes
@testable import CarillonCluster
@testable import CarillonCoordination
@testable import CarillonGateway
@testable import CarillonOwner

/// The core of a cluster of one with its gateway. What is written is durable at once.
final class LoneNode {
    let core: NodeCore
    private(set) var gateway: Gateway
    private(set) var now = Moment(wallMilliseconds: 1_789_000_000_000, bootMilliseconds: 1_000)
    /// What connections were sent, in order: connection, request and answer, as `1/7 ack`.
    private var heard: [String] = []
    /// Whether APNs answers when it is asked for a channel.
    var makesChannels = true
    /// What APNs has not answered.
    private var lateResponses: [NodeInput] = []
    /// Whether the gateway sees a second member in the cluster.
    var hasPeer = false
    private let other = Member(
        id: NodeID(high: 7, low: 7), incarnation: Incarnation(generation: 1), name: "n2", control: "", data: "")
    /// Whether the disk confirms what is written.
    var stores = true
    /// The steps and commands that the gateway told of, besides answers.
    private(set) var commands: [String] = []
    /// The nodes that handed these commands on.
    private(set) var ways: [String] = []
    /// The refusals for the event log: caller, reason and name, as `scores not-allowed match/1`.
    private(set) var loggedRefusals: [String] = []
    /// The receipts that connections were sent.
    private(set) var receipts: [EventReport] = []

    /// The requests that the gateway passed to the core.
    var requests: [OwnerInput] = []

    /// The last response that a connection was sent.
    private(set) var lastResponse: GatewayMessage?
    /// Whether APNs accepts what the core offers. Otherwise it never responds.
    var acceptsPushes: Bool = false
    /// If false, a broadcast is listed in `pushes`, but gets no response.
    var answersBroadcasts: Bool = true
    /// Unless nil, the offers that stay in their lanes until `finishLanes`.
    var slowOffers: [(item: PushItem, destination: Destination)]?
    var ageOfNewestUnsent: Int64 { core.ageOfNewestUnsent(now: now) }
    /// What APNs has accepted.
    var pushes: [(item: PushItem, destination: Destination)] = []

    init(
        owner: OwnerSettings = .builtIn(app: "shop"), priority10PerHour: Int? = 60,
        _ change: (inout GatewaySettings) -> Void = { _ in }
    ) {
        var coreSettings = NodeCoreSettings(core: owner, clusterName: "test", voters: ["n1"])
        coreSettings.admission.priority10PerHour = priority10PerHour
        core = NodeCore(
            settings: coreSettings,
            description: NodeDescription(name: "n1", control: "", data: "", producers: ""), random: 1)
        let scores = AccessControl.Grant(apps: ["shop"], prefixes: ["match/"], devices: [], starts: ["fan-"])
        let phones = AccessControl.Grant(apps: ["shop"], prefixes: [""], devices: [""], starts: [])
        var settings = GatewaySettings(
            node: "n1", software: "test", cluster: "test", apps: ["shop"],
            access: AccessControl(
                producers: ["scores": scores, ProducerProtocol.phoneCaller: phones],
                admins: ["ops": .init(apps: ["*"], prefixes: [""], devices: [""], starts: [""])], insecure: false),
            linters: AppLinters([[AppLinters.Rule(linter: PayloadLinter(inspector: PayloadInspector()))]]))
        settings.repeatsPriority5 = owner.repeatsPriority5
        change(&settings)
        gateway = Gateway(settings)
        core.use(settings.access, now: now)
        _ = core.finishRestore(randomBytes: (0..<64).map { $0 }, now: now)
        carryOut()
        for _ in 0..<1000 where !core.isServing(now: now) { turn() }
    }

    var wallMilliseconds: Int64 { now.wall.milliseconds }

    /// While it is set, the core offers nothing.
    var lanesAreFull: Bool {
        get { core.lanesAreFull }
        set { core.lanesAreFull = newValue }
    }

    /// Lets some time pass.
    func turn(milliseconds: Int64 = 50) {
        now.wall += milliseconds
        now.boot += milliseconds
        core.handle(.tick, now: now)
        core.endTurn(now: now)
        withPeer { gateway.watch(core, now: now) }
        carryOut()
    }

    /// Only the gateway sees the second member, so that the core goes on serving every shard alone.
    private func withPeer(_ body: () -> Void) {
        guard hasPeer else { return body() }
        let state = core.state
        _ = core.log.apply(ClusterCommand.encode([.enroll(other)]))
        body()
        _ = core.log.install(state, now: .zero)
    }

    func finishLanes(as outcome: LaneReport.Outcome) {
        let offers = slowOffers.take() ?? []
        core.handle(.report(offers.map { LaneReport($0.item, to: $0.destination, outcome) }), now: now)
        carryOut()
    }

    /// APNs makes the channels that it was asked for while `makesChannels` was false.
    func makeChannelsLate() {
        for response in lateResponses { core.handle(response, now: now) }
        lateResponses = []
        carryOut()
    }

    func setClockAhead(milliseconds: Int64) { now.wall += milliseconds }

    /// The node serves nothing until its next turns.
    func expireLease() { now.boot += 60_000 }

    /// Lets time pass without any turn.
    func standStill(milliseconds: Int64) {
        gateway.noteTime(now)
        now.wall += milliseconds
        now.boot += milliseconds
        gateway.noteTime(now)
        for _ in 0..<1000 where !core.isServing(now: now) { turn() }
    }

    /// Hands a message in, and gives what all connections hear within a moment.
    func submit(_ message: ProducerMessage, from connection: UInt64 = 1, _ principal: Principal? = nil) -> [String] {
        gateway.receive(
            ProducerMessage.decode(message.frames()), from: Connection(number: connection), core: core, now: now
        ) { principal }
        return responses()
    }

    func submitAndTakeOneTurn(_ message: ProducerMessage) {
        gateway.receive(.success(message), from: Connection(number: 1), core: core, now: now) { nil }
        _ = responses(afterTurns: 1)
    }

    /// Hands in a message that has waited in its door.
    func submit(_ message: ProducerMessage, afterMilliseconds age: BootTime) -> [String] {
        let since = now.boot - age
        withPeer {
            gateway.receive(
                .success(message), from: Connection(number: 1), core: core, since: BootTime(milliseconds: since),
                now: now
            ) { nil }
        }
        return responses()
    }

    /// Hands in messages whose connection has closed, and ends its session before any response, as a listener may.
    func submit(
        leftovers messages: [ProducerMessage], of sender: Principal, on connection: Connection, age: BootTime = .zero,
        wasCut: Bool = false
    ) {
        let leftover = LateMessage(of: sender, since: BootTime(milliseconds: now.boot - age), wasCut: wasCut)
        for message in messages { gateway.receive(.success(message), from: connection, as: leftover, core, now: now) }
        gateway.ended(connection.number)
        _ = responses()
    }

    /// Hands in several messages in one turn.
    func submit(together messages: [ProducerMessage]) -> [String] {
        for message in messages {
            gateway.receive(.success(message), from: Connection(number: 1), core: core, now: now) { nil }
        }
        return responses()
    }

    /// Hands in phones' requests on connection 2, and gives what all connections hear within one turn.
    func submit(ofPhones messages: [ProducerMessage], turnMilliseconds: Int64 = 10) -> [String] {
        let phones = Principal(user: ProducerProtocol.phoneCaller, credential: "phones", role: .producer)
        _ = gateway.greet(phones, on: Connection(number: 2), client: "test", sequence: 0, now: now)
        for message in messages {
            gateway.receive(.success(message), from: Connection(number: 2), core: core, now: now) { nil }
        }
        gateway.watch(core, now: now)
        obey()
        turn(milliseconds: turnMilliseconds)
        defer { heard = [] }
        return heard
    }

    /// Hands in a batch as it was read, with items that no encoder writes.
    func submit(decoded batch: Batch) -> [String] {
        let message: Result<ProducerMessage, WireFault> = .success(.batch(batch))
        gateway.receive(message, from: Connection(number: 1), core: core, now: now) { nil }
        return responses()
    }

    /// Another door tells who asks with each request.
    func greet(_ principal: Principal) -> [String] {
        _ = gateway.greet(principal, on: Connection(number: 1), client: "test", sequence: 0, now: now)
        return responses()
    }

    /// A node of the cluster hands on what a caller of its own wants.
    func hand(_ message: ProducerMessage, of user: String) { hand(content: .frames(message.frames()), of: user) }

    func hand(content: Forward.Content, of user: String, heldMilliseconds: Int = 0, routedAtIndex: UInt64? = nil) {
        guard let record = core.identity, let bootstrapConfig = core.bootstrapConfig else { return }
        let header = MeshHeader(
            cluster: bootstrapConfig.cluster, sender: record.id, generation: record.generation, target: record.id,
            targetGeneration: record.generation)
        var forward = Forward(
            request: 1, hops: 0, user: Array(user.utf8), session: 1, content: content)
        forward.heldMilliseconds = .init(heldMilliseconds)
        forward.routedAtIndex = routedAtIndex
        gateway.handleForward(forward, header, core, now: now)
        _ = responses()
    }

    /// Hands a caller's question on to another node, which answers with these frames, and says others unasked.
    func handOn(_ question: ProducerMessage, response: GatewayMessage, unasked: [GatewayMessage] = []) -> [String] {
        guard let record = core.identity, let bootstrapConfig = core.bootstrapConfig else { return [] }
        let header = MeshHeader(
            cluster: bootstrapConfig.cluster, sender: other.id, generation: 1, target: record.id,
            targetGeneration: record.generation)
        let session = gateway.sessions.newest(user: Array("scores".utf8))!
        _ = session.credit.takeRequest()
        let call = Call(caller: .session(session.serial), user: Array("scores".utf8))
        gateway.handOn(OutgoingRequest(question, .get, shard: 0), call, by: other, isDetour: false, core, now: now)
        var wanted: [GatewayEffect] = []
        gateway.takeEffects(into: &wanted)
        for case .send(.forward(let forward), _) in wanted {
            for (message, isResponse) in unasked.map({ ($0, false) }) + [(response, true)] {
                let back = Forwarded(
                    request: forward.request, session: forward.session, isResponse: isResponse, frames: message.frames()
                )
                gateway.handleForwarded(back, header, core, now: now)
            }
        }
        return responses()
    }

    /// Sends an event on a detour. The core does not know the relay, so the next turn gives the event up.
    func sendOnDetour(_ publish: Publish) {
        let linter = PayloadLinter(inspector: PayloadInspector())
        let report = linter.lint(publish.payload.span, as: .device, nowMilliseconds: now.wall.milliseconds)
        guard let layout = report.layout else { return }
        let request = OutgoingRequest(publish, Inspection(event: .update, layout: layout), core)
        let call = Call(caller: .newChannel(publish.target.name), user: Array("scores".utf8))
        gateway.handOn(request, call, by: other, isDetour: true, core, now: now)
    }

    /// What all connections hear within a moment.
    func responses(afterTurns count: Int = 3) -> [String] {
        obey()
        for _ in 0..<count { turn() }
        defer { heard = [] }
        return heard
    }

    /// The owner lets go of a name's shard and loads it again, so that it knows no more than a next owner.
    /// With `survivors`, a loss has left only those rows.
    func move(_ key: Key, survivors: [RowContent]? = nil) {
        let shard = core.owner.shard(of: key)
        let epoch = core.state.placement[shard].epoch
        let adoption = Adoption(
            shard: shard, epoch: epoch, rows: survivors ?? rows(of: key), isPartial: survivors != nil)
        _ = core.owner.loader.adopt([adoption], now: now)
        // Any input for the owner makes the core collect its effects.
        core.handle(.report([]), now: now)
        carryOut()
    }

    func rows(of key: Key) -> [RowContent] { core.shards?.rows(of: core.owner.shard(of: key)).map(\.content) ?? [] }

    func split(of key: Key) -> AudienceSplit? { core.owner.split(of: key) }

    /// How many rows the shards of a key and of these partitions have, apart from those that outlast any key.
    func rowCount(of key: Key, _ partitions: [UInt16]) -> Int {
        let lasting: [UInt8] = [StoredKind.startTimes.rawValue, StoredKind.activityChannel.rawValue]
        return Set(partitions + [core.owner.shard(of: key)]).flatMap { core.shards?.rows(of: $0) ?? [] }
            .count { $0.content.value != nil && !lasting.contains($0.content.kind) }
    }

    func newestEventID(of key: Key) -> String? {
        core.owner.events.keys.states[key]?.newest.map { String(decoding: $0.record.eventID, as: UTF8.self) }
    }

    /// Hands in a message as if a member still ran the previous release.
    func submit(beforeUpgrade message: ProducerMessage) -> [String] {
        core.owner.featureLevel = .release010
        return submit(message)
    }

    func change(_ body: (inout Gateway) -> Void) { body(&gateway) }

    private func carryOut() {
        var effects: [NodeEffect] = []
        core.takeEffects(into: &effects)
        for effect in effects {
            switch effect {
            case .store(let batch, _, _) where stores: core.handle(.stored(batch: batch), now: now)
            case .reply(let origin, let reply): gateway.reply(origin, reply)
            case .manage(let intent, _, .create):
                let response = ChannelAnswer.created(channelID: Array("id-\(intent)".utf8))
                let input = NodeInput.channel(.answered(intent: intent, response: response))
                if makesChannels { core.handle(input, now: now) } else { lateResponses.append(input) }
            case .receipt(let receipt): gateway.sendReceipt(receipt, now: now)
            case .offer(let item, let destinations) where acceptsPushes && !item.isRecall:
                pushes += destinations.map { (item, $0) }
                if destinations.first?.kind == .channel, !answersBroadcasts { continue }
                if slowOffers != nil {
                    slowOffers? += destinations.map { (item, $0) }
                    continue
                }
                core.handle(.report(destinations.map { LaneReport(item, to: $0, .accepted) }), now: now)
            default: break
            }
        }
        obey()
        if !effects.isEmpty { carryOut() }
    }

    private func obey() {
        var wanted: [GatewayEffect] = []
        gateway.takeEffects(into: &wanted)
        for effect in wanted {
            switch effect {
            case .response(let response, let connection):
                lastResponse = response.message
                heard.append("\(connection.number)/\(response.message.sequence ?? 0) \(response.message.word)")
            case .receipt(let response, _):
                if case .receipt(let report) = response.message { receipts.append(report) }
            case .input(let input):
                if case .request(let request) = input { requests.append(request) }
                core.handle(input, now: now)
                carryOut()
            case .refused(let subject, let nack, let user):
                let name: String = subject.key.map { String(decoding: $0.ownNameBytes, as: UTF8.self) } ?? "-"
                loggedRefusals.append("\(user) \(nack.slug) \(name)")
            case .refusalOrdered(_, let nack, _, let isSettled):
                loggedRefusals.append("\(nack.slug) \(isSettled ? "is settled" : "stands")")
            case .command(let command, let refusal):
                commands.append("\(command.who.user) \(refusal ?? "ok")")
                ways.append(command.who.through)
            default: break
            }
        }
    }
}

extension GatewayMessage {
    /// What it says, in a word.
    fileprivate var word: String {
        switch self {
        case .ready(let ready): "ready, credit \(ready.credit)"
        case .ack(let ack):
            // Most tests start users without registering a device. `StartAudienceTests` counts that warning.
            ([ack.repeated ? "ack again" : "ack"] + ack.warnings.map(\.rule).filter { $0 != "no-devices" })
                .joined(separator: " ")
        case .nack(let nack): nack.slug
        case .credit(let credit): "credit \(credit)"
        case .bye: "bye"
        case .pong: "pong"
        case .channel: "channel"
        case .registered: "registered"
        case .devices(_, let document): String(decoding: document, as: UTF8.self)
        default: "\(self)"
        }
    }
}

extension OwnerSettings {
    /// The settings of an app whose section has only its identity.
    static func builtIn(app: String) -> OwnerSettings {
        var settings = OwnerSettings(apps: [app])
        settings.cardPolicies[0] = CardPolicy(renewAfterMilliseconds: 0)
        settings.lifecycles[0] = LifecycleOptions(
            staleAfterSeconds: 3_600, dismissAfterSeconds: -1, endAfterIdleSeconds: 28_800,
            startExpirationSeconds: 1_800)
        settings.appsWithBuiltInIdleTime = [0]
        settings.appsReservingChannels = [0]
        settings.repeatsPriority5 = true
        return settings
    }
}
