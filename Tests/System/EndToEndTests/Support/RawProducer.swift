import CarillonClient
import CarillonLocalCluster
import Codes
import Loops
import Messaging
import Wire

/// A producer that speaks the protocol by hand, so that it can also break its rules.
final class RawProducer {
    private let context = MessagingContext()
    private let socket: Socket
    private let poll = SocketPoll()
    private var buffer = Multipart()

    /// With `identity` it chooses its own routing identity, which producers must not.
    init(_ trial: Trial, admin: Bool = false, certificate: Certificate? = nil, identity: [UInt8]? = nil) throws {
        let settings = try trial.cluster.clientSettings(admin: admin)
        var options = SocketOptions()
        options.routingID = identity
        options.lingerMilliseconds = 0
        if let own = certificate ?? settings.certificate, let key = settings.nodes[0].serverKey {
            options.security = .client(certificate: own, serverKey: key)
        }
        socket = try Socket(.dealer, context: context, options: options)
        _ = poll.add(socket)
        try socket.connect(trial.cluster.endpoint)
    }

    deinit { close() }

    /// Goes away without a word.
    func close() { socket.close() }

    func send(_ message: ProducerMessage) { send(frames: message.frames()) }

    func send(frames: [[UInt8]]) { _ = socket.send(frames) }

    /// The next message of the node; nil when none comes or it cannot be read.
    func receive(within milliseconds: Int64 = 10_000) -> GatewayMessage? {
        receiveFrames(within: milliseconds).flatMap { try? GatewayMessage.decode($0).get() }
    }

    /// The next message as it came; nil when none comes.
    func receiveFrames(within milliseconds: Int64 = 10_000) -> [[UInt8]]? {
        let deadline = Clock.bootMilliseconds() + milliseconds
        while socket.receive(into: &buffer) != .received {
            let left = deadline - Clock.bootMilliseconds()
            guard left > 0 else { return nil }
            poll.wait(milliseconds: Int(min(left, 100)))
        }
        return buffer.frames
    }

    /// The code of the refusal that comes next; nil when something else comes.
    func refusal() -> Code? {
        guard case .nack(let nack) = receive() else { return nil }
        return nack.known
    }

    /// Opens a session; nil when the node refuses.
    func open() -> Ready? {
        send(.hello(Hello(sequence: 1, client: "raw")))
        guard case .ready(let ready) = receive() else { return nil }
        return ready
    }
}
