import CarillonAPI
import CarillonActivityTypes
import CarillonCoordination
import CarillonCoreTypes
import CarillonDelivery
import CarillonPipeline
import CarillonPrimitives
import CarillonReplication
import LiveActivity
import Wire

@testable import CarillonCluster
@testable import CarillonGateway
@testable import CarillonOwner

/// A story's cluster of real pipelines, with an instant mesh. To get through days, a node takes a turn only
/// when it has work or an activity's timer is due.
@MainActor final class StoryNode {
    static let app = "shop"
    static let admin = "ops"
    private static let sleepMax = 20 * Time.minute
    /// How often nodes probe their links while somebody may depend on it.
    private static let probeInterval: Int64 = 500

    /// Takes a push to APNs, and returns the response.
    var send: (PushItem, Destination) -> LaneReport.Outcome = { _, _ in .accepted }
    /// Called for a push that a crash has kept from APNs.
    var onLost: (PushItem, Destination) -> Void = { _, _ in }
    /// False during a failover or handoff, when the story's backend pauses.
    var isUp = false
    private(set) var crashCount = 0
    private let timeline: Timeline
    let shards: Set<UInt16>
    let members: [StoryMember]
    private var waiting: [Int64: (member: StoryMember, respond: (GatewayMessage?) -> Void)] = [:]
    /// Whether the cluster has served since the last crash.
    private var hasSettled = false
    private var lastNumber: Int64 = 0
    private var alarm: Int64 = .max
    private var lastRoundAt: Int64 = 0
    /// When the last request came or push left.
    private var lastInputAt: Int64 = 0
    private var keepsPaceUntil: Int64 = 0
    private var campaignAt: Int64 = 0

    /// With three nodes, a split activity has a partition on each, and requests enter at random nodes.
    init(
        _ timeline: Timeline, activities: Set<String>, splitThreshold: Int?, nodeCount: Int = 1,
        repeatsPriority5: Bool = true
    ) {
        let keys = activities.compactMap { Key(app: Self.app, kind: .activity, name: $0) }
        let seed: UInt64 = 0x0707_0707_0707_0707
        let spare: Range<UInt16> = splitThreshold == nil ? 0..<0 : 0..<UInt16(3 * nodeCount)
        let shards = Set(keys.map { Wire.shard(of: $0, seed: (seed, seed)) } + spare + [Shard.registry])
        (self.timeline, self.shards) = (timeline, shards)
        members = (1...nodeCount).map {
            StoryMember(
                number: $0, of: nodeCount, shards: shards, splitThreshold: splitThreshold,
                repeatsPriority5: repeatsPriority5)
        }
    }

    /// Of the running nodes.
    var owners: [OwnerCore] { members.compactMap { $0.core?.owner } }
    /// The rows on all disks.
    var storedRows: [StoreWrite] { members.flatMap(\.disk.values) }

    var now: Moment {
        Moment(wallMilliseconds: timeline.now, bootMilliseconds: timeline.now - Timeline.epoch + 1_000)
    }

    var isServing: Bool {
        if hasSettled { return true }
        let cores = members.compactMap(\.core)
        guard cores.count == members.count, cores.allSatisfy(\.owner.knowsDevices),
            cores.allSatisfy({ $0.run?.loader.activated.isEmpty == true }),
            cores.contains(where: { $0.run?.leadership.coordinator?.isAtRest == true }),
            Set(cores.map(\.state.placement.version)).count == 1
        else { return false }
        return shards.allSatisfy { shard in cores.contains { $0.route(shard: shard, now: now) == .here } }
    }

    private func draw(from choices: [StoryMember]) -> StoryMember? {
        choices.count > 1 ? choices[Int(timeline.draw(0...Int64(choices.count - 1)))] : choices.first
    }

    // MARK: Life

    /// Starts the nodes that are down.
    func start() {
        for member in members where member.core == nil {
            let faults = member.start(now: now)
            if !faults.isEmpty { timeline.fail("the node cannot read its rows: \(faults)") }
        }
        round()
    }

    /// Crashes one node. Its pushes that have not reached APNs are lost, and so are the responses to the others.
    func crash() {
        guard let victim = draw(from: members) else { return }
        victim.crash()
        (hasSettled, isUp, crashCount) = (false, false, crashCount + 1)
        for member in members { member.resumeScans() }
        for (number, request) in waiting.sorted(by: { $0.key < $1.key }) where request.member === victim {
            waiting[number] = nil
            request.respond(nil)
        }
    }

