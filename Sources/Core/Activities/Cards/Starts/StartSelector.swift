import CarillonActivityTypes
import CarillonDelivery
import CarillonDevices
import CarillonEvents
import CarillonKeys
import CarillonRows

/// Decides which devices of an audience get a start, and records why the others do not.
final class StartSelector {
    /// A device that is to be started.
    struct Choice {
        let place: Int
        let device: StartCandidate
        let token: DeviceToken
        let key: StartPlan.Token
        var purpose: StartPurpose = .first
    }

    /// For how long a registration shows that a first start is not needed, in milliseconds. Few apps report that a
    /// user has closed an activity.
    private static let runningMilliseconds: Int64 = 600_000

    private let context: OwnerContext
    private let registry: DeviceRegistry
    private let tokens: UpdateTokens
    private let records: StartRecords
    private let index: AudienceIndex
    private let limits: StartLimits
    private let fallbacks: FallbackSender

    init(
        context: OwnerContext, registry: DeviceRegistry, tokens: UpdateTokens, records: StartRecords,
        index: AudienceIndex, limits: StartLimits, fallbacks: FallbackSender
    ) {
        self.context = context
        self.registry = registry
        self.tokens = tokens
        self.records = records
        self.index = index
        self.limits = limits
        self.fallbacks = fallbacks
    }

    /// Whether a start for a running activity could reach a device that earlier starts do not.
    func addsAnybody(_ targets: StartTargets, attributesType: [UInt8], to keyState: KeyState) -> Bool {
        let (plan, app) = (records[keyState], keyState.account.app)
        func open(_ requests: [StartRequest]) -> [StartRequest] {
            requests.filter { $0.plan === plan && !$0.storedEvent.isExpired(now: context.now) }
        }
        let earlier = targets.topics.map { open(index.requests(topic: $0, app: app)) }
        if earlier.contains(where: \.isEmpty) { return true }
        if let plan, !earlier.isEmpty, earlier.joined().allSatisfy(\.outcome.isFinal),
            hasFailedFollower(of: targets.topics, attributesType, in: plan.ledger)
        {
            return true
        }
        return zip(targets.recipients, targets.names(app: app)).contains { recipient, named in
            let devices = registry.table.devices(of: recipient, app: app)
            return (devices.isEmpty ? [named] : devices).contains { device in
                let earlier = open(index.requests(naming: device))
                let state = plan.flatMap { $0.ledger.place(of: device).map($0.ledger.status) }?.state
                guard state?.mayBeStarted ?? true, earlier.allSatisfy(\.outcome.isFinal),
                    updateToken(of: device, user: device.user, keyState) == nil
                else { return false }
                return earlier.isEmpty || registry.table.startToken(of: device, for: attributesType) != nil
            }
        }
    }

    /// Whether a follower whose start has failed can be started now. Only the first failures are looked at.
    private func hasFailedFollower(of topics: [[UInt8]], _ attributesType: [UInt8], in ledger: StartLedger) -> Bool {
        guard ledger.totals.contains(where: \.status.state.hasFailed) else { return false }
        return ledger.indices.lazy.filter { ledger.status(at: $0).state.hasFailed }.prefix(20_000).contains { place in
            let device = ledger.device(at: place)
            let candidate: StartCandidate? = registry.table.candidate(device, attributesType: attributesType)
            guard let token = candidate?.token, candidate?.activitiesEnabled != false else { return false }
            return token.fault == nil && registry.table.follows(device, anyOf: topics)
        }
    }

    /// How many of the first devices `choose` can decide on with about this much effort; at least one.
    func prepare(_ devices: [DeviceName], for request: StartRequest, effortMax: Int) -> Int {
        let (producer, effort) = (StartTime.number(of: request.storedEvent.record.producer), Effort(in: registry.table))
        let last: Int? = devices.firstIndex { device in
            limits.prepare(for: device, producer)
            return effort.spent >= effortMax
        }
        return last.map { $0 + 1 } ?? devices.count
    }

    /// Returns the devices to start, whose records are then `sending`.
    func choose(among devices: [DeviceName], for request: StartRequest, isFirstPass: Bool) -> [Choice] {
        let (plan, publisher) = (request.plan, request.storedEvent.record.producer)
        let (producer, mayTry) = (StartTime.number(of: publisher), registry.mayTryDevices(plan.ledger.app))
        // Starts that waited were accepted below the limit, so it is checked again.
        let most = request.storedEvent.startsMax ?? context.settings.startsPerProducerMax
        let isAtLimit = limits.hasReached(most, producer: publisher, plan.keyState)
        var chosen: [Choice] = []
        chosen.reserveCapacity(devices.count)
        var limited: UInt64 = 0
        for name in devices {
            let known = inheritRecord(name, in: plan) ?? plan.ledger.place(of: name)
            let device = registry.table.candidate(name, attributesType: request.options.attributesType)
            var status =
                known.map(plan.ledger.status) ?? .init(state: .wanted, marks: request.hasTopics ? .ofTopic : [])
            guard isWanted(status, device, by: request, isFirstPass) else {
                request.skip(status)
                continue
            }
            let runs = runsAlready(on: name, request, isFirstPass)
            guard known != nil || request.hasTopics || !isAtLimit && limits.hasRoom(in: plan) else {
                if !runs { context.outbox.counters.startsDropped += 1 }
                request.skip(StartLedger.Status(state: runs ? .joined : .limited))
                continue
            }
            status.marks.formIntersection([.ofTopic, .hadFallback])
            (status.state, status.reason) = runs ? (.joined, "") : verdict(name, device, producer, mayTry)
            if runs { status.marks.insert(.tokenReported) }
            let place = records.put(status, of: name, at: known, in: plan)
            if runs { adoptCard(at: place, for: request) }
            if status.state == .sending, let device, let token = device.token {
                chosen.append(Choice(place: place, device: device, token: token, key: .init(token.destination)))
                limits.count(name, producer, for: request)
                continue
            }
            request.skip(status)
            if status.state == .limited { limited += 1 }
            // A fallback alerts like a start, so the hourly limit applies to it.
            if isFirstPass, !runs, !limits.isLimited(name, producer), fallbacks.add(place, of: request) {
                limits.count(name, producer, for: request)
            }
        }
        context.outbox.counters.startsLimited += limited
        if limited > 0 { context.outbox.emit(.notice(.startLimited(app: plan.ledger.app))) }
        return chosen
    }

