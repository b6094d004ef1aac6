internal import CarillonDelivery
internal import LiveActivity
internal import Wire

/// Producers: what they publish, where they send it, and what they do about answers.
extension World {
    static var waitsMilliseconds: Int64 { 2_500 }

    /// Makes producers for channels and activities in equal parts, a few fast and most slow. Some stop early, so that
    /// later events cannot hide a lost one.
    mutating func makeProducers() {
        let names = max(options.names, 1)
        // Keep publishing longer, so that lost shards get events after their recovery.
        let later = scheme.plan == .losses ? options.restMilliseconds / 2 : 0
        for index in 0..<names {
            let isChannel = index % 2 == 0
            let isHot = index % 5 < 1
            guard let key = Self.key(index, of: names, scheme.scenario) else { continue }
            let chaos = options.chaosMilliseconds
            producers.append(
                Producer(
                    index: index, key: key, periodMilliseconds: isHot ? 50 : dice.between(300, 3_000),
                    stopsAt: dice.between(chaos / 3, chaos + 3_000) + later,
                    endsPerMille: isChannel ? dice.below(2) : dice.between(2, 20) * (isHot ? 1 : 4)))
            if isChannel {
                plan(.retry(.channel(producer: index)), after: 500 + dice.below(2_000))
            } else {
                addPhones(producers[index], instance: 1)
            }
            plan(.publish(index), after: 1_000 + dice.below(2_000))
        }
        for index in names..<names + Self.startersCount { makeStarter(index, of: names) }
        for producer in producers {
            producer.namesTimes = scheme.plan == .times || scheme.plan == .expiry && producer.index % 3 == 2
            producer.namesRevisions = scheme.plan != .echoes && seed % 3 != 0
            producer.namesExpiries = scheme.plan == .expiry
            producer.wantsFallbacks = scheme.plan == .fallbacks
        }
        if scheme.plan == .pairs { makePairs() }
        if scheme.plan == .memory { makePauses() }
        if scheme.plan == .followers { prolongActivities() }
        if scheme.plan == .audiences { shiftLoadToAudiences() }
    }

    /// Makes a producer that uses push-to-start. It continues after healing, so that some starts meet no faults. Every
    /// second one is slow, so that its start remains the newest record for a while.
    private mutating func makeStarter(_ index: Int, of names: Int) {
        guard let key = Self.key(index, of: names, scheme.scenario) else { return }
        let isSlow = index % 2 == 0
        producers.append(
            Producer(
                index: index, key: key,
                periodMilliseconds: isSlow ? dice.between(2_000, 5_000) : dice.between(300, 1_500),
                stopsAt: options.chaosMilliseconds + options.restMilliseconds / 2,
                endsPerMille: isSlow ? 300 : dice.between(40, 100), startsByPush: true))
        if scheme.plan == .audiences { addFans(index) } else { addStartDevices(index) }
        plan(.publish(index), after: 2_000 + dice.below(2_000))
    }

    mutating func publish(_ producer: Producer) {
        guard time < producer.stopsAt, producer.pairedWith == nil else { return }
        plan(.publish(producer.index), after: producer.periodMilliseconds)
        guard !producer.pause.contains(time), let event = producer.next(&dice, at: time) else { return }
        watch(event)
        if scheme.plan == .memory { registerAgain(producer) }
        producer.noteMade(event, at: time)
        if event.kind == .start { drainOwner(ofStart: event.mark) }
        if event.hasAlert { drainOwner(ofAlert: producer) }
        attempt(.publish(event.mark))
    }

    // MARK: Attempts

    /// Sends a request to some node, unless it is not wanted any more.
    mutating func attempt(_ wish: Attempt.Wish) {
        guard isWanted(wish) else { return }
        noteRequest(wish)
        producer(of: wish).ask(for: wish, at: time)
        lastOrigin += 1
        let entry = nodes[producer(of: wish).entry(for: wish) ?? dice.below(nodes.count)]
        attempts[lastOrigin] = Attempt(wish: wish, entry: entry.index, entryRun: entry.run, sentAt: time)
        guard entry.isUp else {
            return plan(.response(lastOrigin, .later("no connection")), after: dice.between(1, 50))
        }
        plan(.client(lastOrigin), after: dice.between(1, 4))
        plan(.timeOut(lastOrigin), after: Self.waitsMilliseconds)
    }

