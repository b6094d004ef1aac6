package import CarillonActivityTypes
import CarillonCoreTypes
package import CarillonDelivery
import CarillonDevices
import CarillonEvents
package import CarillonKeys
import CarillonPrimitives
import CarillonRows

/// Which run has started a device's card, so that its update token joins no run that is meant for others.
extension CardLayer {
    /// What the newest instance has started on a device.
    package enum StartedCard {
        case nothing
        /// A card of the latest run.
        case current
        /// A card that has been taken away, or whose run another has followed in the same instance.
        case outdated
    }

    /// How many records of a former instance are read when the next begins, and how many in each later turn.
    private static let formerRecordsAtOnce: Int = 256
    private static let formerRecordsPerTurn: Int = 2_000

    // MARK: Queries

    /// The starts of earlier instances that a registration may be of, oldest first.
    package func formerStarts(meantBy input: RegisterInput, in keyState: KeyState) -> [FormerStart] {
        let name: DeviceName = input.deviceName
        // The device's record is read ahead of its turn.
        for backlog in records.formerStarts.backlogs where backlog.keyState == keyState {
            for ordinal in [name, name.asGuest].compactMap(backlog.ledger.ordinal) { keepStart(ordinal, of: backlog) }
        }
        return records.formerStarts.starts(on: name, in: keyState, mayLackUser: !input.isOutsideClaim)
    }

    /// The devices of all former starts; nil if there may be more than `most`.
    package func formerlyStartedDevices(in keyState: KeyState, atMost most: Int) -> [DeviceName]? {
        let table: FormerStarts.Table? = records.formerStarts.tables[keyState]
        let unread: [StartLedger] = records.formerStarts.backlogs.filter { $0.keyState == keyState }.map(\.ledger)
        guard unread.reduce(table?.starts.count ?? 0, { $0 + $1.count }) <= most else { return nil }
        let stored: [FormerStart] = table?.starts.all.map(\.value).filter { !$0.isOutdated(now: context.now) } ?? []
        return stored.map(\.name) + unread.flatMap { $0.indices.map($0.device) }.filter(\.isNamed)
    }

    /// Whether the ledger of an earlier instance is still being read. Its rows must stay until then.
    package func isReadingFormerStarts(ofRowKey rowKey: [UInt8]) -> Bool {
        records.formerStarts.backlogs.contains { $0.keyState.rowKey == rowKey }
    }

    /// Whether the newest instance has an audience, and that lacks the start's phone, which now calls itself `name`.
    package func isOutsideAudience(_ start: FormerStart, name: DeviceName, in keyState: KeyState) -> Bool {
        guard let plan = records.current(of: keyState), plan.anchor != nil else { return false }
        let device: DeviceName = name.isNamed && !name.user.isEmpty ? name : start.name
        guard startedCard(on: device, in: keyState) == .nothing,
            audiences.request(including: device, card: nil, in: plan) == nil
        else { return false }
        // No index has a start that is closed or creates no cards.
        return !plan.someRequests().contains { request in
            guard !request.isCancelled else { return false }
            return registry.table.follows(device, anyOf: request.targets.topics)
                || request.targets.recipients.contains {
                    $0.user == device.user && ($0.device.isEmpty || $0.device == device.device)
                }
        }
    }

    package func startedCard(on name: DeviceName, in keyState: KeyState) -> StartedCard {
        guard let plan = records.current(of: keyState) else { return .nothing }
        let ordinal: Int
        switch plan.holders.holder(ofCardOn: name) {
        case .own(let found), .guest(let found): ordinal = found
        // A guest's JWT does not show that it is the user who has the card.
        case .namesake, .heir, .withdrawnGuest, .nobody: return .nothing
        }
        let record: CardRecord = plan.ledger.record(at: ordinal)
        let mayShow: Bool = record.phase == .sending || record.phase.mayHaveCard
        guard mayShow || record.marks.contains(.sent) else { return .nothing }
        // An app can mistake a running card for a closed one.
        guard mayShow || record.phase.isClosed else { return .outdated }
        guard plan.anchor?.storedEvent.isOfFormerRun == true else { return .current }
        let request: StartRequest? = audiences.request(including: name, card: record.card, in: plan)
        return request?.storedEvent.isOfFormerRun == false ? .current : .outdated
    }

    // MARK: Changes

    /// Records that a former start's token has come, so that the device's later tokens count as other cards'.
    package func noteToken(_ token: Destination, of start: FormerStart, in keyState: KeyState) {
        var answered: FormerStart = start
        answered.tokenMark = TokenRow.mark(of: token)
        records.formerStarts.update(answered, of: keyState)
    }

