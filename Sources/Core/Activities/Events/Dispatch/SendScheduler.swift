package import CarillonActivityTypes
package import CarillonDelivery
package import CarillonKeys
package import CarillonPrimitives
import CarillonRows
import LiveActivity

/// Decides when each key may send, within the budgets.
package final class SendScheduler {
    /// The pause between checks of an event that is withheld because its producer has lost the right to publish it.
    private static let withheldPauseMilliseconds: Int64 = 10_000

    package let holds = KeyHolds()
    package let paused: PausedKeys
    package private(set) var admission: Admission
    package private(set) var priorities: PriorityAllowance
    /// The apps whose `SendBudget` is used up, so that their requests wait in the lanes.
    package var exhaustedApps: Set<UInt16> = []

    /// Whether large audiences come faster than the lanes take them in. Their plain updates conflate meanwhile.
    package var lanesAreBehind: Bool = false {
        didSet { if lanesAreBehind != oldValue { for keyState in plainBulk.keyStates { requestTurn(keyState) } } }
    }

    /// The keys that last asked to release a plain update to a large audience.
    private var plainBulk = KeySet()

    private var resends: ResendQueue

    private let context: OwnerContext

    init(context: OwnerContext, admission: AdmissionSettings) {
        self.context = context
        paused = PausedKeys(context: context)
        resends = ResendQueue(sendingMax: context.settings.resendingKeysMax)
        var admission = admission
        // Leave room for every key, even loaded ones beyond `keysMax`, so that a release request never fails.
        admission.keyHandlesMax = Int(Int32.max)
        self.admission = Admission(settings: admission)
        priorities = PriorityAllowance(perHour: admission.priority10PerHour)
    }

    private var now: Moment { context.now }

    /// How many keys wait for `Admission` to let them send.
    package var waitingCount: Int { admission.waitingCount }

    package var admissionCounters: AdmissionCounters { admission.counters }

    /// Asks `Admission` for the turn that the key needs, or withdraws the request if it has nothing to send.
    func requestTurn(_ keyState: KeyState) {
        var next: KeyState.Turn? = keyState.nextTurn(now: now)
        if next != nil, context.holdsEvents(of: keyState) {
            paused.add(keyState)
            next = nil
        }
        if next.map({ isPlainBulk($0, of: keyState) }) == true {
            plainBulk.insert(keyState)
        } else {
            plainBulk.remove(keyState)
        }
        guard var turn = next, !waitsForLanes(keyState), !resends.holdsBack(keyState) else {
            if keyState.takeAskedTurn() != nil { admission.withdraw(keyHandle: keyState.keyHandles.first) }
            return
        }
        if holds.hasHold(on: keyState) {
            turn.notBefore = now.wall + Self.withheldPauseMilliseconds
        }
        if !keyState.isChannel, !keyState.subscribers.channels.isEmpty {
            turn.charge = keyState.channelCharge(of: turn)
        }
        guard keyState.ask(for: turn) else { return }
        admission.request(
            keyHandle: keyState.keyHandles.first, account: keyState.budgetAccount, payer: keyState.payer,
            cost: Int(turn.cost),
            urgent: turn.isUrgent, notBeforeMilliseconds: turn.notBefore, charge: turn.charge, now: now)
    }

    /// Lets an update that waits for `min_interval_s` leave now, because an alert is to ring with it.
    package func liftPace(of keyState: KeyState) {
        guard keyState.newest?.isPaced == true else { return }
        keyState.liftPace()
        requestTurn(keyState)
    }

    /// When `takeDue` next has work; `.distantFuture` if it has none.
    package var deadline: BootTime { min(admission.nextDeadline ?? .distantFuture, resends.deadline) }

    /// Makes a loaded key yield to other keys, because its former owner has probably sent `event`.
    func queueResend(of event: StoredEvent, _ keyState: KeyState) {
        guard !context.isAppPaused(keyState) else { return }
        resends.add(keyState, acceptedAt: event.record.acceptedAtMilliseconds, now: now.boot)
    }

    /// Whether the key's update stays unreleased because `lanesAreBehind`. It uses no budget meanwhile. A key that
    /// already waits for its app's budget keeps its place, or repeated holds could starve it.
    package func waitsForLanes(_ keyState: KeyState) -> Bool {
        lanesAreBehind && plainBulk.contains(keyState) && !admission.isQueued(keyState.keyHandles.first)
    }

    /// Whether the turn would only release an update without an alert to a large audience.
    private func isPlainBulk(_ turn: KeyState.Turn, of keyState: KeyState) -> Bool {
        guard turn.releases, turn.cost > context.settings.subscribersPerTurn, let newest = keyState.newest,
            keyState.pendingBeforeHandoff == nil, !holds.hasHold(on: keyState)
        else { return false }
        return keyState.waiting === newest && !turn.isUrgent && !newest.isStart && !newest.record.layout.hasAlert
    }

    /// Appends the handles of the keys whose turn has come, and charges their budgets.
    package func takeDue(into due: inout [UInt64]) {
        for keyState in resends.takeDue(now: now.boot) { requestTurn(keyState) }
        admission.release(
            now: now, atMost: context.settings.releasesPerTurn, destinations: context.settings.subscribersPerTurn,
            into: &due)
    }

    /// Asks `Admission` for the budget to send a chunk of starts. `takeDue` yields `keyHandle` when it is granted.
    package func request(keyHandle: UInt64, for keyState: KeyState, cost: Int, isUrgent: Bool) {
        admission.request(
            keyHandle: keyHandle, account: keyState.account, payer: keyState.payer, cost: cost, urgent: isUrgent,
            now: now)
    }

    package func withdraw(keyHandle: UInt64) { admission.withdraw(keyHandle: keyHandle) }

    /// Counts an event that is being released against its key's hourly allowance of priority 10, which may demote it.
    func chargePriority(_ event: StoredEvent, of keyState: KeyState) {
        priorities.charge(event, of: keyState, now: now.boot)
    }

    /// Counts a repeat at priority 10, and asks `Admission` to let the key send it.
    func requestRepeat(_ keyState: KeyState, isCharged: Bool) {
        priorities.countRepeat(of: keyState, isCharged: isCharged, now: now.boot)
        requestTurn(keyState)
    }

    /// Records that this many devices get an update at priority 5, because their own allowance is used up.
    func countLowered(_ devices: Int, of keyState: KeyState) {
        priorities.countLowered(devices, of: keyState, now: now.boot)
    }

    /// Counts a state that is sent to its subscribers once more, if that is at priority 10. No event is demoted for it.
    package func countResend(of state: EventRecord, _ keyState: KeyState) {
        guard state.priority == 10, keyState.subscribers.count(of: state.instance, at: .apns) > 0 else { return }
        priorities.countResend(of: keyState, now: now.boot)
    }

    func remove(_ keyState: KeyState) {
        withdraw(keyHandle: keyState.keyHandles.first)
        priorities.remove(keyState)
        paused.remove(keyState)
        plainBulk.remove(keyState)
        holds.endHold(of: keyState)
    }

    /// Lets all keys with a withheld event try again at once. Call it when the producers' rights have changed.
    package func retryWithheld() {
        for keyState in holds.endAll() { requestTurn(keyState) }
    }
}
