internal import CarillonAPNs
import CarillonActivityTypes
internal import CarillonCluster
internal import CarillonDelivery
import CarillonPrimitives
internal import Codes
internal import LiveActivity
internal import Loops

/// The core thread's end of the sending threads: passes them offers, leases and channel operations, and receives their
/// results.
final class SenderLink {
    private let apns: ProviderService
    /// Where the sending threads post their results.
    let reports: Mailbox<[LaneReport]>
    private let tasks: TaskThread
    private let channelResponses: Mailbox<ChannelResult>
    private var reportBatch: [[LaneReport]] = []
    private var channelBatch: [ChannelResult] = []
    /// The reachability of APNs as last reported to the core.
    private var reach = Reach.idle

    init(apns: ProviderService, reports: Mailbox<[LaneReport]>, tasks: TaskThread, wakeup: Wakeup) {
        self.apns = apns
        self.reports = reports
        self.tasks = tasks
        channelResponses = Mailbox(capacity: 65_536, wakeup: wakeup)
    }

    /// Whether the last turn received no response to a channel operation.
    var isIdle: Bool { channelBatch.isEmpty }

    func areLive(now: Moment) -> Bool { apns.loopsTurn(nowMilliseconds: now.boot.milliseconds) }

    var budget: LockedSendBudget { apns.budget }
    var fcm: FCMService { apns.fcm }

    func statistics() -> ProviderStatistics { apns.statistics() }

    func use(_ keys: ProviderService.Keys) { apns.use(keys) }

    func use(_ lease: SendingLease) { apns.lease(lease) }

    /// These three are the node's `SenderMailboxes`.
    var longestQueue: Int { apns.longestQueue }
    func post(_ offers: [LaneOffer]) -> [LaneOffer] { apns.offer(offers) }
    func withdraw(keyHandles: [UInt64]) -> Bool { apns.withdraw(keyHandles: keyHandles) }

    /// Runs a channel operation at APNs on another thread. `takeChannelResponses` later gives the core the response,
    /// with `intent` as the number of the request.
    func manage(_ intent: UInt64, _ app: UInt16, _ operation: ChannelOperation) {
        let apns = apns
        let responses = channelResponses
        Task.detached(executorPreference: tasks) {
            let response: ChannelAnswer
            do throws(Fault) {
                response = try await apns.manage(operation, app: app)
            } catch {
                response = ChannelAnswer(error, to: operation)
            }
            responses.post(ChannelResult(intent: intent, response: response))
        }
    }

    /// Passes the lanes' push results to `handle`, in the batches in which they were posted.
    func takeReports(_ handle: ([LaneReport]) -> Void) {
        reports.take(into: &reportBatch)
        for batch in reportBatch { handle(batch) }
    }

    /// Passes APNs' responses to channel operations to the core.
    func takeChannelResponses(_ handle: (NodeInput) -> Void) {
        channelResponses.take(into: &channelBatch)
        for result in channelBatch { handle(.channel(.answered(intent: result.intent, response: result.response))) }
    }

    /// Tells the core when APNs becomes unreachable or reachable. Checking once a turn is enough, because lease
    /// renewals keep turns frequent.
    func watchReach(_ handle: (NodeInput) -> Void) {
        let current = apns.reach
        guard current != reach else { return }
        reach = current
        handle(.reach(current))
    }
}

/// APNs' response to a channel operation (`NodeEffect.manage`), with the number of that request in `intent`.
private struct ChannelResult: Sendable {
    let intent: UInt64
    let response: ChannelAnswer
}
