import CarillonActivityTypes
import CarillonCoreTypes
import CarillonDelivery
import CarillonDevices
import CarillonKeys
import CarillonPrimitives
import CarillonRows
import Codes
import Wire

/// Rebuilds each activity's `StartPlan` from a shard's rows. A start that was being sent to a device becomes `unknown`
/// and is not repeated, unless its lane had parked it. Every published start then goes through its audience again, and
/// finds the devices that have had none.
struct StartLoader {
    private struct Rows {
        let shard: UInt16
        var starts: [DeviceStart] = []
        var parts: [(key: StartRowKey, row: RowContent)] = []
    }

    let context: OwnerContext
    let registry: DeviceRegistry
    let keys: KeyStore
    let records: StartRecords
    let editor: CardEditor
    let reconciler: StartReconciler
    let repeater: BroadcastRepeater
    let subscriptions: StartSubscriptions

    /// Loads the activities' starts and start records, and returns the rows that a former owner had not finished
    /// deleting.
    func load(_ staged: StagedCards, _ summary: inout RecoverySummary) -> [CardDeletion] {
        var activities = LargeMap<[UInt8], Rows>()
        for row in staged.starts {
            activities.change(row.activity, from: Rows(shard: row.shard)) { $0.starts.append(row.start) }
        }
        for row in staged.startPlans {
            activities.change(row.key.activity, from: Rows(shard: row.shard)) { $0.parts.append((row.key, row.row)) }
        }
        return activities.all.compactMap { activity, rows in
            let keyState = keys.keyState(stored: activity, in: rows.shard)
            let id = keyState?.newest == nil ? nil : rows.parts.first { $0.key.part == .anchor }?.key.plan
            var rest = CardDeletion(rowKey: activity, shard: rows.shard)
            rest.starts = rows.starts.filter { $0.instance != keyState?.instance }
            rest.startRows = rows.parts.map(\.key).filter { $0.plan != id }
            if let keyState {
                load(rows, into: records.plan(of: keyState, id: id), &summary)
                resumeFormerLedgers(in: rows, of: keyState, currentPlan: id)
            }
            return rest.starts.isEmpty && rest.startRows.isEmpty ? nil : rest
        }
    }

    /// Loads a start that has no row of its own, such as an imported one whose `audience` line has yet to come.
    func loadFromRecords(of keyState: KeyState) {
        moveProtectedStart(of: keyState)
        if let newest = keyState.newest, newest.isPushToStart { _ = openWithoutRow(newest, of: keyState) }
    }

    /// Opens a start as the first of the key's newest instance; nil if it is of another, or that has one already.
    func openWithoutRow(_ event: StoredEvent, of keyState: KeyState) -> StartRequest? {
        guard event.record.instance == keyState.instance, records[keyState]?.anchor == nil else { return nil }
        let outcome: EventOutcome = keyState.recent.outcome(ofSequence: event.sequence) ?? .accepted
        return open(event, nil, outcome, in: records.plan(of: keyState), isAnchor: true)
    }

    /// After data loss, permanently closes the published starts that were already due. Some devices' records may be
    /// missing, so going through their audience again could start a device twice.
    func recover(_ plan: StartPlan, from loss: DataLoss) {
        for (_, request) in plan.requests.all
        where request.state.isOpen && loss.affects(request.state, dueAt: request.dueAt) {
            close(request, by: .recovered)
        }
    }

    func close(_ request: StartRequest, by cause: FutureState.Event) {
        let event = request.storedEvent
        let keyState = request.keyState
        event.apply(cause, isSettled: request.outcome.isFinal)
        request.plan.lostStarts.add(request)
        reconciler.stop(request, as: .expired)
        if !request.outcome.isFinal {
            request.outcome = .unknown
            keyState.settle(event, .unknown)
            keys.writer.touchSettlement(keyState)
        }
        if event.isLost, keyState.newest === event { keys.writer.touchRecord(keyState) }
        records.store(request)
    }

