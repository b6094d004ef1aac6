internal import CarillonAPI
internal import CarillonActivityTypes
internal import CarillonCards
internal import CarillonConfiguration
internal import CarillonDelivery
internal import CarillonDevices
internal import CarillonPrimitives
internal import CarillonTransfer
internal import LiveActivity
internal import Wire

extension KeyReport {
    /// Describes a key as in a list, without `details`.
    init(_ row: KeyRow, _ settings: Settings) {
        self.init()
        app = row.key.app
        kind = row.key.kind.name
        name = row.key.name
        instance = Int64(clamping: row.key.instance)
        event = row.event?.name ?? ""
        acceptedAt = row.acceptedAtMilliseconds?.milliseconds
        unsent = row.unsentMilliseconds
        delay = row.delay?.name ?? ""
        awaitedService = row.awaited?.rawValue ?? ""
        deferral = row.deferral
        newChannelID = String(decoding: row.newChannelID ?? [], as: UTF8.self)
        isSimulated = settings.apps.first { $0.name == row.key.app }?.environment == .simulator
        tokenCount = Int64(row.tokenCount)
        onChannelCount = Int64(row.onChannelCount)
        refusedCount = Int64(row.refusedCount)
        turnedOffCount = Int64(row.turnedOffCount)
        lateTokenInstance = row.lateTokenInstance.map { Int64(clamping: $0) }
        lateTokenAt = row.lateTokenAt?.milliseconds
        isTokenless = row.isTokenless
        notifiesUsers = row.notifiesUsers
        waitingCardsEndAt = row.waitingCardsEndAt?.milliseconds
        isAppPaused = row.isAppPaused
        isCancelled = row.isCancelled
        dispute = row.dispute
        endedBy = row.endedBy.map { String(decoding: $0, as: UTF8.self) }
        lastCallAt = row.lastCallAt?.milliseconds
        cardless = row.absence.map { CardlessReport($0) }
        awaitingRunCount = Int64(row.awaitingRunCount)
        startsAt = row.startsAt?.milliseconds
        nextEntryAt = row.nextEntryAt?.milliseconds
        endsAt = row.endsAt?.milliseconds
        if let first = row.lostPlans.first(where: { $0.kind == .end }) ?? row.lostPlans.first {
            lost.count = Int64(row.lostPlans.count)
            lost.kind = first.kind.rawValue
            lost.id = first.id
            lost.dueAt = first.dueAt
        }
        if let result = row.outcome {
            outcome = result.name
            reason = result.reason
            isPartial = row.isPartial
        }
    }
}

extension CardlessReport {
    init(_ absence: CardAbsence) {
        self.init()
        isChosen = absence.isChosen
        switch absence {
        case .noFollower(let names):
            cause = .noFollower
            topics = names.map { String(decoding: $0, as: UTF8.self) }
        case .noDevice: cause = .noDevice
        case .noAttributesType: cause = .noAttributesType
        case .devices(let byReason):
            counts.entries = CardAbsence.Reason.allCases.compactMap { reason in
                byReason[reason].map { (reason.rawValue, Int64($0)) }
            }
        }
    }
}

extension KeyDetails {
    init(_ diagnosis: KeyDiagnosis, _ settings: Settings) {
        self.init()
        topics = diagnosis.topics.map { TopicReport($0, settings) }
        platform = diagnosis.provider?.platform ?? ""
        tokenFaults = ReportMap(sorting: diagnosis.tokenFaults)
        quarantine = diagnosis.tokenFaults.keys.max() ?? ""
        startRefusals = ReportMap(sorting: diagnosis.startRefusals)
        typeMismatch = diagnosis.typeMismatch.map { TypeMismatchReport($0) }
        isChannelLost = diagnosis.hasLostChannel
        noChannelReason = diagnosis.noChannel?.rawValue
        idOfEarlierRun = diagnosis.silencedEventID.map { String(decoding: $0, as: UTF8.self) }
        staleAt = diagnosis.staleAt?.milliseconds
        namedChannel = diagnosis.namedChannel
        followedChannel = diagnosis.followedChannel
        timeline = diagnosis.timeline
        notes = diagnosis.doubts.map(\.rawValue)
        frozen = diagnosis.frozen
        loweredDeviceCount = diagnosis.loweredDeviceCount > 0 ? Int64(diagnosis.loweredDeviceCount) : nil
        priority10Count = Int64(diagnosis.priorityUse.count)
        priority10PerHour = diagnosis.priorityUse.limit.map { Int64($0) }
    }
}

