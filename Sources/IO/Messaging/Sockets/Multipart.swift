internal import CLinux
internal import CZeroMQ

/// A received message. One value serves as the buffer for all receives of a socket.
///
/// Frames are copied out of libzmq, which costs about a tenth of a microsecond each and makes them ordinary values: the
/// next receive never changes an array that the caller kept.
public struct Multipart: Sendable {
    /// The state of the sender's connection when a message is read.
    package enum Sender: Sendable {
        case connected
        /// This first message is either from the open connection, or from a closed one that had its descriptor before.
        case uncertain
        /// The sender has closed the connection, or the network has lost it.
        case gone
        /// This node has shut the connection down.
        case cut
    }

    /// On a ROUTER, the routing identity of the sender, to which a response must be addressed.
    public private(set) var identity: [UInt8] = []
    /// The frames after the routing identity.
    public private(set) var frames: [[UInt8]] = []
    /// The sender's `Certificate.userID`, as the ZAP handler gave it; empty without CURVE.
    public private(set) var userID = ""
    /// The unique number that the ZAP handler gave the connection, or its descriptor without CURVE. The routing
    /// identity cannot serve this purpose, because clients may choose it.
    public private(set) var connection: UInt64 = 0
    /// The file descriptor on which the sender's connection was accepted, or -1 for an in-process sender. libzmq may
    /// have closed and reused it since.
    public private(set) var descriptor: Int32 = -1
    /// The sender's network address; empty when it is not known.
    public private(set) var peerAddress = ""
    /// Whether the sender is a REQ socket. Only an `unpacking` buffer finds that out.
    package private(set) var isFromRequestSocket: Bool = false
    /// Only a `ProducerPort` finds this out.
    package internal(set) var sender: Sender = .connected

    private(set) var count = 0
    /// The size of the message on the wire.
    private(set) var wireBytes = 0
    /// Whether the message came as one frame of `PackedFrames`.
    private(set) var wasPacked: Bool = false
    /// Whether it came in a `JoinedFrame`.
    private(set) var wasJoined: Bool = false
    /// The further messages of that frame, the next one last.
    private var following: [[UInt8]] = []
    private var framesMax: Int = 0
    private var unpacks: Bool = false
    private let wantsAddress: Bool
    /// The last `User-Id` property, cached to avoid parsing it again: consecutive messages often share a sender.
    private var origin: [CChar] = [0]

    /// Makes an empty buffer; `wantsAddress` also reads the peer's address, which costs a little.
    public init(wantsAddress: Bool = false) {
        self.wantsAddress = wantsAddress
    }

    /// An empty buffer that also takes `PackedFrames` and a `JoinedFrame`. Its reader must call `advance`.
    package static var unpacking: Multipart {
        var buffer = Multipart()
        buffer.unpacks = true
        return buffer
    }

    mutating func begin() {
        count = 0
        wasPacked = false
        wasJoined = false
        following = []
        wireBytes = 0
        peerAddress = ""
    }

    mutating func finish() {
        if frames.count > count { frames.removeLast(frames.count - count) }
    }

    /// Removes and returns the frames that a REQ socket puts before a message, and expects before the response: an
    /// empty one, which follows a request number with `ZMQ_REQ_CORRELATE`.
    mutating func takeEnvelope() -> [[UInt8]] {
        guard let end = frames.prefix(2).firstIndex(where: \.isEmpty) else { return [] }
        defer { frames.removeFirst(end + 1) }
        return Array(frames[...end])
    }

    mutating func setIdentity(_ body: UnsafeRawBufferPointer) {
        if !Self.same(identity, body) { identity = [UInt8](body) }
    }

    /// Adds the only frame of a message, or else the frames of the first message that is packed in it.
    mutating func append(whole body: UnsafeRawBufferPointer, framesMax: Int) {
        self.framesMax = framesMax
        guard unpacks, let messages = JoinedFrame.messages(in: body) else { return unpack(body) }
        following = messages.reversed()
        wasJoined = true
        _ = advance()
    }

    /// Moves on to the next message of a `JoinedFrame`. Returns false if there is none.
    package mutating func advance() -> Bool {
        guard let next = following.popLast() else { return false }
        count = 0
        next.withUnsafeBytes { unpack($0) }
        finish()
        return true
    }

    private mutating func unpack(_ body: UnsafeRawBufferPointer) {
        wasPacked = unpacks && PackedFrames.unpack(body, framesMax: framesMax) { append($0) }
        guard !wasPacked else { return }
        count = 0
        append(body)
    }

    /// Adds a frame. A short frame that equals the previous message's frame at the same index reuses its array, so the
    /// protocol's tag is not copied for every message.
    mutating func append(_ body: UnsafeRawBufferPointer) {
        if count == frames.count {
            frames.append([UInt8](body))
        } else if !Self.same(frames[count], body) {
            frames[count] = [UInt8](body)
        }
        count += 1
    }

    /// Adds a frame's size, with the overhead of ZMTP and CURVE, to `wireBytes`. Dropped frames count too.
    mutating func weigh(_ body: UnsafeRawBufferPointer) {
        wireBytes += Self.wireBytes(of: body.count, isEncrypted: !userID.isEmpty)
    }

    /// The size of a frame on the wire.
    static func wireBytes(of bodyBytes: Int, isEncrypted: Bool) -> Int {
        let byteCount = bodyBytes + (isEncrypted ? 33 : 0)
        return byteCount + (byteCount > 255 ? 9 : 2)
    }

    private static func same(_ frame: [UInt8], _ body: UnsafeRawBufferPointer) -> Bool {
        frame.count == body.count && body.count <= 16 && frame.indices.allSatisfy { frame[$0] == body[$0] }
    }

    mutating func readOrigin(of message: UnsafeMutablePointer<zmq_msg_t>) {
        if wantsAddress { Self.read("Peer-Address", of: message, into: &peerAddress) }
        guard let text = Self.property("User-Id", of: message) else {
            if !userID.isEmpty {
                userID = ""
                origin = [0]
            }
            descriptor = zmq_msg_get(message, ZMQ_SRCFD)
            connection = UInt64(truncatingIfNeeded: max(0, descriptor))
            return readSocketType(of: message)
        }
        guard strcmp(text, origin) != 0 else { return }
        origin = Array(UnsafeBufferPointer(start: text, count: strlen(text) + 1))
        (userID, connection) = Authenticator.parse(String(cString: text))
        descriptor = zmq_msg_get(message, ZMQ_SRCFD)
        readSocketType(of: message)
    }

    private mutating func readSocketType(of message: UnsafeMutablePointer<zmq_msg_t>) {
        guard unpacks else { return }
        isFromRequestSocket = Self.property("Socket-Type", of: message).map { strcmp($0, "REQ") == 0 } ?? false
    }

    private static func property(
        _ name: StaticString, of message: UnsafeMutablePointer<zmq_msg_t>
    ) -> UnsafePointer<CChar>? {
        // A `StaticString` is passed without copying; a `String` would be copied for every message.
        zmq_msg_gets(message, UnsafeRawPointer(name.utf8Start).assumingMemoryBound(to: CChar.self))
    }

    private static func read(
        _ name: StaticString, of message: UnsafeMutablePointer<zmq_msg_t>, into value: inout String
    ) {
        guard let text = property(name, of: message) else {
            if !value.isEmpty { value = "" }
            return
        }
        value = String(cString: text)
    }
}
