import Testing

@testable import Messaging

/// libzmq delivers a connection's messages even after it has closed.
@Suite struct ClosedSenderTests {
    private let context = MessagingContext()

    private func openPort() throws -> ProducerPort {
        try ProducerPort(context: context, endpoint: "tcp://127.0.0.1:*", security: .insecure)
    }

    private func connect(to port: ProducerPort) throws -> Socket {
        var options = SocketOptions()
        (options.lingerMilliseconds, options.reconnectMilliseconds) = (60_000, -1)
        let socket = try Socket(.dealer, context: context, options: options)
        try socket.connect(port.endpoint)
        return socket
    }

    private func senders(_ count: Int, at port: ProducerPort) -> [Multipart.Sender] {
        var senders: [Multipart.Sender] = []
        _ = wait {
            _ = port.receive(budget: count - senders.count) { senders.append($0.sender) }
            return senders.count == count
        }
        return senders
    }

    @Test func aSenderThatHasGoneIsHeardAndEndedOnce() throws {
        let port: ProducerPort = try openPort()
        defer { port.close() }
        let script: Socket = try connect(to: port)
        for text in ["hello", "put"] { #expect(script.send([bytes(text)]) == .sent) }
        script.close()
        #expect(wait { port.statistics.disconnected == 1 })
        #expect(!port.checkIsEmpty())
        #expect(senders(2, at: port) == [.gone, .gone] && port.checkIsEmpty())
        var changes: [ProducerPort.Change] = []
        port.takeChanges { changes.append($0) }
        guard changes.count == 2, case .heard(let connection) = changes[0], changes[1] == .ended(connection) else {
            Issue.record("\(changes)")
            return
        }
    }

    @Test func aSenderThatWasCutIsToldApart() throws {
        let port: ProducerPort = try openPort()
        defer { port.close() }
        let producer: Socket = try connect(to: port)
        for text in ["hello", "put"] { #expect(producer.send([bytes(text)]) == .sent) }
        #expect(senders(1, at: port) == [.connected] && wait { !port.checkIsEmpty() })
        port.cut(try #require(port.loads().first).descriptor)
        #expect(wait { port.statistics.disconnected == 1 })
        #expect(senders(1, at: port) == [.cut])
    }
}
