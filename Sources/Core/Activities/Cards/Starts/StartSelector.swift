import CarillonActivityTypes
import CarillonDelivery
import CarillonDevices
import CarillonEvents
import CarillonKeys
import CarillonPrimitives
import CarillonRows

/// Carries out the decisions about the devices of an audience that have no card.
struct StartSelector {
    let context: OwnerContext
    let registry: DeviceRegistry
    let records: StartRecords
    let collector: FactCollector
    let editor: CardEditor
    let index: AudienceIndex
    let limits: StartLimits
    let fallbacks: FallbackSender

    /// Whether a start for a running activity could reach a device that earlier starts do not.
    func addsAnybody(_ targets: StartTargets, attributesType: [UInt8], to keyState: KeyState) -> Bool {
        let plan = records[keyState]
        let app = keyState.account.app
        func open(_ requests: [StartRequest]) -> [StartRequest] {
            requests.filter { $0.plan === plan && !$0.storedEvent.isExpired(now: context.now) }
        }
        let earlier = targets.topics.map { open(index.requests(topic: $0, app: app)) }
        if earlier.contains(where: \.isEmpty) { return true }
        if let plan, !earlier.isEmpty, earlier.joined().allSatisfy(\.outcome.isFinal),
            keyState.share?.others.funnel.failed.isEmpty == false
                || hasFailedFollower(of: targets.topics, attributesType, in: plan.ledger)
        {
            return true
        }
        return zip(targets.recipients, targets.names(app: app)).contains { recipient, named in
            let devices = registry.table.devices(of: recipient, app: app)
            return (devices.isEmpty ? [named] : devices).contains { device in
                let earlier = open(index.requests(naming: device))
                let state = plan.flatMap { $0.ledger.ordinal(of: device).map($0.ledger.status) }?.state
                guard state?.mayBeStarted ?? true, earlier.allSatisfy(\.outcome.isFinal),
                    collector.updateToken(of: device, user: device.user, keyState) == nil
                else { return false }
                return earlier.isEmpty || registry.table.startToken(of: device, for: attributesType) != nil
            }
        }
    }

    /// Whether another start could give the device a card that it lacks. A full phone is started anyway once it has
    /// room.
    func deservesRetry(_ device: DeviceName, attributesType: [UInt8], in plan: StartPlan) -> Bool {
        let status: StoredStatus? = plan.ledger.ordinal(of: device).map(plan.ledger.status)
        guard status?.state.mayBeStarted ?? true, status?.reason != StartState.phoneFull,
            let candidate = registry.table.candidate(device, attributesType: attributesType),
            let token = candidate.token, token.fault == nil, candidate.activitiesEnabled != false
        else { return false }
        let rules: CardRules = collector.facts(of: device, in: plan).rules
        return !rules.seen.hasToken && !rules.isRevoked
            && index.requests(naming: device).allSatisfy { $0.plan !== plan || $0.outcome.isFinal }
    }

    /// Whether a follower of `topics` whose start has failed can be started now. It examines at most 20,000 failed
    /// starts.
    private func hasFailedFollower(of topics: [[UInt8]], _ attributesType: [UInt8], in ledger: StartLedger) -> Bool {
        guard ledger.totals.contains(where: \.status.state.hasFailed) else { return false }
        return ledger.indices.lazy.filter { ledger.status(at: $0).state.hasFailed }.prefix(20_000).contains { ordinal in
            let device = ledger.device(at: ordinal)
            let candidate: StartCandidate? = registry.table.candidate(device, attributesType: attributesType)
            guard let token = candidate?.token, candidate?.activitiesEnabled != false else { return false }
            return token.fault == nil && registry.table.follows(device, anyOf: topics)
        }
    }

    /// Precomputes the hourly limits of `devices`, in order, until about `effortMax` is spent. Returns how many it has
    /// covered, which is at least one unless there are none.
    func prepare(_ devices: [DeviceName], for request: StartRequest, effortMax: Int) -> Int {
        let effort = WorkMeter(in: registry.table)
        let last: Int? = devices.firstIndex { device in
            limits.prepare(for: device, request.producer)
            return effort.spent >= effortMax
        }
        return last.map { $0 + 1 } ?? devices.count
    }

    /// Whether one of the devices would be started on the channel without alerts.
    func needsMutedChannel(_ devices: [DeviceName], for request: StartRequest) -> Bool {
        guard request.wantsChannel, registry.table.hasMutes,
            request.keyState.channel(of: request.plan.instance, isMuted: true) == nil
        else { return false }
        return devices.contains { device in
            guard collector.isMuted(device, in: request.plan), registry.table.provider(of: device).hasChannels else {
                return false
            }
            let osMajor = registry.table.candidate(device, attributesType: [])?.osMajor ?? 0
            return osMajor >= StartComposer.channelsSince
        }
    }

