internal import CarillonAPI
internal import CarillonCluster
internal import CarillonConfiguration
internal import CarillonGateway
internal import CarillonMembership
internal import CarillonPipeline
import CarillonPrimitives
internal import CarillonTelemetry
internal import Codes
internal import LiveActivity
internal import Loops
internal import Messaging
internal import Wire

/// Exchanges messages with other nodes: maintains the connections, encodes and decodes frames, and checks each sender
/// against its connection's certificate. In a cluster of one it has no port and does nothing.
final class MeshTransport {
    /// How many control messages `takeControl` reads before it checks its time limit again.
    private static let controlStep = 64
    /// The time limit for one call of `takeControl`, during which producers wait. Only a misbehaving peer reaches it.
    private static let controlNanoseconds: Int64 = 5_000_000
    /// How often connections to former members are closed, in milliseconds.
    private static let sweepMilliseconds: Int64 = 5000

    private let mesh: MeshPort?
    /// The resource use and limits of other nodes' connections.
    private let members: Lock<QuotaTracker>
    private let core: NodeCore
    private let log: Logger
    private var isInsecure: Bool
    private let hasSharedKey: Bool
    private var outbox = MeshOutbox()
    private(set) var peers = MeshPeers()
    private var undecodables = UndecodableMessages()
    private var oldPeers = OldPeers()
    private var pingTimes = PingTimes()
    private var secrets: SecretWatch?
    private var setup: SetupWatch?
    private var meshSweepAt: BootTime = .zero
    /// The number of messages from other nodes that could not be decoded.
    private(set) var undecodable: UInt64 = 0
    /// The number of messages from other nodes whose claimed sender did not match their certificate.
    private(set) var impostors: UInt64 = 0

    init(mesh: MeshPort?, members: Lock<QuotaTracker>, core: NodeCore, log: Logger, settings: Settings) {
        self.mesh = mesh
        self.members = members
        self.core = core
        self.log = log
        hasSharedKey = !settings.keys.sharedNodeKey.isEmpty
        secrets = mesh.flatMap { SecretWatch($0, settings, log: log) }
        setup = mesh.map { SetupWatch(core, $0) }
        isInsecure = settings.cluster.insecure
    }

    /// The highest minor version of the mesh protocol that this node speaks.
    private var meshMinor: UInt8 { core.description.minor }

    func use(_ settings: Settings) { isInsecure = settings.cluster.insecure }

    func close() { mesh?.close() }

    // MARK: Receiving

    /// Handles waiting control messages; returns whether there were any.
    func takeControl(now: Moment) -> Bool {
        guard let mesh else { return false }
        let end = Clock.monotonicNanoseconds() + Self.controlNanoseconds
        var taken = 0
        while true {
            let count = takeControlStep(of: mesh, now: now)
            taken += count
            guard count == Self.controlStep, Clock.monotonicNanoseconds() < end else { return taken > 0 }
        }
    }

    private func takeControlStep(of mesh: MeshPort, now: Moment) -> Int {
        mesh.receiveControl(budget: Self.controlStep) { message in
            switch MeshFrame.decodeControl(message.bytes, as: meshMinor) {
            case .failure(let fault): complain(fault, about: message, now: now)
            case .success(let (header, control)):
                guard isSender(message.name, header, control) else {
                    return noteImpostor(message.name, header, now: now)
                }
                peers.noteReceived(header, from: core.knownName(of: header.sender))
                if !oldPeers.isEmpty { oldPeers.forget(name(of: header, message)) }
                setup?.received(control, header, in: message, now: now.boot.milliseconds)
                let leaps = core.counters.leaps
                let unheard = core.counters.unheard
                core.handle(.control(control, header), now: now)
                if core.counters.leaps != leaps { noteLeap(name(of: header, message), now: now) }
                if core.counters.unheard != unheard { noteUnheard(name(of: header, message), now: now) }
                if case .membership(.ack(let sequence, _)) = control {
                    pingTimes.answered(sequence, by: header.sender, now: Clock.monotonicNanoseconds() / 1000)
                }
            }
        }
    }

    /// Passes up to `count` data frames to `handle`. Their cost is their size.
    func takeData(atMost count: Int, now: Moment, _ handle: (MeshHeader, [DataMessage]) -> Void) -> ReadStep {
        var bytes: Int = 0
        let taken: Int? = mesh?.receiveData(budget: count) { message in
            bytes += message.bytes.count
            switch MeshFrame.readData(message.bytes, as: meshMinor) {
            case .failure(let fault): complain(fault, about: message, now: now)
            case .success(let frame):
                let header: MeshHeader = frame.header
                guard isSender(message.name, header, nil) else { return noteImpostor(message.name, header, now: now) }
                if let fault = frame.faults.first {
                    complain(fault, count: frame.faults.count, about: message, now: now)
                }
                handle(header, frame.messages)
            }
        }
        return ReadStep(cost: bytes, hasMore: taken == count)
    }

    // MARK: Checking the sender

