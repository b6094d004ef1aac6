internal import CarillonActivityTypes
internal import CarillonCluster
internal import CarillonDelivery
internal import CarillonGateway
internal import CarillonPipeline
import CarillonPrimitives
internal import Codes
internal import LiveActivity
internal import Wire

/// Connects producers to the nodes' gateways. Each producer sends encoded protocol frames over its own connection, and
/// the gateway answers them, passes them to its core or forwards them, as in a real node.
extension World {
    /// Passes a request to a node's gateway. A producer has one connection per node, which begins with `hello`.
    mutating func ask(_ origin: UInt64, _ node: SimulatedNode, _ now: Moment) {
        if let story { return ask(Int64(origin), of: story, node, now) }
        guard let attempt = attempts[origin], let request = message(Int64(origin), attempt.wish) else { return }
        let producer = producer(of: attempt.wish).index
        if let line = node.lines[producer], dice.chance(perMille: 2) {
            trace(node, "loses connection \(line)")
            node.loseLine(line, of: producer, now: now)
        }
        guard let line = node.lines.open(for: producer, last: &lastLine, now: now.boot.milliseconds) else {
            // A producer is not told of a refused handshake, so its attempt times out.
            return trace(node, "refuses a connection of \(Seat.user(producer))")
        }
        if node.lines.greet(on: line) { ingest(.hello(Hello(sequence: 0, client: "world")), from: producer, node, now) }
        attempts[origin]?.line = line
        ingest(request, from: producer, node, now)
    }

    private mutating func ingest(_ request: ProducerMessage, from producer: Int, _ node: SimulatedNode, _ now: Moment) {
        let read = ProducerMessage.decode(request.frames())
        if case .failure(let fault) = read {
            return fail(.responsesAreTrue, node, "a producer's request cannot be read: \(fault.detail)")
        }
        if case .publish(let publish) = request {
            let mark: EventMark? = EventMark(eventID: publish.id.bytes).map { half($0, isChannel: false) }
            checks.receipts.asked(request.sequence, of: mark, over: node.lines[producer] ?? 0)
        }
        let connection = Connection(number: node.lines[producer] ?? 0)
        node.pipeline.gateway.receive(read, from: connection, core: node.core, now: now) {
            Principal(user: Seat.user(producer), credential: Seat.credential(producer), role: .producer)
        }
    }

    func producer(of wish: Attempt.Wish) -> Producer {
        switch wish {
        case .publish(let mark): producer(of: mark)
        case .register(let phone), .unregister(let phone): producers[phones[phone].producer]
        case .device(let device), .deviceLeaves(let device), .ordinary(let device), .fan(let device, _):
            producers[startDevices[device].producer]
        case .channel(let producer), .records(let producer): producers[producer]
        case .status(let mark): producer(of: whole(mark))
        }
    }

    func producer(of mark: EventMark) -> Producer { producers[mark.producer] }

    private func message(_ sequence: Int64, _ wish: Attempt.Wish) -> ProducerMessage? {
        switch wish {
        case .publish(let mark):
            let producer = producer(of: mark)
            return producer.event(mark)?.message(sequence, of: producer)
        case .register(let phone): return registration(sequence, phone).map { .register($0) }
        case .unregister(let phone):
            guard var registration = registration(sequence, phone) else { return nil }
            registration.reason = phones[phone].reason
            return .unregister(registration)
        case .device(let index): return registration(sequence, device: index).map { .register($0) }
        case .deviceLeaves(let index): return registration(sequence, device: index).map { .unregister($0) }
        case .ordinary(let index):
            let device = startDevices[index]
            guard let token = device.ordinaryToken.flatMap({ PushToken($0) }) else { return nil }
            return .register(
                Registration(
                    sequence: sequence, app: producers[device.producer].key.app, ordinaryToken: token,
                    user: Self.text(device.name.user), device: Self.text(device.name.device)))
        case .channel(let producer):
            return .channel(
                ChannelRequest(
                    sequence: sequence, action: .create, app: producers[producer].key.app,
                    channel: producers[producer].key.name,
                    storage: producer % 4 == 0 ? .mostRecent : StoragePolicy.none))
        case .status(let mark):
            let key = producer(of: mark).key
            guard let target = Target(app: key.app, kind: key.kind, name: key.name),
                let id = EventID(bytes: whole(mark).eventID)
            else { return nil }
            return .status(StatusQuery(sequence: sequence, target: target, id: id))
        case .fan(let fan, let request): return fans[fan].message(request, sequence, of: producer(of: wish))
        case .records(let producer):
            let key = producers[producer].key
            return Target(app: key.app, kind: key.kind, name: key.name).map {
                .activity(ActivityQuery(sequence: sequence, target: $0))
            }
        }
    }