    /// Marks the newest instance's starts as those of a former run, when the next run takes over its cards.
    package func noteNextRunInPlace(of keyState: KeyState) {
        guard context.featureLevel.supports(.formerStarts), let plan = records.current(of: keyState) else { return }
        for (_, request) in plan.requests.all {
            guard !request.storedEvent.isOfFormerRun || request === plan.anchor else { continue }
            request.storedEvent.markAsOfFormerRun()
            records.store(request)
        }
    }

    /// Keeps the starts that lack their token. Call it when the plan's instance is over, before the key's runs change.
    func keepFormerStarts(of plan: StartPlan) {
        let hasOneRun: Bool = plan.anchor?.storedEvent.isOfFormerRun != true
        let run: UInt64? = hasOneRun ? plan.keyState.knownRuns(now: context.now).latest.run : nil
        var backlog = FormerStarts.Backlog(keyState: plan.keyState, ledger: plan.ledger, planID: plan.id, run: run)
        if !read(&backlog, atMost: Self.formerRecordsAtOnce) { records.formerStarts.backlogs.append(backlog) }
    }

    /// Runs `forget`, which erases an activity. The former starts of users who are not erased pass to an activity of
    /// the same name that has had no event, which is returned.
    package func keepOthersFormerStarts(of keyState: KeyState, during forget: () -> Void) -> KeyState? {
        let rowKey: [UInt8] = keyState.rowKey
        let shard: UInt16 = keyState.shard
        let kept: [FormerStart] = records.formerStarts.detach(from: keyState) {
            !erasure.covers($0) && !$0.isOutdated(now: context.now)
        }
        forget()
        guard !kept.isEmpty, let heir = events.keys.keyState(for: rowKey, in: shard) else { return nil }
        records.formerStarts.hand(kept, to: heir)
        return heir
    }

    /// Does one turn's share of writing the rows that waited, and of reading large ledgers whose instances are over.
    func continueFormerStarts() {
        records.formerStarts.writeUnwritten(atMost: Self.formerRecordsPerTurn)
        guard var backlog = records.formerStarts.backlogs.popLast() else { return }
        if !read(&backlog, atMost: Self.formerRecordsPerTurn) { records.formerStarts.backlogs.append(backlog) }
    }

    /// Restores the former starts, and returns the rows that a forgotten activity has left.
    func loadFormerStarts(_ rows: StagedCards) -> [CardDeletion] {
        var orphans = LargeMap<[UInt8], CardDeletion>()
        for (shard, key, stored) in rows.formerStarts {
            guard let keyState = activity(of: stored, rowKey: key.activity, in: shard) else {
                let empty = CardDeletion(rowKey: key.activity, shard: shard)
                orphans.change(key.activity, from: empty) { $0.startRows.append(key) }
                continue
            }
            var start: FormerStart = stored
            start.name.app = keyState.account.app
            records.formerStarts.load(start, of: keyState)
        }
        return orphans.all.map(\.value)
    }

    /// Nil if the start's activity was forgotten.
    private func activity(of start: FormerStart, rowKey: [UInt8], in shard: UInt16) -> KeyState? {
        guard start.hasKnownInstance else {
            // After an erasure, such starts may be the activity's only rows.
            let keyState: KeyState? = events.keys.keyState(for: rowKey, in: shard)
            keyState?.noteUse(stored: start.since)
            return keyState
        }
        guard let keyState = events.keys.keyState(stored: rowKey, in: shard), keyState.newest != nil else { return nil }
        return start.instance < keyState.instance ? keyState : nil
    }

    /// Returns whether the whole ledger has been read.
    private func read(_ backlog: inout FormerStarts.Backlog, atMost count: Int) -> Bool {
        let end: Int = min(backlog.ledger.count, backlog.position + count)
        for ordinal in backlog.position..<end { keepStart(ordinal, of: backlog) }
        backlog.position = end
        return end == backlog.ledger.count
    }

    private func keepStart(_ ordinal: Int, of backlog: FormerStarts.Backlog) {
        let record: CardRecord = backlog.ledger.record(at: ordinal)
        guard record.lacksToken else { return }
        let start = FormerStart(
            id: FormerStart.ID(plan: backlog.planID, number: backlog.firstNumber + UInt64(ordinal)),
            name: backlog.ledger.device(at: ordinal),
            instance: backlog.ledger.instance, run: backlog.run, isLabeled: record.generation > 0,
            since: max(record.since, record.card?.sentAt ?? .zero))
        // The scan for an erased user may have passed the former starts before it has reached this ledger.
        guard start.name.isNamed, !start.isOutdated(now: context.now), !erasure.covers(start) else { return }
        records.formerStarts.add(start, to: backlog.keyState)
    }
}
