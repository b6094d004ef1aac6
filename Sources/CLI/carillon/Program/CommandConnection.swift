internal import CarillonClient
internal import Codes
internal import Loops

/// The client that all requests of a command share, because a node limits how often a caller connects over ZeroMQ.
final class CommandConnection: Sendable {
    private let client = Lock<CarillonProducer?>(nil)

    /// The command's client, which `connect` makes at the first call.
    func client(_ connect: () throws(Fault) -> CarillonProducer) throws(Fault) -> CarillonProducer {
        if let known = client.withLock({ $0 }) { return known }
        let new: CarillonProducer = try connect()
        client.withLock { $0 = new }
        return new
    }

    func close() {
        guard let open = client.withLock({ $0.take() }) else { return }
        Waiting.until { await open.close(flushMilliseconds: 1000) }
    }
}
