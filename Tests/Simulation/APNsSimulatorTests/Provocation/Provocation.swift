import CarillonSimulatedAPNs
import LiveActivity

/// A recipe that makes the simulator return a particular error reason. The table in Docs/Simulator.md is generated from
/// these recipes, and the tests execute them.
struct Provocation: Sendable {
    /// Where the client receives the reason.
    enum Arrival: Sendable {
        /// In the response to the request.
        case response
        /// In the debug data of a GOAWAY.
        case goAway
    }

    /// What is expected.
    let reason: SimulatedReason
    /// Requests that it works with, each on a connection of its own.
    let kinds: [SimulatedOperation]
    /// What is different from a faultless request, in this order.
    let steps: [Step]
    let arrival: Arrival

    init(_ reason: SimulatedReason, _ kinds: [SimulatedOperation], _ steps: [Step], arrival: Arrival = .response) {
        self.reason = reason
        self.kinds = kinds
        self.steps = steps
        self.arrival = arrival
    }
}

extension Provocation {
    /// One difference from a faultless request.
    enum Step: Sendable {
        /// A command of the control socket first. `$TOKEN` and `$CHANNEL` stand for the request's own.
        case control(String, [JSONValue.Member])
        /// A request with these differences first, on the same connection; it succeeds.
        case before([Step])
        /// The connection is left alone for so long.
        case idle(milliseconds: Int64)
        case sign(Signing)
        case certificate(CertificateKind)
        case method(String)
        /// Another bundle ID in the path.
        case bundle(String)
        /// Another device token in the path.
        case token(String)
        /// A suffix appended to the path.
        case appending(String)
        case set(String, String)
        /// A value of so many bytes.
        case long(String, Int)
        case remove(String)
        case twice(String)
        case body(Body)
    }

    /// What the `authorization` field says.
    enum Signing: Sendable {
        case nothing
        case malformed
        /// Signed by a different key than its `kid` names.
        case forged
        case unknownKey
        case otherTeam
        /// Issued this long ago, or in the future if negative. Different ages give different tokens.
        case age(seconds: Int64)
        /// By a key that was added.
        case key(String)
    }

    /// The client certificate shown in the handshake. A faultless `authorization` field is sent besides: it is not
    /// looked at.
    enum CertificateKind: Sendable {
        /// Of another authority.
        case stranger
        case expired
        case otherEnvironment
        case otherTopics
    }

    enum Body: Sendable {
        case empty
        case text(String)
        /// One byte more than the kind of request allows.
        case tooLong
    }
}