    private func load(_ rows: Rows, into plan: StartPlan, _ summary: inout RecoverySummary) {
        for start in rows.starts.filter({ $0.instance == plan.instance }).sorted(by: Self.isEarlier) {
            var status: StoredStatus = Self.status(of: start)
            if registry.table.provider(of: start.name).subscribesAtStart, status.marks.contains(.accepted) {
                status.marks = status.marks.subtracting(.tokenReported).union(.subscribedByStart)
            }
            start.name.withParts { plan.ledger.append(user: $0, device: $1, status) }
            plan.ledger.setCard(start.card, at: plan.ledger.count - 1)
        }
        let parts = rows.parts.filter { $0.key.plan == plan.id }.sorted { $0.key.number < $1.key.number }
        let names = parts.filter { $0.key.part == .names }
        let states = parts.filter { $0.key.part == .states }
        var isWhole = names.count == states.count
        for (number, (names, states)) in zip(UInt64(0)..., zip(names, states)) where isWhole {
            isWhole = names.key.number == number && states.key.number == number
            isWhole =
                isWhole && loadPage(number, names: names.row.value ?? [], states: states.row.value ?? [], into: plan)
        }
        records.count(plan, 1)
        summary.starts += plan.ledger.count
        var lastSent: WallTime = .zero
        for ordinal in plan.ledger.indices {
            if plan.ledger.status(at: ordinal).phase == .sending {
                if !plan.ledger.status(at: ordinal).isParked { summary.startsUnknown += 1 }
                editor.apply(.answerLost, at: ordinal, in: plan)
            }
            records.awaitToken(at: ordinal, in: plan)
            let status = plan.ledger.status(at: ordinal)
            if status.marks.contains(.sent) {
                lastSent = max(lastSent, status.since)
            } else if plan.ledger.card(at: ordinal) != nil, let guest = plan.holders.guest(inheritedBy: ordinal) {
                plan.moves.updateValue(CardHolders.Move(heir: ordinal), forKey: guest)
            }
            lastSent = max(lastSent, plan.ledger.card(at: ordinal)?.sentAt ?? .zero)
        }
        subscriptions.correctLoaded(in: plan)
        plan.keyState.resumeStarts(sentUpTo: lastSent)
        for (key, row) in parts where key.part == .anchor || key.part == .request {
            isWhole = loadRequest(row, into: plan, isAnchor: key.part == .anchor) && isWhole
        }
        repeater.resume(plan)
        records.schedule.checkAll(
            of: plan, at: context.now.wall, hasEndedTopics: registry.table.hasEndedTopics)
        guard !isWhole else { return }
        summary.rowsUnreadable += 1
        context.outbox.emit(.notice(.rowLeftOut(shard: rows.shard, Fault.unreadable(.startPlan, []))))
        recover(plan, from: DataLoss(before: .distantFuture, now: .distantFuture))
    }

    private func loadPage(_ number: UInt64, names: [UInt8], states: [UInt8], into plan: StartPlan) -> Bool {
        let first: Int = plan.ledger.count
        guard Self.appendPage(names: names, states: states, to: &plan.ledger) else { return false }
        plan.pages.load(number: number, ordinals: first..<plan.ledger.count)
        return true
    }

    /// Reads the pages of earlier instances again, because the former owner may not have kept all their former starts.
    private func resumeFormerLedgers(in rows: Rows, of keyState: KeyState, currentPlan: UInt64?) {
        guard keyState.newest != nil, keyState.instance > 1 else { return }
        let parts = rows.parts.filter { $0.key.plan != currentPlan }.sorted { $0.key.number < $1.key.number }
        for planID in Set(parts.map(\.key.plan)).sorted() {
            let names = parts.filter { $0.key.plan == planID && $0.key.part == .names }
            let states = parts.filter { $0.key.plan == planID && $0.key.part == .states }
            var ledger = StartLedger(app: keyState.account.app, instance: FormerStart.unknownInstance)
            for (names, states) in zip(names, states) where names.key.number == states.key.number {
                _ = Self.appendPage(names: names.row.value ?? [], states: states.row.value ?? [], to: &ledger)
            }
            guard !ledger.isEmpty else { continue }
            // The ordinals differ from the former owner's, so they get numbers of their own.
            records.formerStarts.backlogs.append(
                FormerStarts.Backlog(keyState: keyState, ledger: ledger, planID: planID, run: nil, firstNumber: 1 << 32)
            )
        }
    }

