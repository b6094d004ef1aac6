internal import CLinux
public import Loops

/// Waits for a handful of sockets and wake-ups at once.
///
/// `zmq_poll` queries every socket's state before and after the wait, at two system calls each. This queries only those
/// that may have changed. A socket's descriptor signals a change unless a call on the socket has consumed the signal,
/// so a socket that was used is queried once more before the wait (`Socket.isSettled`).
///
/// Threads: the owner of the sockets.
public final class SocketPoll {
    /// Identifies an entry of the poll.
    public struct Place: Sendable, Hashable {
        fileprivate let index: Int
    }

    private struct Entry {
        /// The ZeroMQ socket to watch, or nil if the entry is a plain file descriptor.
        let socket: Socket?
        let descriptor: Int32
        var isReadable = false
    }

    private var entries: [Entry] = []
    private var items: [pollfd] = []

    /// Creates an empty poll.
    public init() {}

    /// Waits for messages of `socket` from now on.
    public func add(_ socket: Socket) -> Place { add(Entry(socket: socket, descriptor: socket.descriptor)) }

    /// Waits for `wakeup` from now on; the caller clears it.
    public func add(_ wakeup: Wakeup) -> Place { add(descriptor: wakeup.descriptor) }

    /// Waits for a descriptor to become readable from now on.
    public func add(descriptor: Int32) -> Place { add(Entry(socket: nil, descriptor: descriptor)) }

    private func add(_ entry: Entry) -> Place {
        entries.append(entry)
        items.append(pollfd(fd: entry.descriptor, events: Int16(POLLIN), revents: 0))
        return Place(index: entries.count - 1)
    }

    /// Waits up to `milliseconds` (-1: forever, 0: not at all) and returns whether anything is readable. The entry
    /// `ignored` neither ends the wait nor counts as readable.
    @discardableResult
    public func wait(milliseconds: Int, ignoring ignored: Place? = nil) -> Bool {
        var isAnyReadable = false
        for index in entries.indices {
            let entry = entries[index]
            let isWatched = index != ignored?.index && entry.socket?.isOpen != false
            // The kernel skips a negative descriptor.
            items[index].fd = isWatched ? entry.descriptor : -1
            let isReadable = isWatched && entry.socket.map { !$0.isSettled && $0.isReadable } == true
            entries[index].isReadable = isReadable
            isAnyReadable = isAnyReadable || isReadable
        }
        let end = Clock.monotonicNanoseconds() + Int64(Int32(clamping: milliseconds)) * 1_000_000
        var left = isAnyReadable ? 0 : Int32(clamping: milliseconds)
        // A socket also signals events other than messages, such as a new connection. The wait then continues.
        while poll(&items, nfds_t(items.count), left) >= 0 {
            if takeSignals() || isAnyReadable { return true }
            guard milliseconds >= 0 else { continue }
            left = Int32(clamping: (end - Clock.monotonicNanoseconds() + 999_999) / 1_000_000)
            guard left > 0 else { break }
        }
        return isAnyReadable
    }

    /// Updates the entries from the last `poll` call's results, and returns whether any has newly become readable.
    private func takeSignals() -> Bool {
        var isAnyReadable = false
        for index in items.indices where items[index].fd >= 0 && !entries[index].isReadable {
            let socket = entries[index].socket
            let isReadable = items[index].revents != 0 && socket?.isReadable ?? true
            entries[index].isReadable = isReadable
            socket?.wasFoundEmpty = !isReadable
            isAnyReadable = isAnyReadable || isReadable
        }
        return isAnyReadable
    }

    /// Whether the last `wait` found this entry readable.
    public func isReadable(_ place: Place) -> Bool { entries[place.index].isReadable }
}
