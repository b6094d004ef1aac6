import ActivityTypes
import CoreTypes
package import Delivery
package import Keys
import Primitives
import Rows

/// Decides when each key may send, within the budgets.
package final class SendScheduler {
    /// How often a withheld event is checked again.
    private static let withheldPauseMilliseconds: Int64 = 10_000

    package let holds: KeyHolds = KeyHolds()
    package private(set) var admission: Admission
    package private(set) var priorities: PriorityAllowance
    /// The apps whose requests wait for the send budget in their lanes.
    package var exhaustedApps: Set<UInt16> = []

    private let context: OwnerContext

    init(context: OwnerContext, admission: AdmissionSettings) {
        self.context = context
        var admission = admission
        // Leave room for every name, even adopted ones beyond `keysMax`, so that a release request never fails.
        admission.ticketsMax = Int(Int32.max)
        self.admission = Admission(settings: admission)
        priorities = PriorityAllowance(perHour: admission.priority10PerHour)
    }

    private var now: Moment { context.now }

    /// Names that wait for Admit.
    package var waitingCount: Int { admission.waitingCount }

    /// What Admit counted.
    package var admissionCounters: AdmissionCounters { admission.counters }

    /// Asks Admit for the turn that the name needs, or withdraws the request if it has nothing to send.
    func requestTurn(_ name: Name) {
        guard var turn = name.nextTurn(now: now) else {
            if name.takeAskedTurn() != nil { admission.withdraw(ticket: name.tickets.first) }
            return
        }
        if holds.hasHold(on: name) {
            turn.notBefore = now.wallMilliseconds + Self.withheldPauseMilliseconds
        }
        if context.mutant == .audienceNotCounted { turn.cost = 1 }
        if !name.isChannel, !name.followers.channels.isEmpty { turn.charge = name.channelCharge(of: turn) }
        guard name.ask(for: turn) else { return }
        admission.request(
            ticket: name.tickets.first, account: name.budgetAccount, payer: name.payer, cost: Int(turn.cost),
            urgent: turn.isUrgent, notBeforeMilliseconds: turn.notBefore, charge: turn.charge, now: now)
    }

    /// Appends the tickets of the keys whose turn has come, and charges their budgets.
    package func takeDue(into due: inout [UInt64]) {
        admission.release(now: now, atMost: context.settings.releasesPerTurn, into: &due)
    }

    /// Asks for the budget of a chunk of starts.
    package func request(ticket: UInt64, for name: Name, cost: Int, isUrgent: Bool) {
        admission.request(
            ticket: ticket, account: name.account, payer: name.payer, cost: cost, urgent: isUrgent, now: now)
    }

    package func withdraw(ticket: UInt64) { admission.withdraw(ticket: ticket) }

    /// Counts an event that is being released against its key's allowance, which may lower its priority.
    func chargePriority(_ sending: Sending, of name: Name) {
        priorities.charge(sending, of: name, now: now.bootMilliseconds)
    }

    func remove(_ name: Name) {
        withdraw(ticket: name.tickets.first)
        priorities.remove(name)
        holds.endHold(of: name)
    }

    /// Call it when the rights have changed.
    package func retryWithheld() {
        for name in holds.endAll() { requestTurn(name) }
    }
}