    /// Returns false if the page is corrupt.
    private static func appendPage(names: [UInt8], states: [UInt8], to ledger: inout StartLedger) -> Bool {
        guard let ranges = StartPageRows.decodeNames(names), let (states, cards) = StartPageRows.decodeStates(states),
            ranges.count == states.count
        else { return false }
        let first: Int = ledger.count
        names.withUnsafeBytes { bytes in
            for (name, status) in zip(ranges, states) {
                ledger.append(
                    user: UnsafeRawBufferPointer(rebasing: bytes[name.user]),
                    device: UnsafeRawBufferPointer(rebasing: bytes[name.device]), status)
            }
        }
        for (ordinal, card) in zip(first..., cards) { ledger.setCard(card, at: ordinal) }
        return true
    }

    private func loadRequest(_ stored: RowContent, into plan: StartPlan, isAnchor: Bool) -> Bool {
        guard let row = StartRequestRow(stored.value ?? []), let record = row.record, record.instance == plan.instance
        else {
            return false
        }
        let event =
            plan.keyState.storedEvent(originalSequence: record.originalSequence)
            ?? StoredEvent(loaded: record, keyHandle: plan.keyState.keyHandles.current)
        if record.expiresAtMilliseconds != event.record.expiresAtMilliseconds { event.apply(.closed) }
        guard let request = open(event, row.targets, row.outcome, in: plan, isAnchor: isAnchor) else { return false }
        request.channelsMax = row.channelsMax
        request.row = stored
        return true
    }

    /// An intent shows that the update before the start may have left. The first card on the channel was started only
    /// after APNs had responded to the first such update.
    private func mayCrossBroadcast(_ request: StartRequest) -> Bool {
        guard request.options.isLasting, request.wantsChannel, !request.outcome.isFinal,
            request.keyState.intended + 1 >= request.storedEvent.originalSequence
        else { return false }
        return request !== request.plan.anchor
            || !request.plan.ledger.totals.contains { $0.status.marks.contains(.onChannel) }
    }

    private func open(
        _ event: StoredEvent, _ targets: StartTargets?, _ outcome: EventOutcome, in plan: StartPlan, isAnchor: Bool
    ) -> StartRequest? {
        guard let options = StartAudience(packed: event.record.audience) else { return nil }
        let keyState = plan.keyState
        let request = StartRequest(event, options: options, targets: targets, in: plan)
        if isAnchor { plan.anchor = request }
        request.loadedAt = context.now.wall
        request.outcome = outcome
        request.mayCrossBroadcast = mayCrossBroadcast(request)
        let wasSent: Bool = plan.ledger.totals.contains { $0.status.marks.contains(.sent) }
        keyState.restore(start: event, outcome: outcome, mayHaveArrived: wasSent)
        keyState.noteUse(stored: request.dueAt)
        reconciler.open(request)
        return request
    }

    /// The status of a record that was loaded from a `start` row. Marks that it lacks are inferred from its state.
    private static func status(of start: DeviceStart) -> StoredStatus {
        var marks = CardMarks(rawValue: start.state.impliedMarks)
        // Assume that a retired card had an update token, as most did. Otherwise the next start on a full phone would
        // wait for the app to remove the card.
        if let card = start.card?.card, card.isRetired, card.generation > 0, !card.isOnChannel {
            if start.state == .pending || start.state == .ended { marks.insert(.tokenReported) }
        }
        return StoredStatus(
            state: start.state, marks: start.marks ?? marks, reason: start.reason, since: start.sinceMilliseconds)
    }

    private static func isEarlier(_ left: DeviceStart, _ right: DeviceStart) -> Bool {
        guard left.sinceMilliseconds == right.sinceMilliseconds else {
            return left.sinceMilliseconds < right.sinceMilliseconds
        }
        return (left.name.user + [0] + left.name.device).lexicographicallyPrecedes(
            right.name.user + [0] + right.name.device)
    }
}