extension RecordReport {
    init(_ record: EventRecord, showsPayload: Bool) {
        self.init()
        id = String(decoding: record.eventID, as: UTF8.self)
        producer = String(decoding: record.producer, as: UTF8.self)
        event = record.event.name
        hasAlert = record.layout.hasAlert
        timestampSeconds = record.timestampSeconds
        isImportant = record.important
        priority = Int64(record.priority)
        payloadBytes = Int64(record.payload.count)
        notBefore = record.notBeforeMilliseconds?.milliseconds
        expiresAt = record.expiresAtMilliseconds?.milliseconds
        revision = record.revision
        if showsPayload { payload = .stored(Array(record.payload)) }
    }
}

extension KeyPageReport.SentState {
    init(_ state: SentStates.State) {
        self.init()
        sentAt = state.atMilliseconds
        payload = .stored(state.payload)
    }
}

extension TokenReport {
    init(_ token: ActivityToken, _ settings: Settings) {
        self.init()
        kind = token.destination.kindName
        abbreviation = PushToken.abbreviation(ofAddress: token.destination.address)
        attributesType = String(decoding: token.attributesType, as: UTF8.self)
        holder = RecipientReport(token.name)
        registeredAt = token.registeredAtMilliseconds.milliseconds
        if token.destination.provider == .fcm { isFCMSubscriber = token.destination.kind == .token }
        isBehind = token.isBehind
        awaitsNextRun = token.awaitsNextRun
        isLate = token.isLate
        awaitsRunUntil = token.awaitsRunUntil?.milliseconds
        isOnChannel = token.isOnChannel
        quarantine = token.fault?.name ?? ""
        isSimulated = settings.apps[Int(token.destination.app)].environment == .simulator
    }
}

extension StartReport {
    init(_ start: ActivityStart) {
        self.init()
        holder = RecipientReport(start.name)
        instance = Int64(clamping: start.instance)
        state = start.state.name
        since = start.sinceMilliseconds.milliseconds
        reason = start.reason
    }
}

extension CardReport {
    init(_ card: PhoneRow.Card) {
        self.init()
        holder = RecipientReport(card.device)
        reason = card.explanation.reason.rawValue
        generation = Int64(clamping: card.explanation.generation)
        isOnChannel = card.explanation.isOnChannel
        isMuted = card.explanation.isMuted
        frozenBy = card.explanation.frozenBy?.rawValue
        startedAt = card.explanation.startedAt?.milliseconds
        nextAt = card.explanation.nextAt?.milliseconds
        reportedAt = card.explanation.reportedAt?.milliseconds
        staleAt = card.staleAt?.milliseconds
        cancelledAt = card.cancelledAt?.milliseconds
        typeMismatch = card.typeMismatch.map { TypeMismatchReport($0) }
        guard let topic = card.endedTopic else { return }
        endedTopic = String(decoding: topic.name, as: UTF8.self)
        topicEndedAt = topic.atMilliseconds.milliseconds
    }
}

extension TypeMismatchReport {
    init(_ mismatch: TypeMismatch) {
        self.init()
        started = String(decoding: mismatch.started, as: UTF8.self)
        registered = mismatch.registered.map { String(decoding: $0, as: UTF8.self) }
        deviceCount = Int64(mismatch.deviceCount)
    }
}

extension TopicReport {
    init(_ topic: TopicRow, _ settings: Settings) {
        self.init()
        app = settings.apps[Int(topic.app)].name
        name = String(decoding: topic.name, as: UTF8.self)
        followerCount = Int64(topic.followerCount)
        activity = topic.activity
        if !topic.followers.isEmpty { followers = topic.followers.map { RecipientReport($0) } }
    }
}

extension RecipientReport {
    init(_ name: DeviceName) { self.init(user: name.user, device: name.device) }

    init(user: [UInt8], device: [UInt8]) {
        self.init(user: String(decoding: user, as: UTF8.self), device: String(decoding: device, as: UTF8.self))
    }
}

extension ReportMap<Int64> {
    init(sorting counts: [String: Int]) { self.init(counts.sorted { $0.key < $1.key }.map { ($0, Int64($1)) }) }
}
