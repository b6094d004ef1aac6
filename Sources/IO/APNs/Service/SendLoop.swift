internal import CarillonDelivery
internal import CarillonHTTP2
import CarillonPrimitives
internal import Codes
internal import Loops

/// The handle of one sending thread: its mailboxes, and the state that other threads may read. A `SendWorker` on that
/// thread does the work.
///
/// Threads: any.
final class SendLoop: Sendable {
    enum Command: Sendable {
        case resolved(opening: UInt64, Result<[SocketAddress], Fault>)
        /// Withdraws the items of these keys (`PushItem.keyHandle`) among the first `position` offers. Later offers are
        /// not affected.
        case withdraw(keyHandles: [UInt64], position: UInt64)
    }

    private static let commandsMax = 65_536

    let number: Int
    let provider: PushProvider
    let thread: LoopThread
    let heartbeat: Heartbeat
    let offers: Mailbox<LaneOffer>
    let commands: Mailbox<Command>
    /// Apps that were added and that the `SendWorker` has not picked up yet, in the order of their indices.
    let newApps = Lock<[any SendingApp]>([])
    let metrics = Lock(LoopMetrics())
    let responses = Lock<Ring<TracedResponse>>(Ring(capacity: 8_192))
    /// Whether this loop's connections reach APNs.
    let reach = Lock(Reach.idle)
    /// The node's lease, which must be valid for anything to be sent. All loops share it.
    let fence: SendFence
    let budget: LockedSendBudget
    /// When a stopping loop abandons its requests in flight; nil until `stop` is called.
    let stopDeadlineMilliseconds = Lock<BootTime?>(nil)

    init(number: Int, settings: APNsSettings, fence: SendFence, budget: LockedSendBudget) {
        self.number = number
        provider = budget.withBudget { $0.provider }
        self.fence = fence
        self.budget = budget
        thread = LoopThread(name: "\(provider)-\(number)")
        heartbeat = Heartbeat(thread.wakeup)
        offers = Mailbox(capacity: settings.offersMax, wakeup: thread.wakeup)
        commands = Mailbox(capacity: Self.commandsMax, wakeup: thread.wakeup)
    }

    func start(
        contexts: [any SendingApp], settings: APNsSettings, resolver: Resolver,
        onReports: @escaping @Sendable ([LaneReport]) -> Void
    ) {
        thread.start { [self] in
            SendWorker(self, contexts: contexts, settings: settings, resolver: resolver).run(onReports)
        }
    }

    /// Tells the loop to take no more offers, and to end once its requests in flight finish or the deadline passes. It
    /// returns at once, so call `wait` afterwards.
    func stop(deadlineMilliseconds: BootTime) {
        stopDeadlineMilliseconds.withLock { $0 = deadlineMilliseconds }
        offers.close()
        thread.wakeup.signal()
    }

    func wait() { thread.join() }
}
