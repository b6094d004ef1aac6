import Codes
import Foundation
import Loops
import Messaging
import Testing

/// Each usual mistake of a client, with real sockets: the reason is there at once, and says whose and from where.
@Suite struct RefusalTests {
    private let context = MessagingContext()
    private let producers: TemporaryDirectory
    private let own: Certificate
    private let authenticator: Authenticator
    private let port: ProducerPort
    private let refused = Lock<[RefusedConnection]>([])

    init() throws {
        producers = try TemporaryDirectory()
        let nodes = try TemporaryDirectory()
        own = try Certificate.generate(name: "n1", role: .node)
        try own.write(directory: nodes.path)
        let partner = try Certificate.generate(name: "partner", role: .admin)
        try partner.write(directory: producers.path)
        let domains = [
            Authenticator.Domain("producers", try AllowList([.producer: producers.path]), roles: [.producer]),
            Authenticator.Domain("nodes", try AllowList([.node: nodes.path]), roles: [.node]),
        ]
        let record: @Sendable (RefusedConnection) -> Void = { [refused] connection in
            refused.withLock { $0.append(connection) }
        }
        authenticator = try Authenticator(context: context, domains: domains, whenRefused: record)
        port = try ProducerPort(
            context: context, endpoint: "tcp://127.0.0.1:*", security: .server(certificate: own, domain: "producers"))
        port.whenRefused = record
    }

    /// Connects, and gives the first refusal that the node notes.
    private func refusal(_ security: Security) throws -> RefusedConnection? {
        var options = SocketOptions()
        options.lingerMilliseconds = 0
        options.security = security
        let socket = try Socket(.dealer, context: context, options: options)
        defer { socket.close() }
        try socket.connect(port.endpoint)
        return firstRefusal()
    }

    private func firstRefusal() -> RefusedConnection? {
        defer {
            port.close()
            authenticator.stop()
        }
        let poll = SocketPoll()
        _ = port.add(to: poll)
        _ = wait(poll) {
            _ = port.statistics
            return refused.withLock { !$0.isEmpty }
        }
        return refused.withLock { $0.first }
    }

    @Test func anUnknownKey() throws {
        let stranger = try Certificate.generate(name: "stranger", role: .producer)
        let found = try refusal(.client(certificate: stranger, serverKey: own.publicKey))
        #expect(found?.fault.code == .keyUnknown && found?.address == "127.0.0.1")
        #expect(found?.key == stranger.publicKey && found?.name == "")
    }

    @Test func aKeyForAnotherPort() throws {
        let found = try refusal(.client(certificate: own, serverKey: own.publicKey))
        #expect(found?.fault.code == .keyElsewhere && found?.name == "n1")
    }

    @Test func aCertificateThatSaysMoreThanItsPlace() throws {
        let partner = try Certificate.read(producers.path + "/partner.key_secret", secret: true)
        let found = try refusal(.client(certificate: partner, serverKey: own.publicKey))
        #expect(found?.fault.code == .certificateMisplaced && found?.fault.place.hasSuffix("/partner.key") == true)
    }

    @Test func aWrongServerKey() throws {
        let client = try Certificate.generate(name: "scores", role: .producer)
        let found = try refusal(.client(certificate: client, serverKey: client.publicKey))
        #expect(found?.fault.code == .serverKeyWrong && found?.fault.place == port.endpoint)
    }

    /// The greeting is sent by hand: a libzmq client that reads the node's first may leave without sending its own.
    @Test func noEncryption() throws {
        let client = try #require(RawConnection(port.endpoint))
        client.send(RawConnection.greeting("NULL"))
        withExtendedLifetime(client) { #expect(firstRefusal()?.fault.code == .encryptionDiffers) }
    }
}