    private func isWanted(_ wish: Attempt.Wish) -> Bool {
        switch wish {
        case .publish(let mark): producer(of: mark).event(mark) != nil
        case .register(let phone): !phones[phone].isRegistered
        case .unregister(let phone): phones[phone].isRegistered
        case .device(let device): startDevices[device].registeredAt == nil
        case .deviceLeaves(let device): startDevices[device].registeredAt != nil
        case .ordinary(let device): startDevices[device].ordinarySince == nil
        case .channel(let producer): producers[producer].channelID == nil
        case .status(let mark): openQuestions[mark] != nil || lacksOutcome(mark)
        case .fan(let fan, let request): fans[fan].requests[request]?.confirmedAt == nil
        case .records(let producer): scheme.unreadRecords.contains(producer)
        }
    }

    mutating func clientArrives(_ origin: UInt64) {
        guard let attempt = attempts[origin], let entry = running(attempt.entry, attempt.entryRun) else { return }
        post(.client(origin), to: entry)
    }

    // MARK: Answers

    mutating func timeOut(_ origin: UInt64) {
        guard let attempt = attempts.removeValue(forKey: origin) else { return }
        self.attempt(attempt.wish)
    }

    mutating func answered(_ origin: UInt64, _ response: ProducerResponse) {
        guard let attempt = attempts.removeValue(forKey: origin) else { return }
        switch (attempt.wish, response) {
        case (.publish(let mark), .acknowledged(_, let isRepeated)):
            for half in halves(mark) where !isRepeated {
                checks.receipts.noteReceived(half, entry: attempt.entry, line: attempt.line, at: attempt.sentAt)
                producer(of: half).noteUse(at: attempt.sentAt)
            }
            for half in halves(mark) {
                producer(of: half).remember(half)
                followUp(half)
            }
            producer(of: mark).stay(with: attempt.entry)
            acknowledged(mark)
        case (.status(let mark), _): noteStatus(of: mark, response, from: nodes[attempt.entry])
        case (.fan(let fan, let request), _): answered(request, of: fans[fan], response)
        case (.records(let producer), .records(let records)): checkRecords(records, of: producers[producer])
        case (.publish(let mark), .never): producer(of: mark).refuse(mark)
        case (.register(let phone), .registered):
            let producer = producer(of: attempt.wish)
            producer.noteUse(at: attempt.sentAt)
            phones[phone].register(newestInstance: producer.instance)
            phones[phone].registeredAt = time
        case (.unregister(let phone), .registered): left(phones[phone])
        case (.device(let device), .registered): startDevices[device].register(at: time)
        case (.deviceLeaves(let device), .registered): left(startDevices[device])
        case (.ordinary(let device), .registered): startDevices[device].ordinarySince = time
        case (.device, .never(let text)), (.ordinary, .never(let text)):
            fail(.liveness, nil, "a token of a device is refused: \(text)")
        case (_, .full) where scheme.plan == .limits: metLimit(attempt.wish)
        case (.register(let phone), .never): phones[phone].isDead = true
        case (.channel(let producer), .channel(let id?)): made(producers[producer], id)
        case (.channel, .never), (.unregister, .never), (.deviceLeaves, .never), (_, .later), (_, .channel),
            (_, .acknowledged), (_, .registered), (_, .full), (_, .outcome), (_, .records), (.records, .never):
            plan(.retry(attempt.wish), after: dice.between(150, 500))
        }
    }

    private mutating func acknowledged(_ mark: EventMark) {
        report.acknowledgments += 1
        hash.mix(mark.number)
        let producer = producer(of: mark)
        if let since = producer.waitsSince {
            report.longestSilenceMilliseconds = max(report.longestSilenceMilliseconds, time - since)
        }
        let instance = producer.instance
        producer.acknowledge(mark)
        if producer.instance != instance { producer.endConfirmedAt[instance] = time }
        if let partner = producer.partner { producers[partner.index].shareAcknowledgments(of: producer) }
        expectServed(mark)
        producer.waitsSince = producer.unanswered.isEmpty ? nil : time
        if producer.instance != instance, !producer.startsByPush { addPhones(producer, instance: producer.instance) }
    }
}