    /// Runs `CardRules` for each device, and records the results. Returns the devices to start, whose `CardRecord`s are
    /// then in the phase `sending`.
    func choose(among devices: [DeviceName], for request: StartRequest, isFirstPass: Bool) -> [StartChoice] {
        let plan: StartPlan = request.plan
        var common: Wanted = collector.wanted(by: request, in: plan)
        common.isFirstPass = isFirstPass
        common.mayTryToken = registry.mayTryDevices(plan.ledger.app)
        // Check the producer's limit on start records again, since others may have used it up while this start waited.
        let most = request.storedEvent.startsMax ?? context.settings.startsPerProducerMax
        let isAtLimit = limits.hasReached(
            most, producer: request.storedEvent.record.producer, app: plan.keyState.account.app, plan.keyState)
        let fresh = CardRecord(marks: request.hasTopics ? .ofTopic : [])
        let limitedBefore: UInt64 = context.outbox.counters.startsLimited
        var chosen: [StartChoice] = []
        chosen.reserveCapacity(devices.count)
        for name in devices {
            var known: Int? = plan.ledger.ordinal(of: name)
            var facts: CardFacts = collector.facts(
                of: name, common, known.map(plan.ledger.record) ?? fresh, request, in: plan)
            guard collector.isServed(facts, by: plan) else { continue }
            if facts.sent.phase.mayInherit, let heir = inherit(facts, at: known, in: plan) {
                known = heir
                facts = collector.facts(of: name, common, plan.ledger.record(at: heir), request, in: plan, isHeir: true)
            }
            let decision: CardDecision = facts.sent.phase.isVacant ? collector.decision(on: facts) : .wait(.shown)
            if case .wait(let time) = decision.action {
                if let time, let known { records.schedule.check(known, in: plan, at: time) }
                request.skip(facts.sent)
            } else if known != nil || request.hasTopics || !isAtLimit && limits.hasRoom(in: plan) {
                if let choice = apply(decision, facts, at: known, of: request) { chosen.append(choice) }
            } else if decision.action == .adopt {
                request.skip(CardRecord(.showing(.token)))
            } else {
                context.outbox.counters.startsDropped += 1
                request.skipUnrecorded(isFirstPass: isFirstPass)
            }
        }
        if context.outbox.counters.startsLimited > limitedBefore {
            context.outbox.emit(.notice(.startLimited(app: plan.ledger.app)))
        }
        return chosen
    }

    /// Prepares a start that the rules have decided on: counts it against the hourly limit and, for a first start, sets
    /// the `CardRecord` to `sending`. Nil if the device cannot be sent one.
    func begin(_ decision: CardDecision, _ facts: CardFacts, at known: Int?) -> StartChoice? {
        guard case .start(let purpose, let isQuiet) = decision.action, let request = facts.request,
            let device = facts.device, collector.isServed(facts, by: request.plan),
            let token = device.token
        else { return nil }
        if token.fault != nil, !token.isOfOtherProject, !registry.mayUse(token, ifRefused: true) { return nil }
        guard let ordinal = purpose == .first ? record(.chosen, facts, at: known, in: request.plan) : known
        else { return nil }
        if token.isOfOtherProject { collector.projects.noteTrial(of: request) }
        if !facts.isCounted { limits.count(facts.name, for: request, after: facts.sent.card) }
        let generation: UInt16 = nextGeneration(facts, in: request.plan)
        noteIfMoveIsUncommitted(facts, at: ordinal, in: request.plan)
        var notes: Card.Notes = collector.isReturningGuest(facts.name) ? .afterSignOut : []
        if isQuiet, generation == 1, facts.wanted.hasFallback { notes.insert(.quiet) }
        return StartChoice(
            ordinal: ordinal, device: device, token: token, purpose: purpose, generation: generation, isQuiet: isQuiet,
            isMuted: facts.wanted.isMuted, notes: notes)
    }

    /// Chooses the generation of the device's next start, and reserves it under the phone's former names too.
    ///
    /// It exceeds the generations that the phone lists, because the record may lack one, as after a restore, and the
    /// app keeps only the card with the highest. A failover of the registry can take back the phone's move to this
    /// name, so either name can be started again later, and must then exceed the other.
    private func nextGeneration(_ facts: CardFacts, in plan: StartPlan) -> UInt16 {
        var highest: UInt16 = max(facts.sent.generation, facts.seen.highestGeneration)
        guard let own = facts.sent.card, !facts.formerNames.isEmpty else { return min(highest, .max - 2) + 1 }
        let formers: [Int] = StartTargets(recipients: facts.formerNames).names(app: facts.name.app)
            .filter { $0 != facts.name && !registry.hasStartToken($0) }.compactMap(plan.ledger.ordinal)
        for card in formers.compactMap(plan.ledger.card) where card.sentAt > own.sentAt {
            highest = max(highest, card.generation)
        }
        let next: UInt16 = min(highest, .max - 2) + 1
        for former in formers { editor.apply(.heirStarted(generation: next), at: former, in: plan) }
        return next
    }

