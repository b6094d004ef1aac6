internal import CarillonAPI
internal import Codes
internal import Loops
internal import Wire

/// Holds the response to a publish with `Prefer: wait` until its events have final outcomes.
///
/// It polls the owners, because a repeated event gets no receipt and a failover loses receipts.
/// Threads: the web loop's.
final class OutcomeSite {
    private final class Wait {
        let exchange: HTTPExchange
        let work: APICall
        let caller: HTTPCaller
        let preference: WaitPreference
        /// How many of the request's outcome queries have no final result yet. It is 0 once the response is sent.
        var remaining: Int

        init(_ exchange: HTTPExchange, _ work: APICall, _ caller: HTTPCaller, _ preference: WaitPreference) {
            self.exchange = exchange
            self.work = work
            self.preference = preference
            self.caller = HTTPCaller(owner: caller.owner, address: caller.address)
            remaining = work.outcomeQueries.count
        }

        var deadline: Int64 { work.askedAt + preference.seconds * 1000 }

        func respond() {
            remaining = 0
            var response: HTTPResponse = work.response
            response.header.append(preference.applied)
            exchange.respond(response)
        }
    }

    private struct Poll {
        let wait: Wait
        /// The index of the polled event among its request's items (`APICall.items`).
        let item: Int
        let query: OutcomeQuery
        var dueAt: Int64
    }

    /// The sequence numbers of polls, between those of API requests and those of `ChangesSite`.
    private static let numbers: Range<Int64> = 1 << 50..<1 << 51
    private static let pauseMilliseconds: ClosedRange<Int64> = 10...500
    /// The most outcome polls in flight per caller. It leaves most of a session's limit on outstanding requests for the
    /// caller's other work.
    private static let pollsPerCallerMax: Int = 64

    private let node: ListenerNode
    private var scheduled: [Poll] = []
    private var inFlight: [Int64: Poll] = [:]
    private var lastNumber: Int64 = numbers.lowerBound
    private var isStopped: Bool = false
    /// When `poll(now:)` must next be called, in milliseconds since boot; `.max` if nothing waits.
    private(set) var nextDeadline: Int64 = .max

    init(_ node: ListenerNode) { self.node = node }

    static func asked(_ number: Int64) -> Bool { numbers.contains(number) }

    /// Responds to a request whose items all have a response: at once, or with `Prefer: wait` when their outcomes are
    /// final or the wait ends.
    func respond(_ exchange: HTTPExchange, _ work: APICall, now: Int64) {
        guard let preference = work.preference, let caller = work.caller, !work.outcomeQueries.isEmpty, !isStopped
        else { return exchange.respond(work.response) }
        let wait = Wait(exchange, work, caller, preference)
        for (item, query) in work.outcomeQueries {
            schedule(Poll(wait: wait, item: item, query: query, dueAt: now), after: 0, now: now)
        }
    }

    func handle(_ message: GatewayMessage, _ number: Int64, now: Int64) {
        guard let poll = inFlight.removeValue(forKey: number), poll.wait.remaining > 0 else { return }
        let work: APICall = poll.wait.work
        let pause: Int64 = (now - work.askedAt) / 4
        switch message {
        case .outcome(_, let report) where report.outcome.isFinal:
            work.responses[poll.item] = work.responses[poll.item].map { poll.query.adding(report, to: $0) }
        case .outcome: return schedule(poll, after: pause, now: now)
        case .nack(let nack) where nack.retryMilliseconds != nil || nack.known?.retryable == true:
            return schedule(poll, after: max(pause, nack.retryMilliseconds ?? 0), now: now)
        // Polling again cannot help, as when the owner has forgotten the event, so the response keeps its plain ack.
        default: break
        }
        poll.wait.remaining -= 1
        if poll.wait.remaining == 0 { poll.wait.respond() }
    }

    /// Ends the waits that have timed out, and sends the polls that are due.
    func poll(now: Int64) {
        guard now >= nextDeadline else { return }
        endWaits(dueBy: now)
        var counts: [String: Int] = [:]
        for poll in inFlight.values { counts[poll.wait.caller.owner.name, default: 0] += 1 }
        var later: [Poll] = []
        for poll in scheduled {
            let name: String = poll.wait.caller.owner.name
            if poll.dueAt <= now, counts[name, default: 0] < Self.pollsPerCallerMax, send(poll) {
                counts[name, default: 0] += 1
            } else {
                later.append(poll)
            }
        }
        scheduled = later
        let times: [Int64] = later.map(\.dueAt) + inFlight.values.map(\.wait.deadline)
        nextDeadline = max(times.min() ?? .max, now + Self.pauseMilliseconds.lowerBound)
    }

    /// Responds to all waiting requests with the outcomes known so far. From now on, `Prefer: wait` is ignored.
    func stop() {
        isStopped = true
        endWaits(dueBy: .max)
    }

    private func schedule(_ poll: Poll, after pause: Int64, now: Int64) {
        var poll: Poll = poll
        let pause: Int64 = min(max(pause, Self.pauseMilliseconds.lowerBound), Self.pauseMilliseconds.upperBound)
        poll.dueAt = min(now + pause, poll.wait.deadline)
        scheduled.append(poll)
        nextDeadline = min(nextDeadline, poll.dueAt)
    }

    private func send(_ poll: Poll) -> Bool {
        lastNumber += 1
        guard node.asked.post([.message(poll.query.message(sequence: lastNumber), poll.wait.caller)]) else {
            return false
        }
        inFlight[lastNumber] = poll
        return true
    }

    private func endWaits(dueBy time: Int64) {
        for poll in scheduled + inFlight.values where poll.wait.deadline <= time && poll.wait.remaining > 0 {
            poll.wait.respond()
        }
        scheduled.removeAll { $0.wait.remaining == 0 }
        inFlight = inFlight.filter { $0.value.wait.remaining > 0 }
    }
}