    /// Crashes all nodes.
    func stop() {
        for member in members { member.crash() }
        (hasSettled, isUp, crashCount) = (false, false, crashCount + 1)
        let requests = waiting.sorted { $0.key < $1.key }
        waiting = [:]
        for (_, request) in requests { request.respond(nil) }
    }

    /// One node takes the steps of a planned handoff, and loads its shards again from their rows.
    func handOff() async {
        guard let core = draw(from: members)?.core else { return }
        let owner = core.owner
        let moved = shards.subtracting([Shard.registry]).filter(owner.owns).sorted()
        await timeline.run(for: 8 * Time.second) { !moved.contains(where: owner.handoff.isSendingFragile) }
        round()
        for shard in moved { owner.handoff.pause(shard) }
        round()
        await timeline.run(for: 4_500) { moved.allSatisfy(owner.handoff.isQuiet) }
        for shard in moved { _ = owner.handoff.passOnAlerts(of: shard) }
        round()
        await timeline.run(for: 500) { moved.allSatisfy(owner.handoff.isQuiet) }
        owner.handoff.relinquish(moved)
        let adoptions = moved.map {
            Adoption(
                shard: $0, epoch: core.state.placement[$0].epoch, rows: core.shards?.rows(of: $0).map(\.content) ?? [],
                isReassertion: true)
        }
        _ = owner.loader.adopt(adoptions, now: now)
        round()
    }

    // MARK: Requests

    /// Serves a backend's request as the HTTP API does.
    func serve(_ request: HTTPRequest, as caller: String = "backend", respond: @escaping (HTTPResponse) -> Void) {
        lastNumber += 1
        do {
            let call = try APIRequest.find(method: request.method, target: request.target).get()
            guard case .ask(let items) = try call.order(request, first: lastNumber, nowMilliseconds: timeline.now).get()
            else { return timeline.fail("\(request.target) is no request for the node") }
            ask(try items[0].get(), as: caller) { respond($0.map(call.response) ?? HTTPResponse(503, [])) }
        } catch {
            respond(error.response)
        }
    }

    /// Serves a phone's request as the phone listener does, once it has verified the JWT.
    func serve(_ request: HTTPRequest, of claims: PhoneClaims, respond: @escaping (HTTPResponse) -> Void) {
        do {
            serve(try PhoneChain(PhoneRequest(request), body: request.body), of: claims, respond: respond)
        } catch {
            respond(error.response)
        }
    }

    private func serve(_ chain: PhoneChain, of claims: PhoneClaims, respond: @escaping (HTTPResponse) -> Void) {
        let finish: (HTTPResponse) -> Void = { [self] response in
            var rest = chain
            if let whole = rest.finish(with: response) { return respond(whole) }
            timeline.after(1) { [self, rest] in serve(rest, of: claims, respond: respond) }
        }
        lastNumber += 1
        do {
            ask(try chain.message(claims, sequence: lastNumber), as: ProducerProtocol.phoneCaller) {
                guard let message = $0 else { return respond(HTTPResponse(503, [])) }
                finish(PhoneRequest.response(message, isAboutCard: chain.call.isAboutCard))
            }
        } catch {
            finish(error.response)
        }
    }

    /// Sends an admin's request, which gets its sequence number, and waits for the response.
    func administer(_ request: (Int64) -> ProducerMessage) async -> GatewayMessage? {
        lastNumber += 1
        var responses: [GatewayMessage?] = []
        ask(request(lastNumber), as: Self.admin) { responses.append($0) }
        await timeline.run(for: Time.minute) { !responses.isEmpty }
        return responses.first ?? nil
    }

    func ask(_ message: ProducerMessage, as user: String, respond: @escaping (GatewayMessage?) -> Void) {
        lastInputAt = timeline.now
        wake()
        guard let member = draw(from: members.filter { $0.core != nil }) else { return respond(nil) }
        waiting[message.sequence] = (member, respond)
        if members.count > 1, user == ProducerProtocol.phoneCaller {
            member.serveOtherPhones(before: message, now: now)
        }
        member.inbox.requests.append((message, user))
        settle()
    }

    // MARK: Turns

    /// Looks at full phones as often as a real node does, although nothing else happens.
    func keepPace(for duration: Int64) {
        keepsPaceUntil = timeline.now + duration
        setAlarm()
    }

