package import CarillonCluster
package import CarillonGateway
package import CarillonPrimitives
package import Wire

/// A way by which callers' requests reach a node.
package enum RequestSource: Sendable {
    case zeroMQ
    case http
}

/// The result of reading a few requests or frames.
package struct ReadStep: Sendable {
    /// What they spend of the turn's budget: the number of requests and of their lines, or the bytes of the frames.
    package let cost: Int
    /// Whether more may be waiting.
    package let hasMore: Bool

    package init(cost: Int, hasMore: Bool) {
        self.cost = cost
        self.hasMore = hasMore
    }
}

/// Everything outside the core thread, as a `Pipeline` sees it: clocks, sockets, the store and the sending threads.
///
/// No method blocks. Those that receive pass their input to the pipeline's core or gateway, and leave the resulting
/// effects to the pipeline. The `now` of an argument is when the turn, or the handling of control messages, began.
package protocol PipelineIO: SenderMailboxes {
    func readClocks() -> Moment
    /// Reads a monotonic clock, for the time limits of a turn.
    func readNanoseconds() -> Int64

    // MARK: Input

    /// Passes waiting control messages to the core, and returns whether there were any. Unless `isRepeat`, those that
    /// have arrived since the turn began may be left.
    mutating func receiveControl(isRepeat: Bool, now: Moment) -> Bool

    /// Returns whether the listener is to be read in this turn. If so, `endRequests` follows.
    mutating func beginRequests(from listener: RequestSource, now: Moment) -> Bool
    /// Passes up to `count` requests to the gateway.
    mutating func receiveRequests(from listener: RequestSource, atMost count: Int, now: Moment) -> ReadStep
    /// Ends a listener's share of the turn. `total` has the cost of all its steps.
    mutating func endRequests(from listener: RequestSource, total: ReadStep, now: Moment)

    /// Whether data frames waited when the turn began.
    var hasData: Bool { get }
    /// Passes the messages of up to `count` data frames to `Pipeline.receive(_:_:now:)`.
    mutating func receiveData(atMost count: Int, now: Moment) -> ReadStep

    /// Passes what the other threads have posted: commits and news from APNs to the core, and the lanes' reports to
    /// `Pipeline.enqueue`.
    mutating func receiveResults(now: Moment)

    /// Called after the turn's last input. Lets the core measure its demand in each `SendBudget`.
    mutating func willEndTurn(now: Moment)

    // MARK: Output

    /// Is shown every effect of the core. Stores rows, sends control messages, applies leases and manages channels.
    /// Offers, withdrawals, replication, replies and receipts are only recorded: the pipeline passes them on next.
    mutating func perform(_ effect: NodeEffect, now: Moment)
    /// Performs an effect of the gateway that is neither an input nor a data message.
    mutating func perform(_ effect: GatewayEffect, now: Moment)
    /// Gives the core an input from the gateway. The simulation checks its result here.
    mutating func submit(_ input: NodeInput, to core: NodeCore, now: Moment)

    /// Queues a data message, which leaves with `flush` at the latest.
    mutating func send(_ message: DataMessage, to member: Member, now: Moment)
    /// Sends the queued data messages. Returns the `Forward.request` numbers of those that could not be sent.
    mutating func flush() -> [UInt64]
}

extension PipelineIO {
    package func endRequests(from listener: RequestSource, total: ReadStep, now: Moment) {}

    package func submit(_ input: NodeInput, to core: NodeCore, now: Moment) { core.handle(input, now: now) }
}
