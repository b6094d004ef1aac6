import CarillonActivityTypes
import CarillonCards
import CarillonCoreTypes
import CarillonKeys
import CarillonPrimitives
import CarillonRows
import Codes
import LiveActivity
import Wire

/// Records whether one call was carried out as stated, and tells its caller the repair (Docs/Decisions/0029).
struct Disputes {
    /// How many of an activity's tokens are checked for a missing device when its audience grows.
    private static let checkedTokensMax: Int = 16

    let context: OwnerContext
    let cards: CardLayer
    let lockouts: Lockouts
    let input: PutInput
    let keyState: KeyState
    /// The name as the call has found it.
    let rules: PutRules

    private var call: PutDigest { input.call.digest }
    private var isEnd: Bool { input.event.event == .end }
    private var now: WallTime { context.now.wall }

    /// Returns the refusal's fault, with the repair.
    func record(_ refusal: PutRefusal) -> Fault {
        guard var cause = refusal.cause else { return refusal.fault }
        if cause == .runEnded, namesReplacedRun { cause = .runReplaced }
        let dispute = Dispute(cause, repair(of: cause), isLate: isLate(cause))
        store(dispute, isOvertaken: cause == .revision && !isEnd && !rules.phase.isOver)
        guard cause != .paused else { return refusal.fault }
        let fault: Fault = refusal.fault
        var detail: String = fault.detail.isEmpty ? fault.code.meaning : fault.detail + "."
        if cause == .runReplaced { detail = "this run has ended, because another `run` has replaced it." }
        let isEndedByAdmin: Bool = keyState.newest?.isAdminEnd == true && !rules.memory.pastRuns.contains(call.run)
        if fault.code == .ended, isEndedByAdmin { detail = "an admin has ended the activity." }
        let isUsual: Bool = cause == .revision && keyState.dispute?.mayBeSlowerReplica == true
        return Fault(
            fault.code, "\(detail) \(isUsual ? "That is usual for a late call." : advice(dispute))", at: fault.place)
    }

    /// Records a call that its `id` has made a retry. Returns the ack's warnings.
    func recordRetry(isShown: Bool) -> [Fault] {
        // A restored state is not sent, so later cards lack it.
        guard !isShown || rules.phase == .open(isShown: false) else { return accept(differenceDispute(rules.memory)) }
        let insists: Bool = keyState.changeCalls { $0.insists(onID: EventID.mark(of: input.event.eventID), now: now) }
        let isOvertaken: Bool = isEnd || isNewestOwn && !insists
        let isStraggler: Bool = isLate(.retry) && !(insists && rules.phase.isOpen)
        return accept(Dispute(.retry, repair(of: .retry), isLate: isStraggler || isOvertaken))
    }

    /// Records a call whose plan has been carried out. Returns the ack's warnings.
    func record(_ plan: PutPlan) -> [Fault] {
        if isEnd, plan.result == .unchanged, rules.phase.isOpen {
            // The end of an earlier run is usual, unless its calls were just being refused or ignored.
            let earlier: Dispute? = keyState.dispute
            let isOfDisputedRun: Bool = namesReplacedRun || call.run == keyState.calls?.disputedRun
            let wasRefused: Bool = isOfDisputedRun && earlier?.isRoutine == false
            guard wasRefused || earlier?.isRoutine != false else { return [] }
            return accept(Dispute(.otherRun, .end, isLate: !wasRefused))
        }
        var others: [Fault] = []
        if call.ignoresNestedKey { others.append(Fault(.ignoredKeyNested, at: "ignore_changes")) }
        if plan.start != nil, hasTokenWithoutDevice { others.append(Fault(.tokenWithoutDevice, at: "device")) }
        let isHeld: Bool = plan.memory.holdsAudience(of: call, now: now)
        let dispute: Dispute? =
            isHeld ? Dispute(.heldAudience, .remove, isLate: true) : differenceDispute(plan.memory)
        return plan.warnings + accept(dispute, with: others)
    }

    private func accept(_ dispute: Dispute?, with others: [Fault] = []) -> [Fault] {
        store(dispute)
        var warnings: [Fault] = others
        if let dispute, !dispute.isRoutine || dispute.cause == .heldAudience {
            let text: String = "The call was not applied in full, because \(dispute.cause.text). \(advice(dispute))"
            warnings.append(Fault(.notApplied, text, at: "activity"))
        }
        guard !warnings.isEmpty else { return [] }
        return keyState.changeCalls { $0.admitsWarnings(now: now) } ? warnings : []
    }

    private func store(_ dispute: Dispute?, isOvertaken: Bool = false) {
        guard dispute != nil || keyState.dispute != nil else { return }
        keyState.changeCalls { history in
            history.record(dispute, isOvertaken: isOvertaken, now: now)
            if dispute?.isRoutine == false { history.disputedRun = call.run }
        }
        lockouts.review(keyState, now: context.now)
    }

    // MARK: Causes

    private var namesReplacedRun: Bool { rules.memory.replacedRuns.contains(call.run) }

    private var isNewestOwn: Bool {
        keyState.newest.map { !$0.isAdminEnd && $0.record.producer == input.event.producer } ?? true
    }

    /// Whether the backend itself has ended the run that the call is for.
    private func isLate(_ cause: Dispute.Cause) -> Bool {
        if cause == .paused || namesReplacedRun { return false }
        if rules.memory.pastRuns.contains(call.run) { return true }
        guard rules.phase.isOver else { return false }
        return keyState.newest?.isAdminEnd == true ? !keyState.isCutShort : isNewestOwn
    }

    private var hasTokenWithoutDevice: Bool {
        keyState.tokens.prefix(Self.checkedTokensMax).contains { subscriber in
            guard let token = subscriber as? TokenEntry else { return false }
            return cards.mayDouble(cardOf: token.row.deviceName(app: input.event.app), in: keyState)
        }
    }

    private func differenceDispute(_ memory: RunMemory) -> Dispute? {
        difference(memory).map { Dispute($0, .remove) }
    }

    /// A poller repeats its audience, so the comparison is kept until the call or the starts change.
    private func difference(_ memory: RunMemory) -> Dispute.Cause? {
        guard let audience = input.audience, !keyState.hasEnded else { return nil }
        let starts: UInt64? = cards.revisionOfStarts(in: keyState)
        if starts == nil, memory.hasStartedAudience(of: call), call.attributes == memory.attributes { return nil }
        let basis: UInt64 = StableHash.of(words: UInt64(keyState.instance), starts ?? 0, call.audience, call.attributes)
        if let known = keyState.calls?.comparison, known.basis == basis { return known.difference }
        let found: Dispute.Cause? = cards.difference(from: call, for: audience, in: keyState)
        keyState.changeCalls { $0.comparison = (basis, found) }
        return found
    }

    // MARK: Repairs

    private func repair(of cause: Dispute.Cause) -> Dispute.Repair {
        if cause == .paused { return .resume }
        if isEnd { return .end }
        let needsNewCards: Bool =
            cause == .attributesType || keyState.scheduledEnd(now: context.now) != nil
            || difference(rules.memory) != nil
        return needsNewCards ? .remove : .reset
    }

    private func advice(_ dispute: Dispute) -> String {
        let key: Key = input.event.key
        let condition: String = dispute.cause == .otherRun ? "that other run should end too" : "the call is right"
        let command: String = dispute.command(app: key.app, activity: key.name)
        guard ShellWord.fitsInFault(command) else { return "If \(condition), the console has the repair command." }
        return "If \(condition), an admin can run `\(command)`."
    }
}
