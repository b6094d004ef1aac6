import Loops
import Testing

@testable import Messaging

/// Whatever strangers send, an honest producer on the same port notices nothing.
@Suite struct HostilePeerTests {
    private final class World {
        let context = MessagingContext()
        let port: ProducerPort
        let honest: Socket
        private var sent = 0

        init(heartbeatMilliseconds: Int32 = 5000) throws {
            var options = SocketOptions()
            options.handshakeMilliseconds = 300
            options.heartbeatMilliseconds = heartbeatMilliseconds
            port = try ProducerPort(
                context: context, endpoint: "tcp://127.0.0.1:*", security: .insecure, options: options)
            var own = SocketOptions()
            own.lingerMilliseconds = 0
            honest = try Socket(.dealer, context: context, options: own)
            try honest.connect(port.endpoint)
        }

        deinit { port.close() }

        /// Sends and receives one message of the honest producer, and answers it.
        func honestRoundTrip() -> Bool {
            sent += 1
            let message = [bytes("CRL1"), bytes("header \(sent)"), bytes("payload")]
            guard wait(until: { honest.send(message) == .sent }) else { return false }
            var answered = false
            _ = wait {
                _ = port.receive(budget: 64) { received in
                    guard received.frames == message else { return }
                    answered = port.send([bytes("ack")], to: received.identity) == .sent
                }
                return answered
            }
            return answered && receive(honest) == [bytes("ack")]
        }
    }

    @Test(arguments: [
        [0, 1, 2], [UInt8](repeating: 0xff, count: 64), RawConnection.greeting("PLAIN"),
        RawConnection.greeting("CURVE"), RawConnection.greeting("NULL") + [0, 5, 1, 2, 3, 4, 5],
        RawConnection.greeting("NULL") + [4, 200] + [UInt8](repeating: 7, count: 200),
    ])
    func garbageIsCountedAndForgotten(garbage: [UInt8]) throws {
        let world = try World()
        #expect(world.honestRoundTrip())
        let stranger = try #require(RawConnection(world.port.endpoint))
        stranger.send(garbage)
        #expect(wait { stranger.isClosed })
        #expect(wait { world.port.statistics.handshakesFailed + world.port.statistics.disconnected > 0 })
        #expect(world.honestRoundTrip())
    }

    /// Without ZAP libzmq takes such a beginning for its oldest protocol, which knows no handshake, and goes on
    /// waiting. With CURVE it is cut off (`AuthenticatorTests`).
    @Test(arguments: HostilePeerTests.otherProtocols)
    func otherProtocolsHoldNothingButTheirConnection(text: String) throws {
        let world = try World()
        let stranger = try #require(RawConnection(world.port.endpoint))
        stranger.send(bytes(text))
        #expect(wait { world.port.statistics.accepted == 2 })
        #expect(world.honestRoundTrip() && !stranger.isClosed)
        #expect(world.port.statistics.received == 1)
    }

    static let otherProtocols = ["CRL1{}", "GET / HTTP/1.1\r\nHost: x\r\n\r\n", "SSH-2.0-OpenSSH_9.2\r\n"]

    @Test func halfAHandshakeTimesOut() throws {
        let world = try World()
        for bytes in [[], RawConnection.greeting("NULL").prefix(20).map { $0 }, RawConnection.greeting("NULL")] {
            let stranger = try #require(RawConnection(world.port.endpoint))
            stranger.send(bytes)
            #expect(wait { stranger.isClosed })
        }
        #expect(wait { world.port.statistics.handshakesFailed == 3 })
        #expect(world.honestRoundTrip())
    }