    private func registration(_ sequence: Int64, _ index: Int) -> Registration? {
        let phone = phones[index]
        let key = producers[phone.producer].key.with(instance: UInt32(phone.instance))
        guard let token = phone.token.flatMap({ PushToken($0) }) else { return nil }
        return Registration(
            sequence: sequence, target: Target(key: key), token: token, user: Self.text(phone.name?.user),
            device: Self.text(phone.name?.device))
    }

    private func registration(_ sequence: Int64, device index: Int) -> Registration? {
        let device = startDevices[index]
        guard let token = PushToken(device.token) else { return nil }
        return Registration(
            sequence: sequence, app: producers[device.producer].key.app, startToken: token,
            attributesType: Self.text(StartDevice.attributesType), user: Self.text(device.name.user),
            device: Self.text(device.name.device))
    }

    private static func text(_ bytes: [UInt8]?) -> String { String(decoding: bytes ?? [], as: UTF8.self) }

    // MARK: Answers and receipts

    mutating func receiveResponse(_ frames: [[UInt8]], _ connection: Connection, _ node: SimulatedNode) {
        hash.mix(parts: frames)
        if let story { return respond(frames, to: story, connection, node) }
        guard case .success(let message) = GatewayMessage.decode(frames) else {
            return fail(.responsesAreTrue, node, "an answer cannot be read")
        }
        guard let sequence = message.sequence, sequence > 0, let response = ProducerResponse(message) else { return }
        let unanswered = checks.receipts.answered(sequence, over: connection.number)
        if case .nack(let nack) = message, nack.isForCredit, unanswered <= Seat.credit {
            return fail(.responsesAreTrue, node, "a producer with \(unanswered) unanswered events has no credit")
        }
        if case .nack(let nack) = message, nack.known == .helloRequired {
            node.lines.requireHello(on: connection.number)
        }
        let origin = UInt64(sequence)
        // If the attempt is gone, it has timed out and the producer has retried.
        guard let attempt = attempts[origin] else { return }
        guard attempt.line == connection.number, !attempt.hasResponse else {
            return fail(
                .responsesAreTrue, node,
                "\(attempt.wish) is answered " + (attempt.hasResponse ? "twice" : "over a connection that did not ask"))
        }
        attempts[origin]?.hasResponse = true
        trace(node, "answers \(attempt.wish) \(response)")
        plan(.response(origin, response), after: dice.between(1, 3))
    }

    /// No receipt waits for the answer to an offer to a late subscriber, so the event's outcome may be `unknown`.
    mutating func noteLateOffer(_ item: PushItem, _ places: [Destination]) {
        guard !item.offer.counts || item.event == .start, let mark = EventMark(of: item) else { return }
        // The same holds for an update whose state a start carries.
        if let state = EventMark(in: item.payload), state != mark { checks.receipts.written(state) }
        guard !item.offer.counts else { return }
        checks.receipts.written(half(mark, isChannel: places.first?.kind == .channel))
    }

    mutating func receiveReceipt(_ frames: [[UInt8]], _ connection: Connection, _ node: SimulatedNode) {
        hash.mix(parts: frames)
        if let story { return respond(frames, to: story, connection, node) }
        guard case .success(.receipt(let report)) = GatewayMessage.decode(frames),
            let mark = EventMark(eventID: report.id.bytes)
        else { return fail(.responsesAreTrue, node, "a receipt cannot be read") }
        trace(node, "receipt of \(mark): \(report.outcome.rawValue)")
        guard node.lines[mark.producer] == connection.number else {
            return fail(.responsesAreTrue, node, "the receipt of \(mark) went to somebody else")
        }
        let newest = producer(of: mark).newest
        let isChannel = report.key.kind == .channel
        if report.outcome == .expired { self.report.expired += 1 }
        if report.isMoved {
            checks.receipts.moved[half(mark, isChannel: isChannel)] =
                ReceiptChecks.Move(entry: node.index, line: connection.number, at: time)
        }
        let problem = checks.receipts.told(
            half(mark, isChannel: isChannel), report, newest: half(newest, isChannel: isChannel),
            mayHaveExpired: mayHaveExpired(mark),
            isForgotten: checks.deliveries.isForgotten(half(mark, isChannel: isChannel)))
        if let problem { fail(problem.0, node, problem.1) }
    }

