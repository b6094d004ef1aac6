import Loops
import Messaging
import Testing

@testable import CarillonClient

/// What was meant for a node that the client has left must not reach it much later.
@Suite struct LeavingTests {
    @Test func theKernelGivesUpSoonAfterTheSessionIfThereIsAnotherNode() throws {
        func limit(_ settings: ProducerSettings) throws -> Int32? {
            try ClientLoop.options(settings, settings.nodes[0]).retransmitMilliseconds
        }
        var two = settings("tcp://127.0.0.1:1", "tcp://127.0.0.1:2")
        #expect(try limit(two) == 3500)
        two.silenceMilliseconds = 100
        #expect(try limit(two) == 2500)
        #expect(try limit(settings("tcp://127.0.0.1:1")) == nil)
    }

    @Test func anAbandonedSocketKeepsNothingToSend() throws {
        let start = Clock.bootMilliseconds()
        // The context's end waits for what its sockets still have to send.
        do {
            var options = SocketOptions()
            options.lingerMilliseconds = 30_000
            let socket = try Socket(.dealer, context: MessagingContext(), options: options)
            try socket.connect("tcp://127.0.0.1:1")
            #expect(socket.send([[1]]) == .sent)
            socket.abandon()
        }
        #expect(Clock.bootMilliseconds() - start < 20_000)
    }
}
