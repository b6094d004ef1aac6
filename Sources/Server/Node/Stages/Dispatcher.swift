internal import CarillonAPNs
import CarillonActivityTypes
internal import CarillonCluster
internal import CarillonConfiguration
internal import CarillonDelivery
import CarillonPrimitives
internal import Codes
internal import LiveActivity
internal import Loops

/// The Dispatch stage: passes the core's offers to the lanes of the sending threads, and its channel operations to
/// APNs.
///
/// Invariants:
/// - A full mailbox never loses an offer. Between calls, `offers` holds only those that did not fit, and they leave
///   before any from `released`.
/// - While `offers` is not empty, `hasBacklog` is true, which stops the core from releasing more.
/// - A withdrawn ticket's offers leave both queues at once. The ticket stays in `withdrawn` until the sending threads
///   have been told.
final class Dispatcher {
    /// The most offers that `dispatch` hands to the sending threads at once, and the most such batches in one turn.
    private static let pieceMax = 4_096
    private static let piecesPerTurn = 16
    /// Offers for large audiences are held back while a sending thread's mailbox has this many. That bounds its turns,
    /// and also the core's, which handle the reports about those offers.
    private static let largeOffersMax: Int = 16_384
    /// The size of a large audience's pieces in short turns.
    private static let shortPieceMax: Int = 2_048

    private let apns: ProviderService
    /// Where the sending threads post their results.
    let reports: Mailbox<[LaneReport]>
    private let tasks: TaskThread
    private let channelResponses: Mailbox<ChannelResult>
    private var queueLimit: Int
    private var released = OfferBacklog()
    /// The offers that were taken from `released` but have not fit into a sending thread's mailbox yet.
    private var offers: [LaneOffer] = []
    /// The tickets (`PushItem.ticket`) of keys that this node has forgotten or no longer owns, until the sending
    /// threads have been told to drop those keys' pushes.
    private var withdrawn: [UInt64] = []
    private var reportBatch: [[LaneReport]] = []
    private var reported: ReportBacklog = ReportBacklog()
    private var hadReports: Bool = false
    private var channelBatch: [ChannelResult] = []
    /// The reachability of APNs as last reported to the core.
    private var reach = Reach.idle
    /// How many times offers have begun to back up because a sending thread's mailbox was full.
    private(set) var queueFullCount: UInt64 = 0

    init(apns: ProviderService, reports: Mailbox<[LaneReport]>, tasks: TaskThread, wakeup: Wakeup, settings: Settings) {
        self.apns = apns
        self.reports = reports
        self.tasks = tasks
        channelResponses = Mailbox(capacity: 65_536, wakeup: wakeup)
        queueLimit = settings.limits.dispatchQueue
    }

    /// Whether the last turn received neither a report from the lanes nor a response to a channel operation.
    var isIdle: Bool { !hadReports && channelBatch.isEmpty }

    /// Whether offers wait for the sending threads.
    var hasOffers: Bool { !(offers.isEmpty && released.isEmpty) }

    /// Whether so many offers wait that the core should release no more.
    var hasBacklog: Bool { !offers.isEmpty || released.isFull }

    /// Whether offers for large audiences are released faster than the sending threads take them.
    var isBehind: Bool { released.isBehind }

    func sendersAreLive(now: Moment) -> Bool { apns.loopsTurn(nowMilliseconds: now.bootMilliseconds) }

    var budget: LockedSendBudget { apns.budget }
    var fcm: FCMService { apns.fcm }

    func statistics() -> ProviderStatistics { apns.statistics() }

    func use(_ settings: Settings, _ keys: ProviderService.Keys) {
        queueLimit = settings.limits.dispatchQueue
        apns.use(keys)
    }

    func use(_ lease: SendingLease) { apns.lease(lease) }

    /// Queues an offer of `item` to each of `destinations`, for the next call of `dispatch`.
    func add(_ item: PushItem, _ destinations: [Destination]) { released.add(item, destinations) }

    /// Hands released offers to the sending threads in batches that fit their mailboxes. Offers that do not fit go
    /// first in the next turn. Until then the core releases nothing, so new events are conflated there.
    ///
    /// With `inShortTurns`, a sending thread gets only one piece of a large audience at a time.
    func dispatch(hadBacklog: Bool, inShortTurns: Bool = false) {
        var room: Int = released.isEmpty ? 0 : largeRoom(inShortTurns: inShortTurns)
        for _ in 0..<Self.piecesPerTurn {
            if offers.isEmpty {
                released.take(atMost: min(Self.pieceMax, queueLimit), large: &room) {
                    offers.append(LaneOffer($0, destination: $1))
                }
            }
            guard !offers.isEmpty else { break }
            let rest = apns.offer(offers)
            guard rest.isEmpty else {
                if !hadBacklog { queueFullCount += 1 }
                offers = rest
                break
            }
            offers.removeAll(keepingCapacity: true)
        }
    }

    /// How many offers for large audiences may be handed over now. It is decided before the other offers are posted, so
    /// that a steady stream of those cannot use it up.
    private func largeRoom(inShortTurns: Bool) -> Int {
        guard inShortTurns else { return Self.largeOffersMax - apns.longestQueue }
        return apns.longestQueue < Self.shortPieceMax / 2 ? Self.shortPieceMax : 0
    }

    /// Drops the offers with these tickets (`PushItem.ticket`), here and in the sending threads, because this node has
    /// forgotten their keys or no longer owns them. If a thread's mailbox is full, the next call tries again.
    func withdraw(_ tickets: [UInt64]) {
        if !tickets.isEmpty {
            let gone = Set(tickets)
            released.withdraw(gone)
            offers.removeAll { gone.contains($0.shared.item.ticket) }
            withdrawn += tickets
        }
        guard !withdrawn.isEmpty else { return }
        if apns.withdraw(tickets: withdrawn) { withdrawn = [] }
    }

    /// Runs a channel operation at APNs on another thread. `takeChannelResponses` later gives the core the response,
    /// with `intent` as the number of the request.
    func manage(_ intent: UInt64, _ app: UInt16, _ operation: ChannelOperation) {
        let (apns, responses) = (apns, channelResponses)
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

    /// Passes the lanes' push results to `handle` in batches, up to one turn's share. If some are left, the next turn
    /// starts at once.
    func takeReports(_ handle: ([LaneReport]) -> Void) {
        reports.take(into: &reportBatch)
        for batch in reportBatch { reported.add(batch) }
        hadReports = !reported.isEmpty
        reported.takeTurn(handle)
        if !reported.isEmpty { reports.wakeup.signal() }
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
