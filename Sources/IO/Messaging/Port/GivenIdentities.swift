internal import Codes

/// Distinguishes the routing identities that libzmq generates for a ROUTER's peers from those that clients choose.
///
/// A generated identity is a zero byte and a counter, which advances with each connection that chose none. libzmq does
/// not reveal the counter, so the port reads it from the identity of a *probe*: a connection of its own process.
struct GivenIdentities {
    private let context: MessagingContext
    private let place: String
    /// The counter value of the first generated identity.
    private let first: UInt32
    /// The in-process probe connection whose message has not arrived yet, and how many handshakes had succeeded when it
    /// was sent. Nil if no probe is under way.
    private var probe: (socket: Socket, handshakes: UInt64)?
    /// How many probe connections were made after the one in `init`. Each has advanced libzmq's identity counter.
    private var probes: UInt64 = 0
    /// The number of connections that chose their own routing identity and have delivered a message.
    private var chosenAndHeard: UInt64 = 0

    /// Learns the start of libzmq's identity counter by connecting to `socket` in-process and waiting for the message.
    /// No other peer may be connected yet.
    init(of socket: Socket, _ context: MessagingContext) throws(Fault) {
        self.context = context
        place = try socket.bind("inproc://probe-\(UInt(bitPattern: socket.pointer))")
        let own = try Self.probe(place, context)
        defer { own.close() }
        let poll = SocketPoll()
        _ = poll.add(socket)
        var response = Multipart()
        guard poll.wait(milliseconds: 10_000), socket.receive(into: &response) == .received,
            let number = Self.number(in: response.identity)
        else { throw Fault(.badEndpoint, "the socket failed its in-process self-test", at: place) }
        first = number
    }

    private static func probe(_ place: String, _ context: MessagingContext) throws(Fault) -> Socket {
        let own = try Socket(.dealer, context: context)
        try own.connect(place)
        guard own.send([[0]]) == .sent else { throw Fault(.badEndpoint, "the probe cannot be sent", at: place) }
        return own
    }

    private static func number(in identity: [UInt8]) -> UInt32? {
        guard identity.count == 5, identity[0] == 0 else { return nil }
        return identity[1...].reduce(0) { $0 << 8 | UInt32($1) }
    }

    /// Whether a client has chosen a routing identity that libzmq could still generate for a later connection, which
    /// would abort the process. `handshakes` is the number of successful handshakes so far.
    func isClaimed(by identity: [UInt8], handshakes: UInt64) -> Bool {
        guard let number = Self.number(in: identity) else { return false }
        return UInt64(number &- first) > handshakes + probes
    }

    /// Records a connection's first message. Returns true if the client chose `identity`, and false if libzmq did.
    mutating func noteReceived(_ identity: [UInt8]) -> Bool {
        guard Self.number(in: identity) == nil else { return false }
        chosenAndHeard += 1
        return true
    }

    /// Connects to the ROUTER in-process and sends a probe message, whose routing identity reveals libzmq's counter.
    /// Does nothing if a probe is under way or no socket can be opened.
    mutating func beginProbe(handshakes: UInt64) {
        guard probe == nil, let socket = try? Self.probe(place, context) else { return }
        probe = (socket, handshakes)
        probes += 1
    }

    /// Returns how many connections have chosen their routing identity and delivered no message, or nil if `message` is
    /// not the pending probe's. The count is too low if others connected just before the probe; the next probe corrects
    /// that.
    mutating func finishProbe(with message: Multipart) -> Int? {
        guard let handshakes = probe?.handshakes, message.descriptor < 0, message.userID.isEmpty,
            let number = Self.number(in: message.identity)
        else { return nil }
        close()
        let generated = Int(number &- first) - Int(probes)
        return max(0, Int(handshakes) - generated - Int(chosenAndHeard))
    }

    /// Closes the probe's socket, which would otherwise block the termination of the context.
    mutating func close() {
        probe?.socket.close()
        probe = nil
    }
}
