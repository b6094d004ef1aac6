package import CarillonActivityTypes
package import Codes
import Wire

/// Collects an owner's effects in order, keeps its counters, and builds its refusals.
package final class OwnerOutbox {
    /// The owner's counters for metrics, counted since the node started.
    package var counters = OwnerCounters()
    /// The effects that `takeEffects` has not handed over yet.
    package private(set) var effects: [OwnerEffect] = []

    private let moveRetryMilliseconds: Int64
    private let overloadRetryMilliseconds: Int64
    package let keyLimit: Fault

    init(settings: OwnerSettings) {
        moveRetryMilliseconds = settings.moveRetryMilliseconds
        overloadRetryMilliseconds = settings.overloadRetryMilliseconds
        keyLimit = settings.refusal(
            at: .keys, fixed: .limit(of: "this node", "\(settings.keysMax) channels and activities", setting: "keys"))
    }

    /// Moves the pending effects to the end of `taken`, in order.
    package func takeEffects(into taken: inout [OwnerEffect]) {
        guard !taken.isEmpty else { return swap(&taken, &effects) }
        taken += effects
        effects.removeAll(keepingCapacity: true)
    }

    package func refuse(_ origin: UInt64, _ code: Code, _ detail: String = "", at place: String = "") {
        // `producerLimit` gets no retry time: here it limits stored data, so waiting does not help.
        let passesSoon: Bool = code.retryable && code != .producerLimit
        refuse(origin, Fault(code, detail, at: place), retry: passesSoon ? retryTime(after: code) : nil)
    }

    /// Refuses a request without a retry time, for faults that waiting does not cure, such as a limit where only a
    /// deletion makes room. `memoryLimit` is the exception, and still gets one.
    package func refuseWithoutRetry(_ origin: UInt64, _ fault: Fault) {
        refuse(origin, fault, retry: fault.code == .memoryLimit ? retryTime(after: fault.code) : nil)
    }

    private func refuse(_ origin: UInt64, _ fault: Fault, retry: Int64?) {
        counters.refused += 1
        if fault.code == .overloaded { counters.overloaded += 1 }
        emit(.reply(origin: origin, .refused(fault, retryMilliseconds: retry)))
    }

    private func retryTime(after code: Code) -> Int64 {
        switch code {
        case .shardMoves: moveRetryMilliseconds
        case .memoryLimit, .phoneLimit: ProducerProtocol.capacityRetryMilliseconds
        default: overloadRetryMilliseconds
        }
    }

    package func refuseAtKeyLimit(_ origin: UInt64) { refuseWithoutRetry(origin, keyLimit) }

    package func refuseNotStored(_ origin: UInt64) {
        refuse(origin, .notStored, "disk writes are failing")
    }

    package func refuseMoved(_ origin: UInt64) {
        refuse(origin, .shardMoves)
    }

    package func emit(_ effect: consuming OwnerEffect) { effects.append(effect) }

    /// Lets `fill` append directly to the pending effects, which saves a temporary array.
    func emitAll(_ fill: (inout [OwnerEffect]) -> Void) { fill(&effects) }
}

extension Fault {
    package static func limit(of subject: String, _ limit: String, setting: String) -> Fault {
        Fault(.overloaded, "\(subject) has reached its limit of \(limit); raise limits.\(setting)")
    }
}