    /// Asks the core whether a message's claimed sender matches the name in its connection's certificate. Without
    /// certificates, or with a shared key, there is no name to check.
    private func isSender(_ name: String, _ header: MeshHeader, _ message: ControlMessage?) -> Bool {
        core.isSender(isInsecure || name.isEmpty ? nil : name, of: message, header)
    }

    /// The sender's name for the log: that in its certificate or, with a shared key or none, that of the node in
    /// `header`.
    private func name(of header: MeshHeader, _ message: MeshPort.Message) -> String {
        message.name.isEmpty ? core.knownName(of: header.sender) ?? "\(header.sender)" : message.name
    }

    private func noteImpostor(_ name: String, _ header: MeshHeader, now: Moment) {
        impostors += 1
        guard peers.claimComplaint(about: name, now: now.boot) else { return }
        log.warning(
            "dropped peer message: sender does not match its key",
            ["member": .string(name), "claimed": .string(core.knownName(of: header.sender) ?? "\(header.sender)")])
    }

    private func noteLeap(_ name: String, now: Moment) {
        guard peers.claimComplaint(about: name, now: now.boot) else { return }
        log.warning("dropped peer message: implausibly large counter", ["member": .string(name)])
    }

    private func noteUnheard(_ name: String, now: Moment) {
        guard peers.claimComplaint(about: name, now: now.boot) else { return }
        log.warning(
            "dropped Raft message: sender is not a voter", ["member": .string(name)])
    }

    private func complain(_ fault: WireFault, count: Int = 1, about message: MeshPort.Message, now: Moment) {
        undecodable += UInt64(count)
        // With a shared key, only the header names the sender.
        let header: MeshHeader? = MeshFrame.header(of: message.bytes, as: meshMinor)
        let name: String = header.map { self.name(of: $0, message) } ?? message.name
        guard fault.code != .peerTooOld else { return noteOldPeer(name, software: fault.detail, now: now) }
        if core.member(named: name) != nil { undecodables.record(fault, from: name, now: now.boot) }
        guard peers.claimComplaint(about: name, now: now.boot) else { return }
        log.warning(
            "dropped peer message: cannot decode",
            ["member": .string(name), "code": .string(fault.code.id), "text": .string(fault.detail)])
    }

    private func noteOldPeer(_ name: String, software: String, now: Moment) {
        oldPeers.record(name, software: software, now: now.boot)
        guard peers.claimComplaint(about: name, now: now.boot) else { return }
        let code: Code = .peerTooOld
        let text: String = "\(name) runs \(software), which is too old for this release. \(code.action)"
        log.warning(
            "dropped peer message: sender is too old",
            ["member": .string(name), "code": .string(code.id), "text": .string(text)])
    }

    // MARK: Sending

    /// Sends a control message immediately, or drops it if that is not possible.
    func send(_ message: ControlMessage, to target: MeshTarget, now: Moment) {
        guard let mesh, core.identity != nil else { return }
        let (name, addressee): (String, Member?)
        switch target {
        case .member(let member):
            guard connect(member, now: now) else { return }
            name = member.name
            addressee = member
            notePing(message, to: member.id)
            setup?.sent(message, to: member, now: now.boot.milliseconds)
        case .seed("", let control):
            connect(control, control: control, data: nil, now: now)
            let frame = MeshFrame.encode(message, core.header(to: nil))
            guard mesh.sendControl(frame, to: control) == .sent else { return }
            // An unnamed seed may be a load balancer, which may have chosen this node or one that has not joined.
            // Reconnect, so that the next message may reach another.
            return mesh.dialAgain(control, isBalanced: true, now: now.boot.milliseconds)
        case .seed(let seed, let control):
            connect(seed: seed, control: control, now: now)
            name = seed
            addressee = nil
        case .duplicate(let duplicate):
            name = connect(duplicate: duplicate, now: now)
            addressee = duplicate
        }
        let header = core.header(to: addressee)
        _ = mesh.sendControl(MeshFrame.encode(message, header), to: name)
    }

    /// If `message` is a ping to an alive or suspect member, starts timing it. Dead members are pinged indefinitely and
    /// would skew the metrics.
    private func notePing(_ message: ControlMessage, to node: NodeID) {
        guard case .membership(.ping(let sequence, _)) = message, let state = core.member(node)?.state,
            state == .alive || state == .suspect
        else { return }
        pingTimes.sent(sequence, to: node, now: Clock.monotonicNanoseconds() / 1000)
    }

    /// Queues a data message for `member`. A turn's messages are packed into frames, and leave by `flush` at the
    /// latest.
    func send(_ message: DataMessage, to member: Member, now: Moment) {
        guard let mesh, core.identity != nil, core.bootstrapConfig != nil, connect(member, now: now) else { return }
        outbox.add(message, to: member, header: core.header(to: member)) { member, bytes in
            mesh.sendData(bytes, to: member.name) == .sent
        }
    }

