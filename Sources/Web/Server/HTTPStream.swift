internal import CMicroHTTP
internal import Loops

/// An open-ended answer. A client that stops reading is disconnected without affecting others.
///
/// Threads: the server's.
public final class HTTPStream {
    /// Most bytes that usually wait for its reader, besides those that the stream began with.
    public static let waitingBytesMax = 262_144

    private weak var exchange: HTTPExchange?
    private let pointer: OpaquePointer
    private let connection: HTTPConnection?
    /// It is a slice so that taking bytes from its front does not move the rest.
    private var waiting: ArraySlice<UInt8>
    /// How many waiting bytes belong to the initial backlog. They do not count towards the limit for slow readers.
    private var beginningBytes: Int
    private var isSuspended = false
    private var hasEnded = false
    /// Whether the stream's client is gone.
    var isOver = false

    init(
        _ exchange: HTTPExchange, _ pointer: OpaquePointer, _ connection: HTTPConnection?, _ beginning: [UInt8]
    ) {
        self.exchange = exchange
        self.pointer = pointer
        self.connection = connection
        (waiting, beginningBytes) = (beginning[...], beginning.count)
        if !beginning.isEmpty { connection?.wait(HTTPServer.transferMilliseconds) }
    }

    /// Sends some bytes; false when the reader was too slow, or is gone. `room` lets more bytes wait than usual.
    @discardableResult
    public func write(_ bytes: [UInt8], room: Int = 0) -> Bool {
        guard !isOver, !hasEnded else { return false }
        guard waiting.count - beginningBytes + bytes.count <= max(room, Self.waitingBytesMax) else {
            connection?.cut()
            end()
            return false
        }
        if waiting.isEmpty { connection?.wait(HTTPServer.transferMilliseconds) }
        waiting += bytes
        resume()
        return true
    }

    /// Ends the answer after the bytes written so far.
    public func end() {
        hasEnded = true
        resume()
    }

    private func resume() {
        guard isSuspended, !isOver else { return }
        isSuspended = false
        exchange?.resume()
    }

    /// Gives the library the next bytes.
    fileprivate func read(_ buffer: UnsafeMutableRawBufferPointer) -> Int {
        guard !waiting.isEmpty else {
            guard !hasEnded else { return -1 }
            connection?.deadline = .max
            isSuspended = true
            MHD_suspend_connection(pointer)
            return 0
        }
        let count = min(buffer.count, waiting.count)
        buffer.copyBytes(from: waiting.prefix(count))
        waiting = count < waiting.count ? waiting.dropFirst(count) : []
        beginningBytes = max(0, beginningBytes - count)
        // Progress renews the deadline, so a client that keeps reading is not cut even if the buffer never empties.
        connection?.wait(HTTPServer.transferMilliseconds)
        return count
    }
}

/// Called by the library for the next bytes of a stream.
func httpStreamRead(
    _ context: UnsafeMutableRawPointer?, _ position: UInt64, _ buffer: UnsafeMutablePointer<CChar>?, _ count: Int
) -> Int {
    guard let context, let buffer else { return -1 }
    let stream = Unmanaged<HTTPStream>.fromOpaque(context).takeUnretainedValue()
    return stream.read(UnsafeMutableRawBufferPointer(start: buffer, count: count))
}
