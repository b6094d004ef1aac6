internal import Cluster
internal import Codes
internal import Delivery
internal import Gateway
internal import LiveActivity
internal import Wire

/// Connects producers to the nodes' gateways. Each producer sends encoded protocol frames over its own connection, and
/// the gateway answers them, passes them to its core or forwards them, as in a real node.
extension World {
    /// Passes a request to a node's gateway. A producer has one connection per node, which begins with `hello`.
    mutating func ask(_ origin: UInt64, _ node: Int, _ now: Moment) {
        guard let attempt = attempts[origin], let request = message(Int64(origin), attempt.wish) else { return }
        let producer = producer(of: attempt.wish)
        if let line = nodes[node].lines[producer], dice.chance(perMille: 2) {
            trace(node, "loses connection \(line)")
            nodes[node].gateway.ended(line)
            nodes[node].lines[producer] = nil
        }
        if nodes[node].lines[producer] == nil {
            lastLine += 1
            nodes[node].lines[producer] = lastLine
            nodes[node].ungreeted.insert(lastLine)
        }
        if let line = nodes[node].lines[producer], nodes[node].ungreeted.remove(line) != nil {
            take(.hello(Hello(sequence: 0, client: "world")), from: producer, node, now)
        }
        attempts[origin]?.line = nodes[node].lines[producer] ?? 0
        take(request, from: producer, node, now)
        carryOutGateway(node, now)
    }

    private mutating func take(_ request: ProducerMessage, from producer: Int, _ node: Int, _ now: Moment) {
        let read = ProducerMessage.decode(request.frames())
        if case .failure(let fault) = read {
            return fail(.answersAreTrue, node, "a producer's request cannot be read: \(fault.detail)")
        }
        if case .publish = request { checks.receipts.asked(request.sequence, over: nodes[node].lines[producer] ?? 0) }
        let user = Seat.user(producer)
        let connection = Connection(number: nodes[node].lines[producer] ?? 0)
        nodes[node].gateway.take(read, from: connection, nodes[node].core, now: now) {
            Visitor(user: user, credential: user + "#key", role: .producer)
        }
    }

    func producer(of wish: Attempt.Wish) -> Int {
        switch wish {
        case .publish(let mark): mark.producer
        case .register(let phone), .unregister(let phone): phones[phone].producer
        case .device(let device), .deviceLeaves(let device), .ordinary(let device): startDevices[device].producer
        case .channel(let producer): producer
        case .status(let mark): producers[mark.producer].source
        }
    }

