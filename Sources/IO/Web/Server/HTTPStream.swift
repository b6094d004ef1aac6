internal import CMicroHTTP
internal import Loops

/// An open-ended response. A client that stops reading is disconnected without affecting others.
///
/// Threads: the server's.
package final class HTTPStream {
    /// The default limit on a stream's unread bytes, not counting its initial backlog.
    package static let waitingBytesMax = 262_144

    private weak var exchange: HTTPExchange?
    private let pointer: OpaquePointer
    private let connection: HTTPConnection?
    let feed: HTTPFeed
    /// The unsent rest of the bytes with which the stream was started. They do not count towards the feed's limit on
    /// unread bytes.
    private var beginning: ArraySlice<UInt8>
    /// The positions in `feed` of the bytes that this stream has yet to send to its client.
    private(set) var unread: Range<Int>
    private var isSuspended = false
    private var hasEnded = false
    /// Whether libmicrohttpd is done with the request, because the stream has ended or its client is gone.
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

    /// Sends `bytes` to the client. Use it only if no other stream shares this stream's `feed`.
    func write(_ bytes: [UInt8]) { feed.write(bytes, to: [self]) }

    /// Makes the feed's bytes up to `position` available to this stream. Disconnects the client if that leaves more
    /// than `room` bytes unread.
    func extend(to position: Int, room: Int) {
        if !isOver, !hasEnded {
            if beginning.isEmpty, unread.isEmpty { connection?.wait(HTTPServer.transferMilliseconds) }
            unread = unread.lowerBound..<position
            resume()
        }
        // This also applies to a stream that has ended, because the feed must keep every byte from its position on.
        guard !unread.isEmpty, position - unread.lowerBound > room else { return }
        unread = position..<position
        connection?.cut()
        end()
    }

    /// Ends the response after the bytes written so far.
    package func end() {
        hasEnded = true
        resume()
    }

    private func resume() {
        guard isSuspended, !isOver else { return }
        isSuspended = false
        exchange?.resume()
    }

    /// Copies the stream's next bytes into libmicrohttpd's `buffer`, and returns their count. If there are none, it
    /// returns -1 once the stream has ended, and otherwise suspends the connection and returns 0.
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

/// libmicrohttpd's callback for the next bytes of a streaming response. `context` is the `HTTPStream`.
func httpStreamRead(
    _ context: UnsafeMutableRawPointer?, _ position: UInt64, _ buffer: UnsafeMutablePointer<CChar>?, _ count: Int
) -> Int {
    guard let context, let buffer else { return -1 }
    let stream = Unmanaged<HTTPStream>.fromOpaque(context).takeUnretainedValue()
    return stream.read(UnsafeMutableRawBufferPointer(start: buffer, count: count))
}
