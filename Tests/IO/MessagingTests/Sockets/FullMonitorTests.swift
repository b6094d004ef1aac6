import Loops
import Messaging
import Testing

/// Events of connections wait to be read, and there may be more of them than the queue takes.
@Suite struct FullMonitorTests {
    /// libzmq's thread waits for room in the queue while it holds what stopping needs: a port whose owner was busy
    /// while many came and went could not be closed, and its node never ended.
    @Test func aPortClosesThoughNobodyHasReadWhatHappened() throws {
        let (endpoint, mayClose, closed) = (Lock(""), Lock(false), Lock(false))
        let thread = LoopThread(name: "busy-owner")
        thread.start {
            let context = MessagingContext()
            guard let port = try? ProducerPort(context: context, endpoint: "tcp://127.0.0.1:*", security: .insecure)
            else { return }
            endpoint.withLock { $0 = port.endpoint }
            _ = wait { mayClose.withLock { $0 } }
            port.close()
            closed.withLock { $0 = true }
        }
        #expect(wait { endpoint.withLock { !$0.isEmpty } })
        let address = endpoint.withLock { $0 }
        // Each is accepted and disconnected: two events, and 11,000 find room.
        for _ in 0..<5800 { _ = RawConnection(address) }
        mayClose.withLock { $0 = true }
        #expect(wait { closed.withLock { $0 } })
    }
}
