import CarillonPrimitives
internal import Codes

/// The share of the last seconds in which the core thread has waited for a CPU.
struct CPUWatch {
    private static let windowMilliseconds: Int64 = 5_000

    private var samples: [(at: BootTime, waited: Int64)] = []

    /// `waited` is the thread's total, and `now` the time since boot, both in milliseconds.
    mutating func record(waited: Int64, now: BootTime) {
        samples.append((now, waited))
        while samples.count > 1, now - samples[1].at >= Self.windowMilliseconds { samples.removeFirst() }
    }

    var waitingPercent: Int {
        guard let first = samples.first, let last = samples.last else { return 0 }
        return Int(min(100, 100 * (last.waited - first.waited) / max(Self.windowMilliseconds, last.at - first.at)))
    }
}

extension NodeHealth {
    /// A smaller shortage is reported only once it is the likely reason for a missing lease.
    static let lacksCPU = Rule(.cpuShort) { facts in
        guard facts.cpuWaitPercent >= (facts.hasLease ? 75 : 30) else { return [] }
        return [(facts.name, "\(facts.name) lacks CPU: it waits for one \(facts.cpuWaitPercent)% of the time")]
    }
}
