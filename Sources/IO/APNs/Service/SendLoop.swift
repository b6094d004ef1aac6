internal import CarillonDelivery
internal import CarillonHTTP2
import CarillonPrimitives
internal import Codes
internal import Loops

/// One thread that sends: its mailboxes, and what other threads may ask it. The work is done by a `SendWorker` on the
/// thread.
///
/// Threads: any.
final class SendLoop: Sendable {
    enum Command: Sendable {
        case resolved(opening: UInt64, Result<[SocketAddress], Fault>)
        /// Withdraws the tickets' items among the first `position` offers. Later offers are not affected.
        case withdraw(tickets: [UInt64], position: UInt64)
    }

    private static let commandsMax = 65_536

    let number: Int
    let provider: PushProvider
    let thread: LoopThread
    let heartbeat: Heartbeat
    let offers: Mailbox<LaneOffer>
    let commands: Mailbox<Command>
    /// Apps that were added since the worker looked last, in the order of their numbers.
    let newApps = Lock<[any SendingApp]>([])
    let metrics = Lock(LoopMetrics())
    let responses: Lock<Ring<TracedResponse>> = Lock(Ring(capacity: 8_192))
    /// Whether this loop's connections reach APNs.
    let reach = Lock(Reach.idle)
    /// Shared by all loops of the service.
    let fence: SendFence
    let budget: LockedSendBudget
    /// Set to stop the loop: the time at which it abandons requests in flight, in milliseconds since boot.
    let stopDeadlineMilliseconds = Lock<Int64?>(nil)

    init(number: Int, settings: APNsSettings, fence: SendFence, budget: LockedSendBudget) {
        (self.number, provider) = (number, budget.withBudget { $0.provider })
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

    /// Takes no more offers, lets what is under way finish until the deadline, and ends. `wait` for it afterwards.
    func stop(deadlineMilliseconds: Int64) {
        stopDeadlineMilliseconds.withLock { $0 = deadlineMilliseconds }
        offers.close()
        thread.wakeup.signal()
    }

    func wait() { thread.join() }
}