    /// Checks a core's reply before its gateway passes it on.
    mutating func replied(_ node: SimulatedNode, _ origin: UInt64, _ reply: Reply) {
        let kind = node.halves.removeValue(forKey: origin)
        switch reply {
        case .acknowledged(let ack): check(ack, to: origin, isChannel: kind == .channel, node)
        case .acknowledgedBoth(let channel, let activity):
            check(channel, to: origin, isChannel: true, isHalf: true, node)
            check(activity, to: origin, isChannel: false, isHalf: true, node)
        default:
            checkRefusal(node, origin, reply)
            noteMove(origin, reply)
        }
    }

    /// Checks that the copies which an acknowledgment claims are already durable.
    private mutating func check(
        _ ack: Acknowledgment, to origin: UInt64, isChannel: Bool, isHalf: Bool = false, _ node: SimulatedNode
    ) {
        guard let mark = EventMark(eventID: ack.eventID).map({ half($0, isChannel: isChannel) }) else { return }
        checkReplicas(of: mark, ack, mayBeOld: ack.isRepeated || isHalf, node)
        if !ack.isRepeated {
            if checks.deliveries.isForgotten(mark) { checks.receipts.beginAgain(mark) }
            checks.receipts.acknowledged(
                mark, by: node.index, run: node.run, epoch: ack.version.epoch, isForwarded: Gateway.isForwarded(origin))
        }
        nemesis.acknowledged(by: node.index)
        if isAimed, dice.chance(perMille: 3) { strike(node.index, within: 3) }
    }

    // MARK: At rest

    /// I22: a node's tracker holds nothing of connections that have ended, so no producer is locked out for good.
    mutating func checkQuotaTrackers() {
        for node in nodes where node.isUp {
            let now = node.now(time).boot
            for producer in producers {
                if let leak = node.lines.leak(of: producer.index, now: now.milliseconds) {
                    fail(.queuesAreBounded, node, leak)
                }
            }
        }
    }

    /// Checks that every request was answered, and that every acknowledged event got its final receipt if it asked for
    /// one. An event is exempt if its connection, its owner's run or its epoch has changed, or if the receipt had to
    /// cross a network that was not yet healed. `askStatuses` follows those up.
    mutating func checkReceipts() {
        for node in nodes where node.isUp && node.gateway.requestCount > 0 {
            return fail(.responsesAreTrue, node, "\(node.gateway.requestCount) requests are never answered")
        }
        for owed in checks.receipts.owed {
            let entry = nodes[owed.entry]
            let owner = nodes[owed.owner]
            guard owed.at > options.chaosMilliseconds || !owed.isForwarded,
                owed.at < time - Self.receiptMilliseconds,
                entry.isUp, entry.lines[producer(of: owed.mark).source] == owed.line, owner.isRunning(owed.ownerRun),
                owner.core.opened(shardNumber(ofProducer: owed.mark.producer))?.epoch == owed.epoch,
                hasSubscribers(owed.mark), !isHeldUp(owed.mark.producer)
            else { continue }
            report.receiptsOwed += 1
            guard !checks.receipts.isTold(owed.mark) else { continue }
            return fail(
                .responsesAreTrue, owner,
                "\(owed.mark) was sent at \(owed.at) ms and acknowledged, and no receipt says what became of it")
        }
    }

    /// How long a final receipt may take without faults.
    private static var receiptMilliseconds: Int64 { 10_000 }

    /// An event without subscribers waits for the first one, so no final receipt is due.
    func hasSubscribers(_ mark: EventMark) -> Bool {
        phones.contains {
            $0.producer == mark.producer && $0.instance == mark.instance && $0.isRegistered && !$0.isDead
        }
    }
}

extension Nack {
    /// Refused because its sender has too many unanswered events.
    fileprivate var isForCredit: Bool { known == .overloaded && text.hasPrefix("Credit exceeded") }
}
