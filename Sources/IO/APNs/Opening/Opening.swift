internal import CarillonDelivery
internal import CarillonHTTP2
import CarillonPrimitives
internal import Codes
internal import Loops

/// A connection being opened. `AddressRace` decides which addresses to try, and this class holds the sockets.
///
/// Threads: one, the loop that owns it.
final class Opening {
    typealias Connect = (SocketAddress) throws(Fault) -> ClientConnection

    /// The connection that won the race, with the events it has produced so far. It stays in the poller, because
    /// adding it again could fail; its new owner must `change` its tag.
    struct Winner {
        let address: SocketAddress
        let connection: ClientConnection
        let events: [ClientEvent]
        /// How many other attempts reached the peer and were closed unused.
        let spared: Int
    }

    private struct Runner {
        let tag: UInt64
        let address: SocketAddress
        let connection: ClientConnection
        var waitsForWrite = true
    }

    /// The TCP segment size that fits IPv6's minimum MTU of 1280 bytes. Tunnels often carry little more, and firewalls
    /// drop the ICMP messages that report it, so with larger segments large requests might never arrive.
    static let segmentBytes = 1220
    /// The segment size for requests that still get stuck: every IPv4 host accepts packets of 576 bytes.
    static let leastSegmentBytes = 536

    /// How many low bits of a socket's poller tag hold the `Opening`'s tag. The bits above them number its attempts.
    private static let tagBits: UInt64 = 48

    private let tag: UInt64
    private let endpoint: APNsEndpoint
    private let memory: AddressMemory
    private let poller: Poller
    private let connect: Connect
    private var race: AddressRace<SocketAddress>?
    private var runners: [Runner] = []
    private var started: UInt64 = 0
    /// The fault to report if all attempts fail.
    private var problem: Fault

    /// Creates an opening that waits for `resolved`. `tag` must be below 2^48 and unique within the poller.
    init(tag: UInt64, endpoint: APNsEndpoint, memory: AddressMemory, poller: Poller, connect: @escaping Connect) {
        self.tag = tag
        self.endpoint = endpoint
        self.memory = memory
        self.poller = poller
        self.connect = connect
        problem = Fault(.apnsUnreachable, "no address", at: endpoint.authority)
    }

    /// Extracts the tag of the `Opening` from the poller tag of one of its sockets.
    static func tag(of descriptorTag: UInt64) -> UInt64 { descriptorTag & (1 << tagBits - 1) }

    /// Whether the addresses of the host are known.
    var isResolved: Bool { race != nil }

    /// When `advance` is due.
    var nextDeadline: BootTime? { race?.nextDeadline }

    /// Starts the race with the addresses from the DNS lookup.
    func resolved(_ addresses: [SocketAddress], _ now: Moment) {
        race = AddressRace(memory.order(addresses, of: endpoint, now))
    }

    /// Starts the attempts that are due; returns a fault once all have failed. `mayOpenBeside` is whether the
    /// connection rate limit allows a parallel attempt now.
    func advance(_ now: Moment, mayOpenBeside: Bool) -> Fault? {
        while let step = race?.step(now: now, mayOpenBeside: mayOpenBeside) {
            switch step {
            case .open(let address): open(address, now)
            case .drop(let address): drop(address, now)
            }
        }
        return race?.isLost == true ? endpoint.attributed(problem) : nil
    }

    private func open(_ address: SocketAddress, _ now: Moment) {
        started += 1
        do throws(Fault) {
            let runner = Runner(tag: tag | started << Self.tagBits, address: address, connection: try connect(address))
            guard poller.addIfPossible(runner.connection.descriptor, tag: runner.tag, writable: true) else {
                close(runner)
                throw Fault(
                    .connectFailed, "cannot watch the socket; raise fs.epoll.max_user_watches", at: endpoint.authority)
            }
            runners.append(runner)
        } catch {
            fail(address, error, isHeard: false, now)
        }
    }

    private func drop(_ address: SocketAddress, _ now: Moment) {
        memory.update(endpoint) { $0.failed(address, now: now) }
        for runner in runners where runner.address == address { close(runner) }
        runners.removeAll { $0.address == address }
    }

    private func fail(_ address: SocketAddress, _ fault: Fault, isHeard: Bool, _ now: Moment) {
        // Prefer the fault of a peer that responded, which is more informative.
        if isHeard || problem.code == .apnsUnreachable { problem = fault }
        memory.update(endpoint) { book in
            if isHeard { book.noteNotServing(address, now: now) } else { book.failed(address, now: now) }
        }
        race?.failed(address, isHeard: isHeard)
    }

    private func close(_ runner: Runner) {
        poller.remove(runner.connection.descriptor)
        var events: [ClientEvent] = []
        runner.connection.close(into: &events)
    }

    /// Continues the handshake on a socket that the poller reported. Returns the connection if it is now established.
    /// Otherwise returns nil, and the caller must call `advance`.
    func ready(_ readiness: Poller.Readiness, _ now: Moment) -> Winner? {
        guard let at = runners.firstIndex(where: { $0.tag == readiness.tag }) else { return nil }
        let runner = runners[at]
        var events: [ClientEvent] = []
        runner.connection.ready(readable: readiness.readable, writable: readiness.writable, into: &events)
        if case .connected = events.first { return win(at, events, now) }
        if case .closed(let fault) = events.last {
            poller.remove(runner.connection.descriptor)
            runners.remove(at: at)
            let fault = fault ?? Fault(.apnsUnreachable, at: endpoint.authority)
            fail(runner.address, fault, isHeard: runner.connection.isHeard, now)
            return nil
        }
        race?.noteReceived(runner.address)
        if runner.connection.wantsWrite != runner.waitsForWrite {
            runners[at].waitsForWrite = runner.connection.wantsWrite
            poller.change(runner.connection.descriptor, tag: runner.tag, writable: runner.connection.wantsWrite)
        }
        return nil
    }

    private func win(_ at: Int, _ events: [ClientEvent], _ now: Moment) -> Winner {
        let winner = runners.remove(at: at)
        let slower = race?.overtaken(by: winner.address) ?? []
        memory.update(endpoint) { book in
            for address in slower { book.failed(address, now: now) }
            book.served(winner.address)
        }
        let spared = runners.count { $0.connection.isHeard }
        end()
        return Winner(address: winner.address, connection: winner.connection, events: events, spared: spared)
    }

    /// Ends the opening after its timeout, and marks the addresses being tried as failed. Returns the fault to report.
    func timeOut(_ now: Moment) -> Fault {
        defer { end() }
        for runner in runners { memory.update(endpoint) { $0.failed(runner.address, now: now) } }
        if runners.contains(where: \.connection.awaitsTunnel) {
            let detail: String = "CONNECT \(endpoint.authority): the proxy did not respond in time"
            return endpoint.attributed(Fault(.proxyRefused, detail))
        }
        let isHeard: Bool = runners.contains(where: \.connection.isHeard)
        return isHeard ? endpoint.connectTimeout : endpoint.attributed(endpoint.connectTimeout)
    }

    /// Closes all attempts in progress, and tries no more addresses.
    func end() {
        for runner in runners { close(runner) }
        runners = []
        race = AddressRace([])
    }
}
