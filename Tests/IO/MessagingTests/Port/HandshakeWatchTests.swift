import Codes
import Testing

@testable import Messaging

/// The events are those that libzmq 4.3.4 gives for each mistake, in its order.
@Suite struct HandshakeWatchTests {
    private func codes(_ events: [SocketMonitor.Event]) -> [Code] {
        var watch = HandshakeWatch("tcp://0.0.0.0:7400")
        return events.compactMap { watch.observe($0, from: "10.0.0.7") }.map { refused in
            #expect(refused.address == "10.0.0.7" && refused.fault.place == "tcp://0.0.0.0:7400")
            return refused.fault.code
        }
    }

    @Test func theReasonBelongsToTheConnectionThatEndsNext() {
        let events: [SocketMonitor.Event] = [
            .accepted(descriptor: 7), .accepted(descriptor: 8), .handshakeFailed(.wrongServerKey),
            .disconnected(descriptor: 8), .handshakeSucceeded, .disconnected(descriptor: 7),
        ]
        #expect(codes(events) == [.serverKeyWrong])
        #expect(
            codes([.accepted(descriptor: 7), .handshakeFailed(.otherMechanism), .disconnected(descriptor: 7)])
                == [.encryptionDiffers])
    }

    @Test func whoEndsWithoutAReasonAndWithoutAHandshakeSpokeNoZeroMQ() {
        #expect(codes([.accepted(descriptor: 7), .disconnected(descriptor: 7)]) == [.notZeroMQ])
        #expect(codes([.accepted(descriptor: 7), .handshakeSucceeded, .disconnected(descriptor: 7)]) == [])
    }

    @Test func aHandshakeThatBreaksOffIsReported() {
        #expect(
            codes([.accepted(descriptor: 7), .handshakeFailed(.brokenOff), .disconnected(descriptor: 7)]) == [
                .handshakeBrokenOff
            ])
    }

    @Test func refusedKeysThatLeaveLaterAreNotTakenForAnotherProtocol() {
        let events: [SocketMonitor.Event] = [
            .accepted(descriptor: 7), .accepted(descriptor: 8), .handshakeRefused(status: 400),
            .handshakeRefused(status: 400), .disconnected(descriptor: 7), .disconnected(descriptor: 8),
        ]
        #expect(codes(events) == [])
    }

    @Test func whatTheZAPHandlerTellsHasNoSecondLine() {
        #expect(codes([.accepted(descriptor: 7), .handshakeRefused(status: 400), .disconnected(descriptor: 7)]) == [])
        #expect(codes([.handshakeFailed(.wrongServerKey), .disconnected(descriptor: 7)]) == [], "nobody saw it come")
    }
}
