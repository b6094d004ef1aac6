internal import CarillonCluster
internal import CarillonGateway
internal import Codes
internal import Wire

/// I26 for `status`. Receipts are best effort, so producers ask about each acknowledged event that has none, for as
/// long as its name remembers it. At rest they ask about all that are remembered.
/// Each must then have a true final outcome, or a reason to have none that the protocol names.
extension World {
    /// How long producers go on asking, in milliseconds: enough for several requests that time out.
    private static var questionsMilliseconds: Int64 { 15_000 }
    /// How long a gateway may take to learn a final outcome: its longest pause, and a question that times out.
    private static var movedReceiptMilliseconds: Int64 { 30_000 }
    /// For how long after `moved` a gateway is sure to go on asking.
    private static var followedMilliseconds: Int64 { 240_000 }

    /// Asks for the event's `status` soon, unless a final receipt comes first.
    mutating func followUp(_ mark: EventMark) { plan(.retry(.status(mark)), after: 3_000) }

    /// Whether a producer is still following the event up. After the faults, `askStatuses` takes over.
    func lacksOutcome(_ mark: EventMark) -> Bool {
        !isHealed && !checks.receipts.isTold(mark) && producer(of: mark).remembered.contains(mark)
    }

    /// Runs after all other checks, so that the questions do not change what those see.
    mutating func askStatuses() {
        for mark in producers.flatMap(\.remembered) {
            openQuestions[mark] = "not answered"
            attempt(.status(mark))
        }
        let end = time + Self.questionsMilliseconds
        while violation == nil, !openQuestions.isEmpty, time < end { advance(to: time + 50) }
        guard let open = openQuestions.min(by: { $0.key < $1.key }) else { return awaitMovedReceipts() }
        fail(.responsesAreTrue, nil, "\(open.key) was acknowledged, and at rest its status is still \(open.value)")
    }

    /// A moved event whose status is final gets its receipt, if the connection over which `moved` came has lasted.
    private mutating func awaitMovedReceipts() {
        let end = time + Self.movedReceiptMilliseconds
        while violation == nil, let mark = movedWithoutReceipt {
            guard time < end else {
                return fail(.responsesAreTrue, nil, "\(mark) has moved and is settled, and no receipt says so")
            }
            advance(to: time + 250)
        }
    }

    private var movedWithoutReceipt: EventMark? {
        checks.receipts.moved.filter { mark, move in
            let entry = nodes[move.entry]
            return move.isSettled && !checks.receipts.isTold(mark) && time < move.at + Self.followedMilliseconds
                && entry.isUp && entry.lines[producer(of: mark).source] == move.line
                && entry.gateway.hasSession(move.line)
        }.keys.min()
    }

    /// Judges a response to `status`, or asks again if a better one may yet come.
    mutating func noteStatus(of mark: EventMark, _ response: ProducerResponse, from node: SimulatedNode) {
        let isAtRest = openQuestions.removeValue(forKey: mark) != nil
        switch response {
        case .outcome(let said) where said.id.bytes != whole(mark).eventID:
            fail(.responsesAreTrue, node, "the status of \(mark) is that of another event")
        case .outcome(let said) where said.outcome.isFinal: checkStatus(of: mark, said, node)
        case .outcome where !isAtRest, .later where !isAtRest: followUp(mark)
        case .outcome(let said): if !mayStayOpen(mark) { askAgain(mark, after: said.outcome.rawValue) }
        case .later(let slug): askAgain(mark, after: slug)
        case .never(Code.unknownKey.slug):
            let later = producer(of: whole(mark)).number - mark.number
            guard later < Producer.rememberedMax, !mayBeGone(mark) else { return }
            fail(
                .responsesAreTrue, node,
                "\(mark) was acknowledged, \(later) events followed, and `status` does not know it")
        default: fail(.responsesAreTrue, node, "`status` of \(mark) is answered with \(response)")
        }
    }

    private mutating func askAgain(_ mark: EventMark, after response: String) {
        openQuestions[mark] = response
        plan(.retry(.status(mark)), after: 500)
    }

    private mutating func checkStatus(of mark: EventMark, _ said: EventReport, _ node: SimulatedNode) {
        if ReceiptChecks.areWanted(mark), !checks.receipts.isTold(mark) { report.outcomesAsked += 1 }
        checks.receipts.moved[mark]?.isSettled = true
        let source = producer(of: whole(mark))
        let problem = checks.receipts.checked(
            up: mark, said,
            newest: EventMark(producer: mark.producer, instance: source.instance, number: source.number),
            mayHaveExpired: mayHaveExpired(mark), isWitness: hasFirstOwner(mark) && !mayBeGone(mark))
        if let problem { fail(problem.0, node, problem.1) }
    }

    /// Whether the owner that acknowledged the event has served its shard ever since.
    private func hasFirstOwner(_ mark: EventMark) -> Bool {
        guard let first = checks.receipts.owner(of: mark), isCurrent(first.node, first.run) else { return false }
        let shard = shardNumber(ofProducer: mark.producer)
        return nodes[first.node].core.opened(shard)?.epoch == first.epoch
            && !checks.replicas.wasOpened(shard, after: first.epoch)
    }

    /// Whether the event's name was forgotten, or its shard lost more copies than replication tolerates.
    private func mayBeGone(_ mark: EventMark) -> Bool {
        checks.deliveries.isForgotten(mark) || scheme.lostShards.contains(shardNumber(ofProducer: mark.producer))
    }

    /// Whether the event may still wait: for its time, for a budget, for a lane that APNs has throttled, or, as the
    /// newest of its name, for a first subscriber.
    private func mayStayOpen(_ mark: EventMark) -> Bool {
        let producer = producer(of: mark)
        if let due = producer.times[mark], due + scheme.clocksBehindMost > time { return true }
        if isHeldUp(mark.producer) || nodes.contains(where: \.loop.isResting) { return true }
        return mayBeGone(mark) || mark == producer.remembered.last && !hasSubscribers(mark)
    }
}
