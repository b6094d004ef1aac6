import Codes
import Loops

/// Tries out whether the process has room for a client. libzmq aborts when a context's first socket finds no descriptor
/// or thread for its I/O, so it must not be the one that finds out. Other threads can still take the room afterwards.
enum Headroom {
    static let noDescriptors = Fault(.outOfResources, "too few file descriptors are left")
    static let noThreads = Fault(.outOfResources, "no more threads can be started")

    /// A client with a context of its own keeps about ten descriptors, and needs some more while it starts.
    private static let descriptors = 16
    /// A client has one thread and libzmq two. One is added because a thread counts a little beyond its join.
    private static let threads = 4

    /// Takes what a client needs, all at once, and gives it back.
    static func check() throws(Fault) {
        let wakeups = (0..<descriptors).compactMap { _ in Wakeup.ifPossible() }
        guard wakeups.count == descriptors else { throw noDescriptors }
        let end = wakeups[0]
        let started = (0..<threads).map { _ in LoopThread(name: "carillon-trial", wakeup: end) }
            .filter { $0.startIfPossible { end.wait() } }
        end.signal()
        for thread in started { thread.join() }
        guard started.count == threads else { throw noThreads }
    }
}