    private func message(_ sequence: Int64, _ wish: Attempt.Wish) -> ProducerMessage? {
        switch wish {
        case .publish(let mark):
            return producers[mark.producer].event(mark)?.message(sequence, of: producers[mark.producer])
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
            let key = producers[mark.producer].key
            guard let target = Target(app: key.app, kind: key.kind, name: key.name),
                let id = EventID(bytes: whole(mark).eventID)
            else { return nil }
            return .status(StatusQuery(sequence: sequence, target: target, id: id))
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

    // MARK: What the gateway wants done

    mutating func carryOutGateway(_ node: Int, _ now: Moment) {
        var wanted: [GatewayEffect] = []
        nodes[node].gateway.takeEffects(into: &wanted)
        while !wanted.isEmpty, violation == nil {
            for effect in wanted { carryOut(effect, node, now) }
            nodes[node].gateway.takeEffects(into: &wanted)
        }
    }

    private mutating func carryOut(_ effect: GatewayEffect, _ node: Int, _ now: Moment) {
        switch effect {
        case .answer(let response, let connection): hearAnswer(response.frames, connection, node)
        case .receipt(let response, let connection): hearReceipt(response.frames, connection, node)
        case .input(let input):
            noteHalf(input, node)
            if scheme.plan == .limits { applyWithinLimits(input, node, now) } else { apply(input, node, now) }
        case .send(let message, let member): sendData(message, member, node)
        case .tell(let answer, let call):
            guard let member = nodes[node].core.member(of: call) else { return }
            sendData(.forwarded(answer), member, node)
        case .served, .step, .session, .command, .overLimit, .document, .look, .reload, .decision: break
        }
    }

    // MARK: Answers and receipts

    private mutating func hearAnswer(_ frames: [[UInt8]], _ connection: Connection, _ node: Int) {
        guard case .success(let message) = GatewayMessage.decode(frames) else {
            return fail(.answersAreTrue, node, "an answer cannot be read")
        }
        guard let sequence = message.sequence, sequence > 0, let answer = ClientAnswer(message) else { return }
        let unanswered = checks.receipts.answered(sequence, over: connection.number)
        if case .nack(let nack) = message, nack.isForCredit, unanswered <= Seat.credit {
            return fail(.answersAreTrue, node, "a producer with \(unanswered) unanswered events has no credit")
        }
        if case .nack(let nack) = message, nack.known == .helloRequired {
            nodes[node].ungreeted.insert(connection.number)
        }
        let origin = UInt64(sequence)
        // If the attempt is gone, it has timed out and the producer has retried.
        guard let attempt = attempts[origin] else { return }
        guard attempt.line == connection.number, !attempt.isAnswered else {
            return fail(
                .answersAreTrue, node,
                "\(attempt.wish) is answered " + (attempt.isAnswered ? "twice" : "over a connection that did not ask"))
        }
        attempts[origin]?.isAnswered = true
        trace(node, "answers \(attempt.wish) \(answer)")
        plan(.answer(origin, answer), after: dice.between(1, 3))
    }

    private mutating func hearReceipt(_ frames: [[UInt8]], _ connection: Connection, _ node: Int) {
        guard case .success(.receipt(let report)) = GatewayMessage.decode(frames),
            let mark = EventMark(eventID: report.id.bytes)
        else { return fail(.answersAreTrue, node, "a receipt cannot be read") }
        trace(node, "receipt of \(mark): \(report.outcome.rawValue)")
        guard nodes[node].lines[mark.producer] == connection.number else {
            return fail(.answersAreTrue, node, "the receipt of \(mark) went to somebody else")
        }
        let newest = EventMark(
            producer: mark.producer, instance: producers[mark.producer].instance,
            number: producers[mark.producer].number)
        let isChannel = report.key.kind == .channel
        if report.outcome == .expired { self.report.expired += 1 }
        let problem = checks.receipts.told(
            half(mark, isChannel: isChannel), report, newest: half(newest, isChannel: isChannel),
            mayHaveExpired: mayHaveExpired(mark))
        if let problem { fail(problem.0, node, problem.1) }
    }

    /// Checks a core's reply before its gateway passes it on.
    mutating func replied(_ node: Int, _ origin: UInt64, _ reply: Reply) {
        let kind = nodes[node].halves.removeValue(forKey: origin)
        switch reply {
        case .acknowledged(let ack): check(ack, isChannel: kind == .channel, node)
        case .acknowledgedBoth(let channel, let activity):
            check(channel, isChannel: true, node)
            check(activity, isChannel: false, node)
        default: checkRefusal(node, reply)
        }
    }

    /// Checks that the copies which an acknowledgement claims are already durable.
    private mutating func check(_ ack: Acknowledgement, isChannel: Bool, _ node: Int) {
        guard let mark = EventMark(eventID: ack.eventID).map({ half($0, isChannel: isChannel) }) else { return }
        checkCopies(of: mark, ack, node)
        if !ack.isRepeated {
            checks.receipts.acknowledged(mark, by: node, run: nodes[node].run, epoch: ack.version.epoch)
        }
        nemesis.acknowledged(by: node, at: time)
        if isAimed, dice.chance(perMille: 3) { strike(node, within: 3) }
    }

    // MARK: At rest

    /// Checks that every request was answered, and that every acknowledged event got its final receipt if it asked for
    /// one. An event is exempt if its connection, its owner's run or its epoch has changed, or if the receipt had to
    /// cross a network that was not yet healed. `askStatuses` follows those up.
    mutating func checkReceipts() {
        for node in nodes.indices where nodes[node].isUp && nodes[node].gateway.requestCount > 0 {
            return fail(.answersAreTrue, node, "\(nodes[node].gateway.requestCount) requests are never answered")
        }
        for owed in checks.receipts.owed {
            guard owed.at > options.chaosMilliseconds || owed.entry == owed.owner,
                owed.at < time - Self.receiptMilliseconds,
                nodes[owed.entry].isUp, nodes[owed.entry].lines[producers[owed.mark.producer].source] == owed.line,
                nodes[owed.owner].isUp, nodes[owed.owner].run == owed.ownerRun,
                nodes[owed.owner].core.opened(shardNumber(ofProducer: owed.mark.producer))?.epoch == owed.epoch,
                hasFollowers(owed.mark), !isHeldUp(owed.mark.producer)
            else { continue }
            report.receiptsOwed += 1
            guard !checks.receipts.isTold(owed.mark) else { continue }
            return fail(
                .answersAreTrue, owed.owner,
                "\(owed.mark) was sent at \(owed.at) ms and acknowledged, and no receipt says what became of it")
        }
    }

    /// How long a final receipt may take without faults.
    private static var receiptMilliseconds: Int64 { 10_000 }

    /// An event without followers waits for the first one, so no final receipt is due.
    func hasFollowers(_ mark: EventMark) -> Bool {
        phones.contains {
            $0.producer == mark.producer && $0.instance == mark.instance && $0.isRegistered && !$0.isDead
        }
    }
}

extension Nack {
    /// Refused because its sender has too many unanswered events.
    fileprivate var isForCredit: Bool { known == .overloaded && text.hasPrefix("beyond the credit") }
}
