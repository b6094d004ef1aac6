internal import Codes
internal import LiveActivity
internal import Loops

/// Tracks whether an app's recent channel operations failed, for the statistics.
///
/// Threads: any.
final class ManagementWatch: Sendable {
    private struct Failure {
        var since: Int64
        var last: Int64
        var reason: String
    }

    /// For how long a failure is reported. An operation that is still needed is retried at least every minute.
    private static let recentMilliseconds: Int64 = 300_000

    private let state = Lock<Failure?>(nil)
    private let replaced = Lock<(count: Int, last: ProviderStatistics.Replacement?)>((count: 0, last: nil))

    /// How many management connections were replaced because they were degraded, and the last of them.
    var replacements: (count: Int, last: ProviderStatistics.Replacement?) { replaced.withLock { $0 } }

    /// Records that a degraded management connection was replaced.
    func record(_ replacement: ProviderStatistics.Replacement) {
        replaced.withLock { known in
            known.count += 1
            known.last = replacement
        }
    }

    /// Clears the recorded failure, because a channel operation has succeeded.
    func succeeded() { state.withLock { $0 = nil } }

    /// Notes a failure, unless its cause is local or specific to one channel or request.
    func failed(_ operation: ChannelOperation, _ fault: Fault, bootMilliseconds now: Int64) {
        switch fault.code {
        case .badChannelID, .unknownApp, .apnsStopped, .apnsManagementFull: return
        case .apnsRefused:
            switch operation {
            case .read, .delete: return
            case .create, .list: break
            }
        default: break
        }
        state.withLock { state in
            let former = state.flatMap { now - $0.last <= Self.recentMilliseconds ? $0 : nil }
            let reason = fault.detail.isEmpty ? fault.code.slug : fault.detail
            state = Failure(since: former?.since ?? now, last: now, reason: reason)
        }
    }

    /// The current problem; nil after a success, or if no operation has failed recently.
    func problem(bootMilliseconds now: Int64) -> ProviderStatistics.Problem? {
        state.withLock { $0 }.flatMap { failure in
            guard now - failure.last <= Self.recentMilliseconds else { return nil }
            return ProviderStatistics.Problem(milliseconds: max(0, now - failure.since), reason: failure.reason)
        }
    }
}
