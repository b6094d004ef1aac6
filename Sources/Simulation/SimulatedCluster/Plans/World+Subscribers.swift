internal import CarillonActivityTypes
internal import CarillonCluster
internal import CarillonDelivery
internal import LiveActivity
internal import Wire

/// I32 and the plan `followers`: every activity has two tokens, and APNs throttles one of them half of the time.
/// Throttling and publishing go on after healing, when nothing else may delay an event.
extension World {
    /// An important event that competes with no other for the place beside the newest.
    struct Important: Sendable {
        var mark: EventMark
        /// The owner that delivered the previous important event; nil if there was none.
        var owner: ReceiptChecks.Owner?
        /// The subscribers that existed when the event was made and have not been sent it yet.
        var lacking: Set<Destination>
    }

    /// Whether the faults ended so long ago that all time-outs and back-offs they caused are over.
    var isCalm: Bool { time > options.chaosMilliseconds + 15_000 }

    private var throttlingEndsAt: Int64 { options.chaosMilliseconds + options.restMilliseconds * 2 / 3 }

    mutating func prolongActivities() {
        for producer in producers where !producer.startsByPush {
            producer.periodMilliseconds = scheme.dice.between(200, 1_000)
            guard producer.key.kind == .activity else { continue }
            producer.stopsAt = throttlingEndsAt
            if producer.index % 4 == 1 { producer.endsPerMille = 0 }
        }
    }

    /// Whether APNs answers 429 for this destination now. A spell lasts long enough for stamps to become stale.
    func isThrottled(_ place: Destination) -> Bool {
        guard time < throttlingEndsAt, let phone = audience[place]?.first else { return false }
        return phone.isSlow && (time + Int64(phone.index) * 5_000) / 13_000 % 2 == 0
    }

    // MARK: The important event comes first

    /// Notes that all subscribers have an important event, so that nothing older holds the place beside the newest.
    mutating func noteDelivered(_ receipt: Receipt, by node: SimulatedNode) {
        guard receipt.outcome == .apnsAccepted, receipt.tally.accepted + receipt.tally.gone == receipt.tally.offered,
            let mark = EventMark(eventID: receipt.eventID), mark.number % Producer.importantEvery == 0
        else { return }
        let own = half(mark, isChannel: receipt.key.kind == .channel)
        producer(of: own).delivered = (mark.number, owner(node, of: own.producer))
    }

    /// Watches a new important event, unless something else may need its place: an earlier important event, a start,
    /// the end of an earlier instance, or a state that stands.
    mutating func watch(_ event: SimulatedEvent) {
        guard event.important else { return }
        let mark = event.mark
        let producer = producer(of: event.mark)
        importants[mark.producer] = nil
        // In these plans a token that was registered may not follow any more.
        guard ![.tokens, .memory, .losses].contains(scheme.plan), mark.instance == 1, !producer.startsByPush,
            !producer.namesTimes, event.expiresAt == nil,
            mark.number == (producer.delivered?.number ?? 0) + Producer.importantEvery
        else { return }
        let places = audience.filter { _, all in
            all.contains { $0.producer == mark.producer && $0.isRegistered }
        }
        importants[mark.producer] = Important(mark: mark, owner: producer.delivered?.owner, lacking: Set(places.keys))
    }

    /// I32: the owner that has acknowledged an important event sends it to each subscriber before any newer update.
    mutating func checkOrder(_ node: SimulatedNode, _ place: Destination, _ mark: EventMark, _ item: PushItem) {
        guard let important = importants[mark.producer], mark.instance == 1, mark >= important.mark,
            important.lacking.contains(place)
        else { return }
        // A channel that APNs has denied, and the one that replaces it, are promised only the newest state.
        guard lostChannels[mark.producer] == nil else { return }
        if mark == important.mark {
            // Among faults the node may never hear an answer, and must then assume that the event has arrived.
            if !isCalm { noteReached(place, mark) }
            return
        }
        let here = owner(node, of: mark.producer)
        // An end overtakes an important event, and so does the update with its alert.
        guard item.event == .update, item.endAlert != .isThisUpdate,
            checks.receipts.owner(of: important.mark) == here, important.owner ?? here == here,
            audience[place]?.contains(where: { $0.isDead }) == false
        else { return }
        fail(
            .subscribersAreServed, node, "writes \(mark) to a follower that has not had the important \(important.mark)"
        )
    }

    /// Notes that a subscriber has an event, as far as its node can know.
    mutating func noteReached(_ place: Destination, _ mark: EventMark) {
        guard importants[mark.producer]?.mark == mark else { return }
        if importants[mark.producer]?.lacking.remove(place) != nil { report.importantsOwed += 1 }
    }

    private func owner(_ node: SimulatedNode, of producer: Int) -> ReceiptChecks.Owner {
        let epoch = node.core.opened(shardNumber(ofProducer: producer))?.epoch ?? 0
        return ReceiptChecks.Owner(node: node.index, run: node.run, epoch: epoch)
    }

    // MARK: A slow subscriber holds up no other

    /// Schedules `checkServed` for the tokens that are not throttled.
    mutating func expectServed(_ mark: EventMark) {
        guard scheme.plan == .followers, isCalm, !placesEveryShard, producer(of: mark).key.kind == .activity
        else { return }
        // A connection that fell sick among the faults is only found out by the requests that it fails.
        guard !links.values.contains(where: { $0.sickness != nil && isCurrent($0.node, $0.run) }) else { return }
        for phone in phones where phone.producer == mark.producer {
            guard phone.instance == mark.instance, phone.isRegistered, !phone.isSlow, !phone.isDead else { continue }
            plan(.served(phone: phone.index, number: mark.number), after: 4_000)
        }
    }

    /// I32: without faults a token is sent an acknowledged event, or a newer one, within some seconds.
    mutating func checkServed(_ phone: Phone, _ number: Int) {
        guard phone.newestTaken < number else { return }
        let name = phone.producer
        let taken = phone.newestTaken
        fail(.subscribersAreServed, nil, "a token of name \(name) has \(taken), 4 s after the ack of \(number)")
    }
}