    @Test func aPortScanIsCounted() throws {
        let world = try World()
        for _ in 0..<20 { _ = try #require(RawConnection(world.port.endpoint)) }
        #expect(wait { world.port.statistics.accepted >= 20 && world.port.statistics.disconnected >= 20 })
        #expect(world.honestRoundTrip())
    }

    private func greeted(_ world: World) throws -> RawConnection {
        let stranger = try #require(RawConnection(world.port.endpoint))
        let before = world.port.statistics.handshakesSucceeded
        stranger.send(RawConnection.greeting("NULL"))
        stranger.send(RawConnection.ready)
        // libzmq takes a message that arrives before its own READY has left for a violation.
        #expect(wait { world.port.statistics.handshakesSucceeded > before } && !stranger.isClosed)
        return stranger
    }

    @Test func aFrameOfAGigabyteCutsItsConnectionBeforeItIsStored() throws {
        let world = try World()
        #expect(world.honestRoundTrip())
        let stranger = try greeted(world)
        stranger.send([2, 0, 0, 0, 0, 0x40, 0, 0, 0] + [UInt8](repeating: 1, count: 1000))
        #expect(wait { stranger.isClosed })
        #expect(wait { world.port.statistics.disconnected == 1 })
        #expect(world.honestRoundTrip())
    }

    @Test func emptyMessagesArriveAsSuch() throws {
        let world = try World()
        let stranger = try greeted(world)
        stranger.send([0, 0])
        var frames: [[UInt8]] = []
        #expect(wait { world.port.receive(budget: 1) { frames = $0.frames } == 1 })
        #expect(frames == [[]] && !stranger.isClosed)
        #expect(world.honestRoundTrip())
    }

    @Test func tooManyFramesAreCounted() throws {
        let world = try World()
        let stranger = try greeted(world)
        stranger.send([UInt8](repeating: 0, count: 0) + (0..<400).flatMap { _ in [1, 1, 0x41] as [UInt8] } + [0, 0])
        #expect(wait { world.port.receive(budget: 1) { _ in } == 1 })
        #expect(world.port.statistics.tooManyFrames == 1 && world.port.statistics.received == 0)
        #expect(!stranger.isClosed)
        #expect(world.honestRoundTrip())
    }

    @Test func anUnfinishedMessageIsNeverSeen() throws {
        let world = try World()
        do {
            let stranger = try greeted(world)
            stranger.send([1, 4] + bytes("CRL1") + [0, 50, 0x7b])
            #expect(world.honestRoundTrip())
            #expect(!stranger.isClosed)
        }
        #expect(wait { world.port.statistics.disconnected == 1 })
        #expect(world.honestRoundTrip())
        #expect(world.port.receive(budget: 1) { _ in } == 0)
    }

    /// Nothing is read of a second connection with an identity. When libzmq had stopped reading it, the first heartbeat
    /// after its end ended the process.
    @Test func whoFillsAQueueThatNobodyReadsAndGoesEndsNothing() throws {
        let world = try World(heartbeatMilliseconds: 50)
        var options = SocketOptions()
        options.routingID = bytes("twin")
        (options.lingerMilliseconds, options.sendHighWater) = (0, 0)
        let first = try Socket(.dealer, context: world.context, options: options)
        try first.connect(world.port.endpoint)
        #expect(wait { first.send([bytes("x")]) == .sent } && wait { world.port.receive(budget: 1) { _ in } == 1 })
        let second = try Socket(.dealer, context: world.context, options: options)
        try second.connect(world.port.endpoint)
        #expect(wait { world.port.statistics.handshakesSucceeded == 3 })
        for _ in 0..<15_000 { _ = second.send([[]]) }
        #expect(wait { world.port.loads().contains { $0.connection == nil && $0.waitingBytes > 25_000 } })
        second.close()
        #expect(wait { world.port.statistics.disconnected == 1 })
        let end = Clock.bootMilliseconds() + 150
        #expect(wait { Clock.bootMilliseconds() > end })
        #expect(world.honestRoundTrip())
        withExtendedLifetime(first) {}
    }

    /// What a client had sent when its node died comes first when the node is back, and before it reads anything.
    @Test func whatNobodyCouldReadYetIsHeldAgainstNobody() throws {
        let world = try World()
        let client = try Socket(.dealer, context: world.context)
        try client.connect(world.port.endpoint)
        for _ in 0..<3000 { #expect(wait { client.send([[UInt8](repeating: 0x41, count: 1000)]) == .sent }) }
        // Before the first message is queued, the bytes of the handshake would count.
        #expect(wait { world.port.socket.isReadable })
        #expect(wait { world.port.loads().contains { $0.connection == nil } })
        let end = Clock.bootMilliseconds() + 200
        #expect(wait { world.port.loads().contains { $0.waitingBytes > 0 } || Clock.bootMilliseconds() > end })
        #expect(world.port.loads().allSatisfy { $0.waitingBytes == 0 })
        var count = 0
        #expect(
            wait {
                count += world.port.receive(budget: 1000) { _ in }; return count == 3000
            })
    }

    @Test func responsesThatNobodyTakesAreCountedInBytes() throws {
        let world = try World()
        var options = SocketOptions()
        options.receiveHighWater = 1
        let client = try Socket(.dealer, context: world.context, options: options)
        try client.connect(world.port.endpoint)
        #expect(wait { client.send([bytes("x")]) == .sent })
        var identity: [UInt8] = []
        #expect(wait { world.port.receive(budget: 1) { identity = $0.identity } == 1 })
        let response = [UInt8](repeating: 0x41, count: 60_000)
        for _ in 0..<500 { #expect(world.port.send([response], to: identity) == .sent) }
        #expect(world.port.loads().contains { $0.connection != nil && $0.waitingBytes > 5_000_000 })
        var taken = 0
        var buffer = Multipart()
        #expect(
            wait {
                while client.receive(into: &buffer) == .received { taken += 1 }
                return taken == 500 && world.port.loads().allSatisfy { $0.waitingBytes < 5_000 }
            })
    }

    @Test func aProducerThatTakesNoResponsesIsCutBeforeThePortCloses() throws {
        let world = try World()
        var options = SocketOptions()
        options.receiveHighWater = 1
        let client = try Socket(.dealer, context: world.context, options: options)
        try client.connect(world.port.endpoint)
        #expect(wait { client.send([bytes("x")]) == .sent })
        var identity: [UInt8] = []
        #expect(wait { world.port.receive(budget: 1) { identity = $0.identity } == 1 })
        for _ in 0..<500 { world.port.send([[UInt8](repeating: 0x41, count: 60_000)], to: identity) }
        world.port.close()
        withExtendedLifetime(client) { #expect(world.port.statistics.cut == 1) }
    }

    @Test func responsesToThoseWhoAreGoneAreCounted() throws {
        let world = try World()
        #expect(world.port.send([bytes("x")], to: bytes("nobody")) == .unreachable)
        #expect(world.port.statistics.sendsUnreachable == 1)
    }
}
