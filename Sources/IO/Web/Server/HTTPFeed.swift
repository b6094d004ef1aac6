/// The unread bytes of a group of streams. They are stored once, however many streams there are, so a stalled stream
/// takes no buffer space from the others. A position is an offset into all bytes that were ever written.
///
/// Threads: the server's.
final class HTTPFeed {
    /// How far a stream may fall behind before it is cut, in bytes.
    private let room: Int
    /// The most recently written bytes, which some stream has yet to read. As a slice, its front is dropped without
    /// moving the rest.
    private var kept: ArraySlice<UInt8> = []
    /// The position of the next byte that is written.
    private(set) var end = 0

    init(room: Int = HTTPStream.waitingBytesMax) { self.room = room }

    /// Appends bytes for the streams, and drops those that all have read. `streams` must be all the streams of this
    /// feed.
    func write(_ bytes: [UInt8], to streams: some Sequence<HTTPStream>) {
        var oldest = end
        for stream in streams {
            stream.extend(to: end + bytes.count, room: room)
            if let position = stream.unread.first { oldest = min(oldest, position) }
        }
        kept = oldest < end ? kept.suffix(end - oldest) : []
        kept += bytes
        end += bytes.count
    }

    /// The bytes at these positions, which a stream has not read yet.
    func bytes(at positions: Range<Int>) -> ArraySlice<UInt8> {
        kept.suffix(end - positions.lowerBound).prefix(positions.count)
    }
}
