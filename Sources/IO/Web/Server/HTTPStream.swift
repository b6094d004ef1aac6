internal import CMicroHTTP
internal import Loops

/// An open-ended response. A client that stops reading is disconnected without affecting others.
///
/// Threads: the server's.
public final class HTTPStream {
    /// The default limit on a stream's unread bytes, not counting its initial backlog.
    public static let waitingBytesMax = 262_144

    private weak var exchange: HTTPExchange?
    private let pointer: OpaquePointer
    private let connection: HTTPConnection?
    let feed: HTTPFeed
    /// What is left of the initial backlog. It does not count towards the limit for slow readers.
    private var beginning: ArraySlice<UInt8>
    /// The positions in the feed that wait for the reader.
    private(set) var unread: Range<Int>
    private var isSuspended = false
    private var hasEnded = false
    /// Whether the stream's client is gone.
    var isOver = false

    init(
        _ exchange: HTTPExchange, _ pointer: OpaquePointer, _ connection: HTTPConnection?, _ beginning: [UInt8],
        _ feed: HTTPFeed
    ) {
        self.exchange = exchange
        self.pointer = pointer
        self.connection = connection
        self.feed = feed
        self.beginning = beginning[...]
        unread = feed.end..<feed.end
        if !beginning.isEmpty { connection?.wait(HTTPServer.transferMilliseconds) }
    }

    /// Sends some bytes on a stream that has its feed to itself.
    func write(_ bytes: [UInt8]) { feed.write(bytes, to: [self]) }

    /// Lets the reader have the feed up to `position`, or cuts it if that leaves it more than `room` bytes behind.
    func extend(to position: Int, room: Int) {
        if !isOver, !hasEnded {
            if beginning.isEmpty, unread.isEmpty { connection?.wait(HTTPServer.transferMilliseconds) }
            unread = unread.lowerBound..<position
            resume()
        }
        // A stream that has ended is cut too, because the feed keeps everything from its position on.
        guard !unread.isEmpty, position - unread.lowerBound > room else { return }
        unread = position..<position
        connection?.cut()
        end()
    }

    /// Ends the response after the bytes written so far.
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
        let waiting = beginning.isEmpty ? feed.bytes(at: unread) : beginning
        guard !waiting.isEmpty else {
            guard !hasEnded else { return -1 }
            connection?.deadline = .max
            isSuspended = true
            MHD_suspend_connection(pointer)
            return 0
        }
        let count = min(buffer.count, waiting.count)
        buffer.copyBytes(from: waiting.prefix(count))
        if beginning.isEmpty {
            unread = unread.dropFirst(count)
        } else {
            beginning = count < beginning.count ? beginning.dropFirst(count) : []
        }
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
