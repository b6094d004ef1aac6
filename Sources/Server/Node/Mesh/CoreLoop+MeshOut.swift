internal import Cluster
internal import Codes
internal import Configuration
internal import Delivery
internal import Gateway
internal import Loops
internal import Messaging
internal import Telemetry
internal import Wire

/// Sends messages to other nodes and maintains the connections to them.
extension CoreLoop {
    /// How often connections to former members are closed, in milliseconds.
    private static let sweepMilliseconds: Int64 = 5000

    /// The minor version of the mesh protocol in which this node writes and reads.
    var meshMinor: UInt8 { settings.cluster.meshProtocol.minor }

    /// Sends a control message, now or not at all.
    func send(_ message: ControlMessage, to target: MeshTarget, now: Moment) {
        guard let mesh, core.identity != nil else { return }
        let (name, addressee): (String, Member?)
        switch target {
        case .member(let member):
            guard connect(member, now: now) else { return }
            (name, addressee) = (member.name, member)
            notePing(message, to: member.id)
        case .seed(let seed, let control):
            connect(seed: seed, control: control, now: now)
            (name, addressee) = (seed, nil)
        case .twin(let twin): (name, addressee) = (connect(twin: twin, now: now), twin)
        }
        let header = core.header(to: addressee, minor: meshMinor)
        if mesh.sendControl(MeshFrame.encode(message, header), to: name) != .sent { counters.controlUnsent += 1 }
    }

    /// Times pings to alive or suspect members only: dead ones are pinged indefinitely and would skew the figures.
    private func notePing(_ message: ControlMessage, to node: NodeID) {
        guard case .membership(.ping(let sequence, _)) = message, let state = core.member(node)?.state,
            state == .alive || state == .suspect
        else { return }
        pingTimes.sent(sequence, to: node, now: Clock.monotonicNanoseconds() / 1000)
    }

    /// Adds a message to the turn's frame for a member.
    func send(_ message: DataMessage, to member: Member, now: Moment) {
        guard let mesh, core.identity != nil, core.charter != nil, connect(member, now: now) else { return }
        outbox.add(message, to: member, header: core.header(to: member, minor: meshMinor)) { member, bytes in
            mesh.sendData(bytes, to: member.name) == .sent
        }
    }

    /// Sends the turn's frames. Requests that could not be sent are refused at once, so that their callers can retry.
    func flushMesh() {
        guard let mesh else { return }
        outbox.flush { member, bytes in mesh.sendData(bytes, to: member.name) == .sent }
        guard !outbox.unsent.isEmpty else { return }
        gateway.unsent(outbox.takeUnsent())
    }

    /// Ensures that the mesh knows a member's address; returns false if its name now belongs to another node.
    private func connect(_ member: Member, now: Moment) -> Bool {
        guard peers.isNew(member) else { return true }
        switch core.dial(member) {
        case .namesake:
            counters.namesakes += 1
            return false
        case .seed(let control): connect(member.name, control: control, data: nil, now: now)
        case .own:
            connect(member.name, control: member.control, data: member.data, now: now)
            if peers.connected(member) { mesh?.dialAgain(member.name, now: now.bootMilliseconds) }
        }
        return true
    }

    /// Connects to a seed's configured address, if the core wants it dialled there.
    private func connect(seed name: String, control: String, now: Moment) {
        guard let address = core.dial(seed: name, control: control) else { return }
        peers.forget(name)
        connect(name, control: address.control, data: address.data, now: now)
    }

    /// Connects separately to a twin, a second process using a member's name. Returns the connection's name, which
    /// cannot clash with a node's.
    private func connect(twin: Member, now: Moment) -> String {
        let name = "\(twin.name) at \(twin.control)"
        if peers.twins.count < MeshPeers.twinsMax || peers.twins[name] != nil {
            peers.twins[name] = now.bootMilliseconds
            connect(name, certificate: twin.name, control: twin.control, data: nil, now: now)
        }
        return name
    }

    private func connect(_ name: String, certificate: String? = nil, control: String, data: String?, now: Moment) {
        do throws(Fault) {
            try mesh?.connect(
                name, certificate: certificate, control: control, data: data, now: now.bootMilliseconds)
        } catch {
            guard peers.claimComplaint(about: name, now: now.bootMilliseconds) else { return }
            log.warning(
                "peer unreachable", ["member": .string(name), "code": .string(error.code.id), "error": .text(error)])
        }
    }

    private func lookForGaps(_ mesh: MeshPort, now: Moment) {
        let names = peers.names.filter { name in
            core.isOutOfReach(name) { mesh.isReachable(name, .control) && mesh.isReachable(name, .data) }
        }
        gateway.gaps.look(names, now: now.bootMilliseconds)
    }

    /// Maintains connections, and closes those to former members and idle twins.
    func maintainMesh(now: Moment) {
        guard let mesh else { return }
        mesh.maintain(now: now.bootMilliseconds)
        if gateway.gaps.isDue(now: now.bootMilliseconds) { lookForGaps(mesh, now: now) }
        guard now.bootMilliseconds >= meshSweepAt else { return }
        meshSweepAt = now.bootMilliseconds + Self.sweepMilliseconds
        for name in peers.names where core.member(named: name) == nil {
            peers.remove(name)
            mesh.disconnect(name)
        }
        for name in peers.takeSilentTwins(now: now.bootMilliseconds) { mesh.disconnect(name) }
        outbox.keep { core.member($0) != nil }
    }
}