    /// A phone that was started without a user keeps its card when it signs in, so its new key takes over the state.
    private func inheritRecord(_ name: DeviceName, in plan: StartPlan) -> Int? {
        guard plan.ledger.hasAnonymous else { return nil }
        let former = DeviceName(app: name.app, user: [], device: name.device)
        guard let place = plan.ledger.place(of: former) else { return nil }
        let (status, known) = (plan.ledger.status(at: place), plan.ledger.place(of: name))
        guard known.map(plan.ledger.status)?.state.mayBeStarted ?? true, !status.state.mayBeStarted,
            status.state != .ended,
            !registry.table.tokens(of: former).contains(where: { $0.destination.kind == .startToken })
        else { return nil }
        records.set(.ended, at: place, in: plan)
        let state: StartState = status.state == .dismissed || status.state == .channel ? status.state : .joined
        let heir = records.put(
            .init(state: state, marks: status.marks.intersection(.ofTopic)), of: name, at: known, in: plan)
        if let card = plan.ledger.card(at: place) { records.setCard(card, at: heir, in: plan) }
        return heir
    }

    /// A card that the app started itself is renewed with the attributes of the start that it made unnecessary.
    private func adoptCard(at place: Int, for request: StartRequest) {
        let plan: StartPlan = request.plan
        guard records.policy(of: plan) != nil,
            let token = tokens.reportedToken(of: plan.ledger[place], plan.keyState).flatMap({ tokens.active[$0] })
        else { return }
        var card = Card(request: request.storedEvent.record.eventMark, sentAt: token.followsSinceMilliseconds)
        card.generation = plan.ledger.card(at: place)?.generation ?? 0
        records.setCard(card, at: place, in: plan)
    }

    /// A start that has certainly failed is repeated for a later request, or for a new token that comes in time.
    private func isWanted(
        _ status: StartLedger.Status, _ device: StartCandidate?, by request: StartRequest, _ isFirstPass: Bool
    ) -> Bool {
        let token: DeviceToken? = device?.token
        if status.state == .refused, status.reason == StartState.activitiesOff, device?.activitiesEnabled == true {
            return true
        }
        guard status.state.hasFailed else {
            return status.state == .wanted || status.state == .signedOut && token != nil
        }
        if isFirstPass, status.since < request.dueAt { return true }
        guard let token, token.fault == nil,
            context.now.isWithin(context.settings.lateStartMilliseconds, ofStored: status.since)
        else { return false }
        return status.state == .tokenless || status.state == .refused && token.registeredAtMilliseconds > status.since
    }

    private func verdict(
        _ name: DeviceName, _ device: StartCandidate?, _ producer: UInt32, _ mayTry: Bool
    ) -> (StartState, reason: String) {
        guard device?.activitiesEnabled != false else { return (.refused, StartState.activitiesOff) }
        guard let token = device?.token else { return (.tokenless, "") }
        if let fault = token.fault, !registry.mayUse(token, ifRefused: mayTry) { return (.refused, fault.name) }
        return (limits.isLimited(name, producer) ? .limited : .sending, "")
    }

    /// Whether the app has begun the instance itself on the device.
    private func runsAlready(on device: DeviceName, _ request: StartRequest, _ isFirstPass: Bool) -> Bool {
        guard request.keyState.tokenCount > 0 else { return false }
        guard request.isSingle, request === request.plan.anchor else {
            return updateToken(of: device, user: device.user, request.keyState) != nil
        }
        let accepted = request.storedEvent.record.acceptedAtMilliseconds
        // While an activity has one user, its app may register a token without naming the user.
        return [device.user, []].contains { user in
            guard let token = updateToken(of: device, user: user, request.keyState),
                accepted - token.registeredAtMilliseconds < Self.runningMilliseconds
            else { return false }
            // A token that came right after the start without naming its instance may be one of the instance before.
            return request.plan.instance == 1 || !isFirstPass || token.forestallsStart
                || token.followsSinceMilliseconds < accepted
        }
    }

    private func updateToken(of device: DeviceName, user: [UInt8], _ keyState: KeyState) -> TokenEntry? {
        tokens.active[TokenOwner(keyState: keyState, instance: keyState.instance, user: user, device: device.device)]
    }
}