    /// Probes the links, which real nodes would have done while these slept.
    private func wake() { if timeline.now - lastRoundAt >= (members.count > 1 ? Self.probeInterval : .max) { round() } }

    /// Gives each node a turn.
    private func round() {
        lastRoundAt = timeline.now
        if !hasSettled, members.count > 1, timeline.now >= campaignAt, !members.contains(where: \.leads) {
            campaignAt = timeline.now + 200
            draw(from: members)?.campaign(now: now)
        }
        for member in members { member.isDue = true }
        settle()
    }

    /// Runs until no node has an input left, and sets the alarm.
    private func settle() {
        let now = now
        while members.contains(where: \.needsTurn) {
            for member in members where member.needsTurn { turn(member, now: now) }
        }
        hasSettled = isServing
        setAlarm()
    }

    private func setAlarm() {
        let now = now
        var deadline = now.boot + Self.sleepMax
        for member in members {
            if hasSettled { member.skipScans() }
            member.slowPolls(quietFor: timeline.now - max(lastInputAt, keepsPaceUntil))
            let isIdle = hasSettled && waiting.isEmpty
            deadline = min(
                deadline, member.workDeadline, isIdle ? .distantFuture : member.core?.nextDeadline ?? .distantFuture)
        }
        let time = timeline.now + max(deadline, now.boot + 1).milliseconds - now.boot.milliseconds
        guard time < alarm || alarm <= timeline.now else { return }
        alarm = time
        timeline.after(time - timeline.now) { [self] in
            guard alarm == time else { return }
            if onlyPolls() { setAlarm() } else { round() }
        }
    }

    /// While nothing happens, several nodes only look at full phones, and take a whole round every five minutes.
    /// Returns false if a round is needed.
    private func onlyPolls() -> Bool {
        guard members.count > 1, hasSettled, waiting.isEmpty, timeline.now - lastInputAt >= Time.minute,
            timeline.now >= keepsPaceUntil, timeline.now - lastRoundAt < 5 * Time.minute
        else { return false }
        return members.allSatisfy { $0.pollsInVain(now: now) }
    }

    private func turn(_ member: StoryMember, now: Moment) {
        guard let pipeline = member.pipeline else { return }
        member.isDue = false
        var io = StoryIO(member: member, pipeline: pipeline, now: now)
        _ = pipeline.turn(&io, now: now)?.milliseconds
        for output in io.outputs { deliver(output, of: member, pipeline.core) }
    }

    // MARK: The mesh and APNs

    private func deliver(_ output: StoryIO.Output, of member: StoryMember, _ core: NodeCore) {
        switch output {
        case .control(let message, let header, let name): running(name)?.inbox.control.append((message, header))
        case .data(let message, let header, let name): running(name)?.inbox.data.append((message, header))
        case .response(let message):
            if let number = message.sequence { waiting.removeValue(forKey: number)?.respond(message) }
        case .push(let item, let destination): dispatch(item, to: destination, member, core)
        case .manage(let intent, let operation):
            var response = ChannelAnswer.listed([])
            if case .create = operation { response = .created(channelID: Array("C\(timeline.now)x\(intent)".utf8)) }
            if case .delete = operation { response = .deleted }
            if case .read = operation { response = .policy(.mostRecent) }
            let input = NodeInput.channel(.answered(intent: intent, response: response))
            scheduleInput(input, to: member, core, after: timeline.draw(50...400))
        case .stop(let effect): timeline.fail("\(member.name) has stopped: \(effect)")
        }
    }

    private func running(_ name: String) -> StoryMember? { members.first { $0.name == name && $0.core != nil } }

    private func dispatch(_ item: PushItem, to destination: Destination, _ member: StoryMember, _ core: NodeCore) {
        let arrival = max(timeline.now, member.lanes[destination] ?? 0) + timeline.draw(10...100)
        (member.lanes[destination], lastInputAt) = (arrival + 50, timeline.now)
        timeline.after(arrival - timeline.now) { [self] in
            guard member.core === core else { return onLost(item, destination) }
            scheduleInput(
                .report([LaneReport(item, to: destination, send(item, destination))]), to: member, core, after: 50)
        }
    }

    private func scheduleInput(_ input: NodeInput, to member: StoryMember, _ core: NodeCore, after delay: Int64) {
        timeline.after(delay) { [self] in
            guard member.core === core else { return }
            wake()
            member.inbox.results.append(input)
            settle()
        }
    }
}
