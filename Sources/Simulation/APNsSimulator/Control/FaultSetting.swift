package import CarillonSimulatedAPNs
internal import LiveActivity

/// One fault to be switched by `SimulatorControl.setFaults`.
package enum FaultSetting: Sendable, Hashable {
    /// Disables all faults and the answer delay. Put it first in the list.
    case clear
    /// One request in so many is carried out but never answered; 0: none.
    case unansweredOneIn(Int)
    /// One request in so many is reset with REFUSED_STREAM and not carried out; 0: none.
    case refusedOneIn(Int)
    /// Connections are closed without GOAWAY after this many requests; 0 disables the fault.
    case cutAfter(Int)
    /// Every connection with an accepted token may have so many streams from now on.
    case streams(Int)
    /// A connection processes `after` requests, ignores `lag` more, and then gets GOAWAY. An `after` of 0 disables the
    /// fault.
    case goAway(after: Int, lag: Int = 0, reason: SimulatedReason? = nil)
    /// The next `count` requests are refused.
    case burst(Int, SimulatedReason = .tooManyRequests, retryAfterSeconds: Int? = nil)
    /// Delays every answer by this time.
    case delayMilliseconds(Int)
    /// Delays each delivery randomly by up to this time, so that deliveries overtake each other.
    case reorderMilliseconds(Int)
    /// One delivery in so many is lost; 0: none.
    case lostOneIn(Int)
    /// Rejects every device token with this reason, or every channel if it is `ChannelNotRegistered`; nil disables the
    /// fault.
    case denial(SimulatedReason?)
    /// Some connections stay open but fail their requests; nil for none.
    case sick(SickConnections?)
    /// Misbehavior that a checker has to notice; nil: none.
    case sabotage(Faults.Sabotage?)

    var members: [JSONValue.Member] {
        switch self {
        case .clear: return [JSONValue.Member("clear", .bool(true))]
        case .unansweredOneIn(let count): return [Self.member("unanswered_one_in", count)]
        case .refusedOneIn(let count): return [Self.member("refused_one_in", count)]
        case .cutAfter(let count): return [Self.member("cut_after", count)]
        case .streams(let count): return [Self.member("streams", count)]
        case .goAway(let after, let lag, let reason):
            let members = [Self.member("goaway_after", after), Self.member("goaway_lag", lag)]
            return members + (reason.map { [JSONValue.Member("goaway_reason", .string($0.rawValue))] } ?? [])
        case .burst(let count, let reason, let retryAfter):
            let members = [Self.member("burst", count), JSONValue.Member("burst_reason", .string(reason.rawValue))]
            return members + (retryAfter.map { [Self.member("retry_after_s", $0)] } ?? [])
        case .delayMilliseconds(let delay): return [Self.member("delay_ms", delay)]
        case .reorderMilliseconds(let latest): return [Self.member("reorder_ms", latest)]
        case .lostOneIn(let count): return [Self.member("lost_one_in", count)]
        case .denial(let reason): return [JSONValue.Member("denial", .string(reason?.rawValue ?? "none"))]
        case .sick(let sick):
            guard let sick else { return [JSONValue.Member("sick", .string("none"))] }
            return [
                JSONValue.Member("sick", .string(sick.illness.rawValue)), Self.member("sick_connections", sick.count),
                Self.member("sick_after", sick.after), JSONValue.Member("sick_port", .string(sick.listener.rawValue)),
            ]
        case .sabotage(let sabotage): return [JSONValue.Member("sabotage", .string(sabotage?.rawValue ?? "none"))]
        }
    }

    private static func member(_ name: String, _ count: Int) -> JSONValue.Member {
        JSONValue.Member(name, .integer(Int64(count)))
    }
}