    private func noteIfMoveIsUncommitted(_ facts: CardFacts, at ordinal: Int, in plan: StartPlan) {
        guard !facts.formerNames.isEmpty, !registry.areFormerNamesCommitted(of: facts.name) else { return }
        for former in StartTargets(recipients: facts.formerNames).names(app: facts.name.app)
        where plan.ledger.ordinal(of: former) == nil {
            plan.uncommittedMoves.link(former, toRecord: ordinal)
        }
    }

    /// The name under which the device was started, if the registry has since taken back its move to that name.
    private func undoneName(of name: DeviceName, in plan: StartPlan) -> [StartTargets.Recipient] {
        guard let ordinal = plan.uncommittedMoves.record(movedFrom: name) else { return [] }
        let undone: DeviceName = plan.ledger.device(at: ordinal)
        // After a sign-out the move has happened, and the phone may be another person's.
        guard registry.table.slot(of: undone) == nil, !registry.hasSignedOut(undone, since: .zero) else { return [] }
        return [StartTargets.Recipient(user: undone.user, device: undone.device)]
    }

    private func apply(_ decision: CardDecision, _ facts: CardFacts, at known: Int?, of request: StartRequest)
        -> StartChoice?
    {
        let plan: StartPlan = request.plan
        switch decision.action {
        case .start: return begin(decision, facts, at: known)
        case .adopt:
            let card: Card? = ownCard(facts, for: request)
            record(facts.seen.startedItself ? .adopted(card) : .adoptedOnChannel(card), facts, at: known, in: plan)
            request.skip(CardRecord(.showing(.token)))
        case .fail(let failure):
            let ordinal: Int = record(.blocked(failure), facts, at: known, in: plan)
            request.skip(CardRecord(.failed(failure)))
            if failure == .limited { context.outbox.counters.startsLimited += 1 }
            if facts.wanted.reachedLimit != nil { context.outbox.counters.startsAtTokenLimit += 1 }
            if failure == .limited, facts.seen.listsCards {
                records.schedule.check(ordinal, in: plan, at: context.now.wall + 1_000)
            }
            // A fallback alerts like a start, so the hourly limit applies to it.
            guard facts.rules.decideFallback(for: .blocked), !limits.isLimited(facts.name, request.producer),
                fallbacks.add(ordinal, of: request)
            else { break }
            // On a full phone, do not count the fallback, because the start is counted once there is room.
            if failure != .phoneFull { limits.count(facts.name, for: request) }
        case .wait, .record, .subscribe: break
        }
        return nil
    }

    @discardableResult
    private func record(_ event: CardEvent, _ facts: CardFacts, at known: Int?, in plan: StartPlan) -> Int {
        let ordinal: Int = editor.apply(event, to: facts.name, at: known, marks: facts.sent.marks, in: plan)
        if facts.seen.hadFallbackBefore { editor.apply(.fallbackSent, at: ordinal, in: plan) }
        return ordinal
    }

    /// The `Card` to record for a card that the app started itself, so that it can be renewed with the attributes of
    /// `request`. Nil if the app does not identify its cards, or nothing tells the card's age.
    private func ownCard(_ facts: CardFacts, for request: StartRequest) -> Card? {
        let isOnChannel: Bool = !facts.seen.startedItself
        guard facts.rules.identifiesCards,
            let since = isOnChannel ? facts.seen.channelCardListedAt : facts.seen.tokenSince
        else { return nil }
        let generation: UInt16 = facts.sent.card?.generation ?? 0
        var card = Card(request: request.storedEvent.record.eventMark, sentAt: since, generation: generation)
        card.isOnChannel = isOnChannel
        return card
    }

    /// Moves the `CardRecord` that the phone had under a former user or device ID to its present one. Returns the new
    /// record's position in `plan.ledger`; nil if there is nothing to inherit.
    @discardableResult func inherit(_ facts: CardFacts, at known: Int?, in plan: StartPlan) -> Int? {
        let formerNames: [StartTargets.Recipient] = facts.formerNames + undoneName(of: facts.name, in: plan)
        guard plan.ledger.hasAnonymous || !formerNames.isEmpty,
            let former = plan.holders.predecessor(of: facts.name, formerNames: formerNames, in: registry),
            let event = facts.rules.decideInheritance(
                from: plan.ledger.record(at: former),
                hasSameDeviceID: plan.ledger.device(at: former).device == facts.name.device, hasRecord: known != nil)
        else { return nil }
        var heir: Int? = known
        // A producer's end covers the card that the phone brings along, and its token may be under either name.
        if let scope = facts.rules.revocation {
            editor.apply(.withdrawn(endsToken: true), at: former, in: plan)
            heir = editor.apply(.revoked(scope), to: facts.name, at: known, marks: facts.sent.marks, in: plan)
        }
        editor.apply(.movedAway, at: former, in: plan)
        let ordinal: Int = editor.apply(event, to: facts.name, at: heir, in: plan)
        let move: CardHolders.Move = .init(heir: ordinal, tokenMovedAt: facts.wanted.startToken?.registeredAt)
        plan.moves.updateValue(move, forKey: former)
        return ordinal
    }
}
