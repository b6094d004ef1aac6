import CarillonActivityTypes
import CarillonDevices
import CarillonEvents
package import CarillonKeys
import CarillonPrimitives
import CarillonRows

/// Finds and removes erased users in the tables of cards, an entry at a time.
package struct CardErasure {
    /// One of the card layer's collections that contain user IDs. Scan it with `count(of:)` and `visit`.
    package struct Table {
        fileprivate let kind: Kind
    }

    package enum Finding {
        /// Further tables to scan, the last one first.
        case tables([Table])
        /// An entry of an erased user. The caller runs `removal`, or forgets the whole activity.
        case erased(in: KeyState, removal: () -> Void)
        /// An entry to visit again. A failover may take its erasure back, and the device would then be started twice.
        case uncommitted
    }

    fileprivate enum Kind {
        case activities, plans, formerStartTables, startTimes
        case formerStarts(FormerStarts.Table)
        case requests(StartPlan)
        case ledger(StartPlan)
    }

    let registry: DeviceRegistry
    let events: EventLayer
    let records: StartRecords
    let editor: CardEditor
    let limits: StartLimits
    let reconciler: StartReconciler

    /// The table that leads to those of each activity: its published starts, its devices and its former starts.
    package var activities: Table { Table(kind: .activities) }
    package var startTimes: Table { Table(kind: .startTimes) }

    package func count(of table: Table) -> Int {
        switch table.kind {
        case .activities: 1
        case .formerStartTables: records.formerStarts.tables.count
        case .formerStarts(let table): table.starts.count
        case .plans: records.plans.count
        case .requests(let plan): plan.requests.count
        case .ledger(let plan): plan.ledger.count
        case .startTimes: limits.history.times.count
        }
    }

    /// Checks one entry of a table for erased users; nil if the caller has nothing to do. An erased device's start
    /// times are removed right here, in the shards for which `mayChange` is true.
    package func visit(_ table: Table, at position: Int, mayChange: (UInt16) -> Bool) -> Finding? {
        switch table.kind {
        case .activities: return .tables([Table(kind: .formerStartTables), Table(kind: .plans)])
        case .formerStartTables:
            return .tables([Table(kind: .formerStarts(records.formerStarts.tables.entry(at: position).value))])
        case .formerStarts(let table):
            // The activity stays, because its present run may be for others.
            let start: FormerStart = table.starts.entry(at: position).value
            if covers(start), mayChange(table.keyState.shard) { records.formerStarts.remove(start, from: table) }
            return nil
        case .plans:
            let plan: StartPlan = records.plans.entry(at: position).value
            return .tables([Table(kind: .ledger(plan)), Table(kind: .requests(plan))])
        case .requests(let plan):
            let request: StartRequest = plan.requests.entry(at: position).value
            let kept: [StartTargets.Recipient] = request.targets.recipients.filter { !covers($0, of: request) }
            guard kept.count < request.targets.recipients.count else { return nil }
            return .erased(in: plan.keyState) { self.narrow(request, to: kept) }
        case .ledger(let plan):
            guard covers(plan.ledger[position]) else { return nil }
            let device: DeviceName = plan.ledger.device(at: position)
            var isShared: Bool { plan.keyState.share != nil || !coversAllStarts(of: plan.keyState) }
            if !registry.isErasureCommitted(of: device), isShared { return .uncommitted }
            // Also erase the record that the device ID had without a user, unless the phone is registered that way now.
            // After a sign-out, nothing else links the two.
            let guest: DeviceName = device.asGuest
            let former: Int? = registry.table.slot(of: guest) == nil ? plan.ledger.ordinal(of: guest) : nil
            return .erased(in: plan.keyState) {
                for ordinal in Set([position, former ?? position]).sorted() {
                    records.eraseName(at: ordinal, in: plan)
                    editor.apply(.erased, at: ordinal, in: plan)
                }
                // The record may have held back the start of a user who has returned already.
                if registry.table.slot(of: device) != nil { reconciler.reconsider(device) }
            }
        case .startTimes:
            let device: DeviceName = limits.history.times.entry(at: position).key
            guard let time = registry.erasureTime(of: device) else { return nil }
            limits.erase(device) { $0.milliseconds <= time && mayChange($0.shard) }
            return nil
        }
    }

    /// Whether the activity's starts involve nobody but erased users. Cancelled ones count until the instance begins.
    /// `hadTokens` says that it has begun, although its tokens are gone.
    package func coversAllStarts(of keyState: KeyState, hadTokens: Bool = false) -> Bool {
        guard let plan = records[keyState] else { return true }
        let hasBegun: Bool =
            hadTokens || keyState.subscribers.tokenCount(of: plan.instance) > 0
            || plan.requests.all.contains { !$0.value.isCancelled }
        return plan.requests.all.lazy.filter { !hasBegun || !$0.value.isCancelled }.allSatisfy { _, request in
            !request.hasTopics && request.targets.recipients.allSatisfy { covers($0, of: request) }
        } && plan.ledger.allSatisfy { !$0.name.isNamed || covers($0) }
    }

    private func covers(_ recipient: StartTargets.Recipient, of request: StartRequest) -> Bool {
        let user = DeviceName(app: request.plan.ledger.app, user: recipient.user, device: recipient.device)
        return registry.wasErased(user, since: request.storedEvent.record.acceptedAtMilliseconds)
    }

    /// Whether a device's start record is to be erased. One dated after the erasure is erased too, unless the device is
    /// registered, because a failover or timeout can advance that date. A producer's end of a later card stays.
    private func covers(_ start: DeviceStart) -> Bool {
        guard let time = registry.erasureTime(of: start.name) else { return false }
        let revoked: Card? = start.card?.revocation == nil ? nil : start.card?.card
        let isLaterEnd: Bool = revoked?.sentAt ?? .distantPast > time + DeviceRegistry.skewMilliseconds
        return start.sinceMilliseconds <= time || registry.table.slot(of: start.name) == nil && !isLaterEnd
    }

    /// Whether a former start is to be erased. As for a start record, its date may have advanced.
    func covers(_ start: FormerStart) -> Bool {
        guard let time = registry.erasureTime(of: start.name) else { return false }
        return start.since <= time || registry.table.slot(of: start.name) == nil
    }

    /// Removes all but `recipients` from a published start's audience, and rewrites the rows that hold the start.
    private func narrow(_ request: StartRequest, to recipients: [StartTargets.Recipient]) {
        reconciler.narrow(request, to: recipients) { records.store(request) }
        if request.keyState.newest === request.storedEvent { events.writer.touchRecord(request.keyState) }
        if request.keyState.protected === request.storedEvent { events.writer.writeProtected(request.keyState) }
        // If the start was scheduled, it may have held back an automatic end.
        events.timers.watch(request.keyState)
    }
}
