internal import Loops
internal import Messaging

/// Blocks the core thread until a socket or a mailbox has input.
final class LoopPoll {
    private let wakeup: Wakeup
    private let poll = SocketPoll()
    private let woken: SocketPoll.Place
    private let produced: SocketPoll.Place
    private let meshed: (control: SocketPoll.Place, data: SocketPoll.Place)?
    private(set) var turns: UInt64 = 0

    init(wakeup: Wakeup, port: ProducerPort, mesh: MeshPort?) {
        self.wakeup = wakeup
        woken = poll.add(wakeup)
        produced = port.add(to: poll)
        meshed = mesh?.add(to: poll)
    }

    func wait(milliseconds: Int, ignoresProducers: Bool) {
        poll.wait(milliseconds: milliseconds, ignoring: ignoresProducers ? produced : nil)
        turns += 1
        if poll.isReadable(woken) { wakeup.clear() }
    }

    /// Whether the last `wait` found the producers' socket readable. The two properties below say the same of the mesh
    /// sockets. A turn skips a socket that was not, because each read is a system call.
    var producersWait: Bool { poll.isReadable(produced) }
    var controlWaits: Bool { meshed.map { poll.isReadable($0.control) } ?? false }
    var dataWaits: Bool { meshed.map { poll.isReadable($0.data) } ?? false }
}
