import CoreTypes
import Delivery

/// Decides when each key may send, within the budgets. Starts also wait here for the device registry.
final class SendScheduler {
    /// How often a withheld event is checked again.
    private static let withheldPauseMilliseconds: Int64 = 10_000
    /// How long a start waits at most for the device registry, and how often it checks, in milliseconds.
    private static let devicesWaitMilliseconds: Int64 = 30_000
    private static let devicesPauseMilliseconds: Int64 = 100

    private(set) var admission: Admission
    /// Names whose start waits for the tokens of devices, and the next look at them, in milliseconds since boot.
    private var startsAwaitingDevices: Set<Name> = []
    private var devicesLookAt = Int64.min

    private let context: OwnerContext
    private let access: RightsCheck
    private let registry: DeviceRegistry

    init(context: OwnerContext, access: RightsCheck, registry: DeviceRegistry, admission: AdmissionSettings) {
        self.context = context
        self.access = access
        self.registry = registry
        var admission = admission
        // Leave room for every name, even adopted ones beyond `keysMax`, so that a release request never fails.
        admission.ticketsMax = Int(Int32.max)
        self.admission = Admission(settings: admission)
    }

    private var now: Moment { context.now }

    /// Names that wait for Admit.
    var waitingCount: Int { admission.waitingCount }

    /// What Admit counted.
    var admissionCounters: AdmissionCounters { admission.counters }

    /// When the starts that wait for devices are checked next, in milliseconds since boot.
    var devicesDeadline: Int64 { startsAwaitingDevices.isEmpty ? .max : max(devicesLookAt, now.bootMilliseconds + 1) }

    /// Asks Admit for the turn that the name needs, or withdraws the request if it has nothing to send.
    func requestTurn(_ name: Name) {
        let awaitsDevices = waitsForDevices(name)
        if awaitsDevices { startsAwaitingDevices.insert(name) }
        guard var turn = awaitsDevices ? name.turnForOwed : name.nextTurn(now: now) else {
            if name.asked.take() != nil { admission.withdraw(ticket: name.tickets.first) }
            return
        }
        if access.hasHold(on: name) {
            turn.notBefore = now.wallMilliseconds + Self.withheldPauseMilliseconds
        }
        if context.mutant == .audienceNotCounted { turn.cost = 1 }
        guard turn != name.asked else { return }
        name.asked = turn
        admission.request(
            ticket: name.tickets.first, account: name.account, payer: name.payer, cost: Int(turn.cost),
            urgent: turn.isUrgent, notBeforeMilliseconds: turn.notBefore, now: now)
    }

    /// Whether the next record is a start that must wait for the device registry, or for scouts to show whether APNs
    /// accepts refused tokens again. Released now, it would reach no device, with no hint why. The wait is bounded
    /// because the name's other events queue behind it.
    func waitsForDevices(_ name: Name) -> Bool {
        guard let start = name.waiting, start.isStart else { return false }
        let (record, app) = (start.record, name.account.app)
        let dueAt = max(record.acceptedAtMilliseconds, record.notBeforeMilliseconds ?? .min)
        let waited = now.wallMilliseconds - dueAt
        guard waited < Self.devicesWaitMilliseconds else { return false }
        guard context.knowsDevices else { return true }
        // The token may have been registered just before, and still be on its way to this node. Phones that run the
        // activity already are not kept waiting for that.
        if waited >= 0, context.devicesKnownUntil <= dueAt, name.followers.tokenCount(of: record.instance) == 0,
            registry.findsNoToken(record, app)
        {
            return true
        }
        return waited < StartTrials.waitMilliseconds && registry.awaitsScouts(app)
            && registry.hasRefusedDevice(record, app)
    }

    /// Asks for the turns of the starts that wait no longer. They wait outside Admit, which would charge each look.
    func resumeStartsAwaitingDevices(_ resumed: (Name) -> Void) {
        guard !startsAwaitingDevices.isEmpty, now.bootMilliseconds >= devicesLookAt else { return }
        devicesLookAt = now.bootMilliseconds + Self.devicesPauseMilliseconds
        for name in startsAwaitingDevices.filter({ !waitsForDevices($0) }).sorted() {
            startsAwaitingDevices.remove(name)
            resumed(name)
        }
    }

    /// Appends the tickets of the keys whose turn has come, and charges their budgets.
    func takeDue(into due: inout [UInt64]) {
        admission.release(now: now, atMost: context.settings.releasesPerTurn, into: &due)
    }

    func remove(_ name: Name) {
        admission.withdraw(ticket: name.tickets.first)
        startsAwaitingDevices.remove(name)
    }
}
