import Loops
import Messaging
import Testing

@testable import CarillonNode

@Suite struct ResponseSenderTests {
    private func poll(_ socket: Socket, until isDone: () -> Bool) throws {
        let (poll, deadline) = (SocketPoll(), Clock.bootMilliseconds() + 60_000)
        _ = poll.add(socket)
        while !isDone() {
            try #require(Clock.bootMilliseconds() < deadline)
            poll.wait(milliseconds: 10)
        }
    }

    @Test(arguments: [true, false]) func onlyAClientThatJoinsGetsItsResponsesTogether(joins: Bool) throws {
        let context = MessagingContext()
        let port = try ProducerPort(context: context, endpoint: "tcp://127.0.0.1:*", security: .insecure)
        defer { port.close() }
        let socket = try Socket(.dealer, context: context, options: SocketOptions())
        try socket.connect(port.endpoint)
        var request = JoinedFrame()
        _ = request.add([[1], [2]])
        try poll(socket) { socket.send(joins ? [request.bytes] : [[1], [2]]) == .sent }
        var identity: [UInt8] = []
        try poll(port.socket) { port.receive(budget: 1) { identity = $0.identity } == 1 }

        // The large one fits no joined frame, and must not overtake the others.
        let responses = (0..<200).map { [[UInt8($0)], [UInt8](repeating: 7, count: $0 == 150 ? 9_000 : 80)] }
        var sender = ResponseSender(port: port)
        for (index, frames) in responses.enumerated() { sender.send(frames, to: identity, isReceipt: index % 2 == 0) }
        sender.flush()

        var (buffer, read, frameCount): (Multipart, [[[UInt8]]], Int) = (.unpacking, [], 0)
        try poll(socket) {
            while socket.receive(into: &buffer) == .received {
                frameCount += 1
                repeat { read.append(buffer.frames) } while buffer.advance()
            }
            return read.count == responses.count
        }
        #expect(read == responses && frameCount == (joins ? 4 : 200))
        #expect(sender.receipts.sent == 100 && sender.receipts.dropped == 0)
    }
}
