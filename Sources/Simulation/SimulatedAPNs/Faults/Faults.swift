/// The faults to inject into the simulated APNs. They can be changed while it runs.
package struct Faults: Hashable, Sendable {
    /// Deliberately wrong delivery, used to prove that a checker detects it.
    package enum Sabotage: String, Hashable, Sendable, CaseIterable {
        /// Every message is answered 200 but held back until one with different content arrives. The final state is
        /// never delivered, however often a new owner resends it.
        case dropLast = "drop-last"
        /// Devices get every second message after its successor and obey no stamp rule.
        case reorder
        /// Every alert is delivered twice and rings twice.
        case doubleRing = "double-ring"
    }

    /// One request in so many is carried out but never answered; 0: none.
    package var unansweredOneIn: Int
    /// One request in so many is reset with REFUSED_STREAM and not carried out (RFC 9113 8.7); 0: none.
    package var refusedOneIn: Int
    /// After this many requests a connection is closed without GOAWAY. The last request is processed but not answered.
    /// 0 disables the fault.
    package var cutAfter: Int
    /// Overrides the stream limit of every connection, and may be 0; nil uses the limit in `Rules`.
    package var streams: Int?
    /// A connection that has had so many requests gets GOAWAY; 0: none.
    package var goAwayAfter: Int
    /// How many more requests arrive before that GOAWAY is sent. Their stream IDs are above its last stream, and they
    /// are not processed.
    package var goAwayLag: Int
    /// The reason in the debug data of that GOAWAY (Docs/APNs.md 1.4); nil: empty debug data.
    package var goAwayReason: SimulatedReason?
    /// Requests still to be refused with `burstReason`.
    package var burstRemaining: Int
    /// The reason of a burst: `TooManyRequests`, `ServiceUnavailable`, `InternalServerError`, `Shutdown` or any other.
    package var burstReason: SimulatedReason
    /// `retry-after` in seconds on the answers of a burst; nil: none, as Apple documents none.
    package var burstRetryAfterSeconds: Int?
    /// The longest random delay of a delivery, which lets deliveries overtake each other; 0 delivers at once.
    package var reorderMilliseconds: Int64
    /// One delivery in so many is lost; 0: none.
    package var lostOneIn: Int
    /// Rejects every device token with this reason, or every channel if it is `ChannelNotRegistered`; nil disables the
    /// fault.
    package var denial: SimulatedReason?
    /// Connections that stay open but fail their requests; nil for none.
    package var sick: SickConnections?
    /// Deliberate misbehavior of delivery and devices.
    package var sabotage: Sabotage?

    /// Makes a set of faults, all disabled by default.
    package init(
        unansweredOneIn: Int = 0, refusedOneIn: Int = 0, cutAfter: Int = 0, streams: Int? = nil, goAwayAfter: Int = 0,
        goAwayLag: Int = 0, goAwayReason: SimulatedReason? = nil,
        burstRemaining: Int = 0, burstReason: SimulatedReason = .tooManyRequests, burstRetryAfterSeconds: Int? = nil,
        reorderMilliseconds: Int64 = 0, lostOneIn: Int = 0, denial: SimulatedReason? = nil,
        sick: SickConnections? = nil,
        sabotage: Sabotage? = nil
    ) {
        self.unansweredOneIn = unansweredOneIn
        self.refusedOneIn = refusedOneIn
        self.cutAfter = cutAfter
        self.streams = streams
        self.goAwayAfter = goAwayAfter
        self.goAwayLag = goAwayLag
        self.goAwayReason = goAwayReason
        self.burstRemaining = burstRemaining
        self.burstReason = burstReason
        self.burstRetryAfterSeconds = burstRetryAfterSeconds
        self.reorderMilliseconds = reorderMilliseconds
        self.lostOneIn = lostOneIn
        self.denial = denial
        self.sick = sick
        self.sabotage = sabotage
    }
}
