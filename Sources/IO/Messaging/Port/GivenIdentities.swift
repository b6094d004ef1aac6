internal import Codes

/// Tells the routing identities that libzmq generates from those that clients choose.
///
/// A generated identity is a zero byte and a counter, which advances with each connection that chose none. libzmq does
/// not reveal the counter, so the port reads it from the identity of a *probe*: a connection of its own process.
struct GivenIdentities {
    private let context: MessagingContext
    private let place: String
    /// The counter value of the first generated identity.
    private let first: UInt32
    /// The probe whose message has not arrived yet, and how many handshakes had succeeded before it.
    private var probe: (socket: Socket, handshakes: UInt64)?
    /// Probes since the first. Each has advanced the counter.
    private var probes: UInt64 = 0
    /// Connections that chose an identity and have delivered a message.
    private var chosenAndHeard: UInt64 = 0

    /// Probes the socket and waits for the result. Nobody else may be connected yet.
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

    /// Whether libzmq could still generate `identity`, which would abort the process.
    func isClaimed(by identity: [UInt8], handshakes: UInt64) -> Bool {
        guard let number = Self.number(in: identity) else { return false }
        return UInt64(number &- first) > handshakes + probes
    }

    /// Notes the first message of a connection, and returns whether it has chosen its identity.
    mutating func heard(_ identity: [UInt8]) -> Bool {
        guard Self.number(in: identity) == nil else { return false }
        chosenAndHeard += 1
        return true
    }

    /// Sends a probe, unless one is under way or the process has no descriptor for it.
    mutating func beginProbe(handshakes: UInt64) {
        guard probe == nil, let socket = try? Self.probe(place, context) else { return }
        probe = (socket, handshakes)
        probes += 1
    }

    /// If `message` is the probe's, returns how many connections have chosen an identity and delivered nothing. The
    /// count is too low if others connected just before the probe, and the next one makes up for that.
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
