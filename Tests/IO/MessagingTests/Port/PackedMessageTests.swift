import Testing

@testable import Messaging

@Suite final class PackedMessageTests {
    private let context = MessagingContext()
    private let port: ProducerPort
    private let message = [bytes("CRL1"), bytes("{}"), []]

    init() throws { port = try ProducerPort(context: context, endpoint: "tcp://127.0.0.1:*", security: .insecure) }

    deinit { port.close() }

    private func connect() throws -> Socket {
        var options = SocketOptions()
        options.lingerMilliseconds = 0
        let socket = try Socket(.dealer, context: context, options: options)
        try socket.connect(port.endpoint)
        return socket
    }

    /// The frames that the port has read, and those on the wire when it sends them back.
    private func echo(_ frames: [[UInt8]], on socket: Socket) throws -> (read: [[UInt8]], returned: [[UInt8]]?) {
        try #require(wait(until: { socket.send(frames) == .sent }))
        var read: [[UInt8]] = []
        _ = wait {
            port.receive(budget: 1) {
                read = $0.frames
                port.send(read, to: $0.identity)
            } == 1
        }
        return (read, receive(socket))
    }

    @Test func onlyAClientThatPacksGetsPackedResponses() throws {
        let (packing, plain, packed) = (try connect(), try connect(), [bytes("CRLP\0\u{4}CRL1\0\u{2}{}\0\0")])
        #expect(PackedFrames.pack(message) == packed)
        for _ in 0..<100 {
            #expect(try echo(packed, on: packing) == (message, packed))
            #expect(try echo(message, on: packing) == (message, packed))
            #expect(try echo(message, on: plain) == (message, message))
        }
    }

    @Test func aLeftoverOfAClosedConnectionDoesNotSpeakForTheNextOnItsDescriptor() {
        var table = ConnectionTable()
        table.accepted(7, from: nil, at: 0)
        table.noteReceived(1, of: "former", as: [1], on: 7)
        _ = table.read(1, bytes: 10, wasPacked: true)
        table.noteReceived(2, of: "next", as: [2], on: 7)
        #expect(table.open[7]?.packs == false)
    }

    @Test(arguments: [(7_994, true), (7_995, false)]) func aLargeMessageKeepsItsFrames(size: Int, fits: Bool) throws {
        let frames = [[UInt8](repeating: 7, count: size)]
        #expect((PackedFrames.pack(frames) != frames) == fits)
        #expect(try echo(PackedFrames.pack(frames), on: connect()).read == frames)
    }

    @Test(arguments: ["CRLP", "CRLP\0", "CRLP\0\u{2}a", "CRLP\0\u{1}a\0", "CRLP\0\0\0\0\0\0\0\0"])
    func aBrokenOneIsLeftForTheDecoderToRefuse(text: String) throws {
        #expect(try echo([bytes(text)], on: connect()) == ([bytes(text)], [bytes(text)]))
    }

    @Test func aJoinedFrameIsReadWholeAndInOrder() throws {
        let (socket, messages) = (try connect(), (0..<100).map { [bytes("CRL1"), bytes("\($0)")] })
        var frame = JoinedFrame()
        for message in messages { try #require(frame.add(message) == true) }
        try #require(wait(until: { socket.send([frame.bytes]) == .sent }))
        var (read, identity): ([[[UInt8]]], [UInt8]) = ([], [])
        _ = wait { port.receive(budget: 1) { (read, identity) = (read + [$0.frames], $0.identity) } == 100 }
        #expect(read == messages && port.joins(identity))
        #expect(port.send(joined: frame, to: identity) == .sent)
        #expect(receive(socket) == [frame.bytes])
        #expect(port.statistics.received == 100 && port.statistics.sent == 100)
    }

    @Test(arguments: [(7_988, true), (7_989, false)]) func aJoinedFrameHasALimit(size: Int, fits: Bool) {
        var frame = JoinedFrame()
        let wasAdded = frame.add([[UInt8](repeating: 7, count: size)])
        #expect(wasAdded == fits && frame.bytes.count == (fits ? 8_000 : 4))
    }

    @Test(arguments: ["CRLJ", "CRLJ\0", "CRLJ\0\u{2}a", "CRLJ\0\u{1}a\0"])
    func aBrokenJoinedFrameIsLeftForTheDecoderToRefuse(text: String) throws {
        #expect(try echo([bytes(text)], on: connect()) == ([bytes(text)], [bytes(text)]))
    }
}