    /// Sends the data messages queued in this turn. Returns the forwarded requests that could not be sent.
    func flush() -> [UInt64] {
        guard let mesh else { return [] }
        outbox.flush { member, bytes in mesh.sendData(bytes, to: member.name) == .sent }
        return outbox.takeUnsent()
    }

    // MARK: Connections

    /// Ensures that the mesh knows a member's address; returns false if the member's name now belongs to another node.
    private func connect(_ member: Member, now: Moment) -> Bool {
        guard peers.isNew(member) else { return true }
        switch core.dial(member) {
        case .namesake: return false
        case .seed(let control): connect(member.name, control: control, data: nil, now: now)
        case .own:
            connect(member.name, control: member.control, data: member.data, now: now)
            if peers.connected(member) { mesh?.dialAgain(member.name, now: now.boot.milliseconds) }
        }
        return true
    }

    /// Connects to the seed `name` at its configured address. Does nothing if that node is already an alive or suspect
    /// member, whose own address is kept.
    private func connect(seed name: String, control: String, now: Moment) {
        guard let address = core.dial(seed: name, control: control) else { return }
        peers.forget(name)
        connect(name, control: address.control, data: address.data, now: now)
    }

    /// Connects separately to a duplicate, a second process using a member's name. Returns the connection's name, which
    /// cannot clash with a node's.
    private func connect(duplicate: Member, now: Moment) -> String {
        let name = "\(duplicate.name) at \(duplicate.control)"
        if peers.duplicates.count < MeshPeers.duplicatesMax || peers.duplicates[name] != nil {
            peers.duplicates[name] = now.boot
            connect(name, certificate: duplicate.name, control: duplicate.control, data: nil, now: now)
        }
        return name
    }

    private func connect(_ name: String, certificate: String? = nil, control: String, data: String?, now: Moment) {
        do throws(Fault) {
            try mesh?.connect(
                name, certificate: certificate, control: control, data: data, now: now.boot.milliseconds)
        } catch {
            guard peers.claimComplaint(about: name, now: now.boot) else { return }
            log.warning(
                "peer unreachable", ["member": .string(name), "code": .string(error.code.id), "error": .text(error)])
        }
    }

    private func checkGaps(_ mesh: MeshPort, _ gateway: inout Gateway, now: Moment) {
        let names = peers.names.filter { name in
            core.isOutOfReach(name) { mesh.isReachable(name, .control) && mesh.isReachable(name, .data) }
        }
        gateway.gaps.check(names, now: now.boot)
    }

    /// Maintains connections, and closes those to former members and idle duplicates.
    func maintain(_ gateway: inout Gateway, now: Moment) {
        guard let mesh else { return }
        mesh.maintain(now: now.boot.milliseconds)
        if gateway.gaps.isDue(now: now.boot) { checkGaps(mesh, &gateway, now: now) }
        guard now.boot >= meshSweepAt else { return }
        meshSweepAt = now.boot + Self.sweepMilliseconds
        for name in peers.names where core.member(named: name) == nil {
            peers.remove(name)
            mesh.disconnect(name)
        }
        if hasSharedKey { redialAbsent(mesh, now: now) }
        setup?.sweep(now: now.boot.milliseconds)
        secrets?.check { mesh.isReachable($0, .control) }
        for name in peers.takeSilentDuplicates(now: now.boot) { mesh.disconnect(name) }
        outbox.keep { core.member($0) != nil }
    }

    /// Reconnects to peers that have a connection but do not respond properly. With a shared key, a stale DNS record
    /// can lead to another node without failing the handshake.
    private func redialAbsent(_ mesh: MeshPort, now: Moment) {
        for name in Set(peers.names + core.settings.seeds.map(\.name)) where mesh.isReachable(name, .control) {
            let row = core.member(named: name).flatMap { core.member($0.id) }
            if let row, row.state == .alive, core.linkProblem(with: row.member.id) == nil { continue }
            mesh.dialAgain(name, now: now.boot.milliseconds)
        }
    }

    // MARK: Status

    /// The connection reports of the peers that have exceeded one of their limits on this node.
    var refusals: [QuotaTracker.Report] { members.withLock { $0.reports.filter { !$0.refused.isEmpty } } }

    func addFacts(to facts: inout NodeFacts, now: Moment) {
        facts.unknownNames = mesh?.unknownNames(now: now.boot.milliseconds) ?? []
        setup?.addFacts(to: &facts.setup, now: now.boot.milliseconds)
        facts.undecodable = undecodables.recent(now: now.boot)
        facts.oldPeers = oldPeers.recent(now: now.boot)
        facts.refusingSeeds = secrets?.refusingSeeds ?? []
    }

    func addMetrics(to report: inout StatusReport.Mesh) {
        if let mesh {
            report.control = Metrics.controlPlane.values(mesh.statistics(.control))
            report.data = Metrics.dataPlane.values(mesh.statistics(.data))
        }
        report.pings = Metrics.pings.values(pingTimes)
    }
}
