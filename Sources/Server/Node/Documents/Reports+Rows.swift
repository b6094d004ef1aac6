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
        (app, kind, name, instance) = (row.key.app, row.key.kind.name, row.key.name, Int64(clamping: row.key.instance))
        (event, acceptedAt, unsent) = (
            row.event?.name ?? "", row.acceptedAtMilliseconds?.milliseconds, row.unsentMilliseconds
        )
        (delay, awaitedService, deferral) = (row.delay?.name ?? "", row.awaited?.rawValue ?? "", row.deferral)
        newChannelID = String(decoding: row.newChannelID ?? [], as: UTF8.self)
        isSimulated = settings.apps.first { $0.name == row.key.app }?.environment == .simulator
        (tokenCount, onChannelCount) = (Int64(row.tokenCount), Int64(row.onChannelCount))
        (refusedCount, turnedOffCount) = (Int64(row.refusedCount), Int64(row.turnedOffCount))
        (lateTokenInstance, lateTokenAt) = (
            row.lateTokenInstance.map { Int64(clamping: $0) }, row.lateTokenAt?.milliseconds
        )
        (isTokenless, notifiesUsers, waitingCardsEndAt) = (
            row.isTokenless, row.notifiesUsers, row.waitingCardsEndAt?.milliseconds
        )
        (isAppPaused, isCancelled) = (row.isAppPaused, row.isCancelled)
        (dispute, endedBy) = (row.dispute, row.endedBy.map { String(decoding: $0, as: UTF8.self) })
        (lastCallAt, cardless) = (row.lastCallAt?.milliseconds, row.absence.map { CardlessReport($0) })
        awaitingRunCount = Int64(row.awaitingRunCount)
        (startsAt, nextEntryAt, endsAt) = (
            row.startsAt?.milliseconds, row.nextEntryAt?.milliseconds, row.endsAt?.milliseconds
        )
        if let first = row.lostPlans.first(where: { $0.kind == .end }) ?? row.lostPlans.first {
            lost.count = Int64(row.lostPlans.count)
            (lost.kind, lost.id, lost.dueAt) = (first.kind.rawValue, first.id, first.dueAt)
        }
        if let result = row.outcome { (outcome, reason, isPartial) = (result.name, result.reason, row.isPartial) }
    }
}

extension CardlessReport {
    init(_ absence: CardAbsence) {
        self.init()
        isChosen = absence.isChosen
        switch absence {
        case .noFollower(let names): (cause, topics) = (.noFollower, names.map { String(decoding: $0, as: UTF8.self) })
        case .noDevice: cause = .noDevice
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
        (isChannelLost, noChannelReason) = (diagnosis.hasLostChannel, diagnosis.noChannel?.rawValue)
        idOfEarlierRun = diagnosis.silencedEventID.map { String(decoding: $0, as: UTF8.self) }
        (staleAt, timeline) = (diagnosis.staleAt?.milliseconds, diagnosis.timeline)
        (notes, frozen) = (diagnosis.doubts.map(\.rawValue), diagnosis.frozen)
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
        (event, hasAlert, timestampSeconds) = (record.event.name, record.layout.hasAlert, record.timestampSeconds)
        (isImportant, priority, payloadBytes) = (record.important, Int64(record.priority), Int64(record.payload.count))
        (notBefore, expiresAt) = (
            record.notBeforeMilliseconds?.milliseconds, record.expiresAtMilliseconds?.milliseconds
        )
        revision = record.revision
        if showsPayload { payload = .stored(Array(record.payload)) }
    }
}

extension KeyPageReport.SentState {
    init(_ state: SentStates.State) {
        self.init()
        (sentAt, payload) = (state.atMilliseconds, .stored(state.payload))
    }
}

extension TokenReport {
    init(_ token: ActivityToken, _ settings: Settings) {
        self.init()
        kind = token.destination.kindName
        abbreviation = PushToken.abbreviation(ofAddress: token.destination.address)
        attributesType = String(decoding: token.attributesType, as: UTF8.self)
        (holder, registeredAt) = (RecipientReport(token.name), token.registeredAtMilliseconds.milliseconds)
        if token.destination.provider == .fcm { isFCMSubscriber = token.destination.kind == .token }
        (isBehind, awaitsNextRun, isLate) = (token.isBehind, token.awaitsNextRun, token.isLate)
        awaitsRunUntil = token.awaitsRunUntil?.milliseconds
        (isOnChannel, quarantine) = (token.isOnChannel, token.fault?.name ?? "")
        isSimulated = settings.apps[Int(token.destination.app)].environment == .simulator
    }
}

extension StartReport {
    init(_ start: ActivityStart) {
        self.init()
        (holder, instance) = (RecipientReport(start.name), Int64(clamping: start.instance))
        (state, since, reason) = (start.state.name, start.sinceMilliseconds.milliseconds, start.reason)
    }
}

extension CardReport {
    init(_ card: PhoneRow.Card) {
        self.init()
        holder = RecipientReport(card.device)
        (reason, generation) = (card.explanation.reason.rawValue, Int64(clamping: card.explanation.generation))
        (isOnChannel, isMuted) = (card.explanation.isOnChannel, card.explanation.isMuted)
        frozenBy = card.explanation.frozenBy?.rawValue
        startedAt = card.explanation.startedAt?.milliseconds
        (nextAt, reportedAt) = (card.explanation.nextAt?.milliseconds, card.explanation.reportedAt?.milliseconds)
        (staleAt, cancelledAt) = (card.staleAt?.milliseconds, card.cancelledAt?.milliseconds)
        typeMismatch = card.typeMismatch.map { TypeMismatchReport($0) }
        guard let topic = card.endedTopic else { return }
        (endedTopic, topicEndedAt) = (String(decoding: topic.name, as: UTF8.self), topic.atMilliseconds.milliseconds)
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
        (app, name) = (settings.apps[Int(topic.app)].name, String(decoding: topic.name, as: UTF8.self))
        (followerCount, activity) = (Int64(topic.followerCount), topic.activity)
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
