import Codes

/// Collects an owner's effects in order, with its counters, and words its refusals.
final class OwnerOutbox {
    /// Counts since the start.
    var counters = OwnerCounters()
    /// What the caller has not taken yet.
    private(set) var effects: [OwnerEffect] = []

    private let context: OwnerContext

    init(context: OwnerContext) {
        self.context = context
    }

    /// Appends what is to be done, in order, and forgets it.
    func takeEffects(into taken: inout [OwnerEffect]) {
        guard !taken.isEmpty else { return swap(&taken, &effects) }
        taken += effects
        effects.removeAll(keepingCapacity: true)
    }

    func refuse(_ origin: UInt64, _ code: Code, _ detail: String = "", at place: String = "") {
        counters.refused += 1
        if code == .overloaded { counters.overloaded += 1 }
        let wait =
            code == .shardMoves ? context.settings.moveRetryMilliseconds : context.settings.overloadRetryMilliseconds
        // The limits of a producer that are checked here count what is stored, so waiting does not help.
        let retry = code.retryable && code != .producerLimit ? wait : nil
        emit(.reply(origin: origin, .refused(Fault(code, detail, at: place), retryMilliseconds: retry)))
    }

    /// For faults that waiting does not cure, such as a limit where only a deletion makes room.
    func refuseWithoutRetry(_ origin: UInt64, _ fault: Fault) {
        counters.refused += 1
        if fault.code == .overloaded { counters.overloaded += 1 }
        emit(.reply(origin: origin, .refused(fault, retryMilliseconds: nil)))
    }

    var keyLimit: Fault {
        .limit(of: "this node", "\(context.settings.keysMax) channels and activities", setting: "keys")
    }

    func refuseAtKeyLimit(_ origin: UInt64) { refuseWithoutRetry(origin, keyLimit) }

    func refuseNotStored(_ origin: UInt64) {
        refuse(origin, .notStored, "disk writes are failing")
    }

    func refuseMoved(_ origin: UInt64) {
        refuse(origin, .shardMoves)
    }

    func emit(_ effect: consuming OwnerEffect) { effects.append(effect) }

    /// Lets `fill` append effects without an array in between.
    func emitAll(_ fill: (inout [OwnerEffect]) -> Void) { fill(&effects) }
}

extension Fault {
    static func limit(of subject: String, _ limit: String, setting: String) -> Fault {
        Fault(.overloaded, "\(subject) has reached its limit of \(limit); raise limits.\(setting)")
    }
}
