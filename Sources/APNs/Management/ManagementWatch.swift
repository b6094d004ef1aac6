internal import Codes
internal import Loops

/// Whether the channels of an app can be made and deleted: what came of the last operations.
///
/// Threads: any.
final class ManagementWatch: Sendable {
    private struct Failure {
        var since: Int64
        var last: Int64
        var reason: String
    }

    /// What is wanted is tried again at least every minute: what was not tried for so long is not wanted any more.
    private static let recentMilliseconds: Int64 = 300_000

    private let state = Lock<Failure?>(nil)
    private let replaced = Lock<(count: Int, last: APNsStatistics.Replacement?)>((count: 0, last: nil))

    /// How many management connections were replaced because they were sick, and the last of them.
    var replacements: (count: Int, last: APNsStatistics.Replacement?) { replaced.withLock { $0 } }

    /// A sick management connection was replaced.
    func note(_ replacement: APNsStatistics.Replacement) {
        replaced.withLock { known in
            known.count += 1
            known.last = replacement
        }
    }

    /// An operation was answered.
    func succeeded() { state.withLock { $0 = nil } }

    /// An operation failed. What is wrong with a single channel, or with the question, says nothing of the host.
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

    /// What is wrong; nil while operations succeed, and when nobody has wanted one lately.
    func trouble(bootMilliseconds now: Int64) -> APNsStatistics.Trouble? {
        state.withLock { $0 }.flatMap { failure in
            guard now - failure.last <= Self.recentMilliseconds else { return nil }
            return APNsStatistics.Trouble(milliseconds: max(0, now - failure.since), reason: failure.reason)
        }
    }
}
