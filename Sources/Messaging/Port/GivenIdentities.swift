internal import Codes

/// Detects clients that claim a routing identity which libzmq may generate later. A ROUTER's generated identities are a
/// zero byte and a counter that advances at most once per connection. A client may choose such an identity too, and
/// libzmq aborts the process when it generates one that is taken.
struct GivenIdentities {
    /// The counter value of the first generated identity.
    private let first: UInt32

    /// Connects to the socket in-process to learn the first generated identity.
    init(of socket: Socket, _ context: MessagingContext) throws(Fault) {
        let place = try socket.bind("inproc://first-\(UInt(bitPattern: socket.pointer))")
        let own = try Socket(.dealer, context: context)
        defer { own.close() }
        try own.connect(place)
        let poll = SocketPoll()
        _ = poll.add(socket)
        var answer = Multipart()
        guard own.send([[0]]) == .sent, poll.wait(milliseconds: 10_000), socket.receive(into: &answer) == .received,
            let number = Self.number(in: answer.identity)
        else { throw Fault(.badEndpoint, "the socket does not hear its own process", at: place) }
        first = number
    }

    private static func number(in identity: [UInt8]) -> UInt32? {
        guard identity.count == 5, identity[0] == 0 else { return nil }
        return identity[1...].reduce(0) { $0 << 8 | UInt32($1) }
    }

    /// Whether libzmq could still generate `identity`, given the number of `connections` made so far.
    func isClaimed(by identity: [UInt8], connections: UInt64) -> Bool {
        guard let number = Self.number(in: identity) else { return false }
        return UInt64(number &- first) > connections
    }
}
