internal import Cluster
internal import Codes
internal import Configuration
internal import Delivery
internal import Gateway
internal import Loops
internal import Messaging
internal import Telemetry
internal import Wire

/// Decodes messages from other nodes, checks their sender against the connection's certificate, and passes them on.
extension CoreLoop {
    /// Control messages between two looks at the time.
    static let controlStep = 64
    /// The time limit for one run of control messages, during which callers wait. Only a misbehaving peer reaches it.
    static let controlNanoseconds: Int64 = 5_000_000
    /// Data frames between two looks at the control plane; a frame has about 128 KiB.
    static let dataFrames = 2
    /// Most bytes of data frames in one turn.
    static let dataBytesPerTurn = 2 << 20
    /// The time limit for data frames in one turn, because a request's size does not show its cost.
    static let dataNanoseconds: Int64 = 20_000_000
    /// After this many forwarded requests a turn takes no more frames, so that commits and answers are not delayed.
    static let forwardsPerTurn = 1024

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
            case .failure(let fault): complain(fault, about: message.name, now: now)
            case .success(let (header, control)):
                guard isSender(message.name, header, control) else {
                    return noteImpostor(message.name, header, now: now)
                }
                peers.heard(header, from: core.knownName(of: header.sender))
                let (leaps, unheard) = (core.counters.leaps, core.counters.unheard)
                core.handle(.control(control, header), now: now)
                if core.counters.leaps != leaps { noteLeap(message.name, now: now) }
                if core.counters.unheard != unheard { noteUnheard(message.name, now: now) }
                if case .membership(.ack(let sequence, _)) = control {
                    pingTimes.answered(sequence, by: header.sender, now: Clock.monotonicNanoseconds() / 1000)
                }
            }
        }
    }

    /// Handles and answers control messages between large pieces of work, so that pings do not wait behind bulk data.
    func lookAtControl() {
        let now = moment()
        if takeControl(now: now) { carryOut(now: now) }
    }

    /// Takes data frames up to the turn's budget.
    func takeData(now: Moment) {
        guard let mesh else { return }
        var bytes = 0
        let enough = gateway.counters.forwardsTaken &+ UInt64(Self.forwardsPerTurn)
        let end = Clock.monotonicNanoseconds() + Self.dataNanoseconds
        while bytes < Self.dataBytesPerTurn, gateway.counters.forwardsTaken < enough, Clock.monotonicNanoseconds() < end
        {
            let taken = mesh.receiveData(budget: Self.dataFrames) { message in
                bytes += message.bytes.count
                takeData(message, now: now)
            }
            guard taken == Self.dataFrames else { return }
            lookAtControl()
        }
    }

    private func takeData(_ message: MeshPort.Message, now: Moment) {
        switch MeshFrame.decodeData(message.bytes, as: meshMinor) {
        case .failure(let fault): complain(fault, about: message.name, now: now)
        case .success(let (header, messages)):
            guard isSender(message.name, header, nil) else { return noteImpostor(message.name, header, now: now) }
            for message in messages {
                switch message {
                case .replication(let replication):
                    core.handle(.replication(replication, header), now: now)
                case .forward(let forward): gateway.take(forward, header, core, now: now)
                case .forwarded(let answer): gateway.take(answer, header, core, now: now)
                }
            }
            carryOutGateway(now: now)
        }
    }

    // MARK: Checking the sender

    /// Asks the core whether a connection's name fits its message. On an insecure mesh no certificate proves the name.
    private func isSender(_ name: String, _ header: MeshHeader, _ message: ControlMessage?) -> Bool {
        core.isSender(settings.cluster.insecure ? nil : name, of: message, header)
    }

    private func noteImpostor(_ name: String, _ header: MeshHeader, now: Moment) {
        counters.impostors += 1
        guard peers.claimComplaint(about: name, now: now.bootMilliseconds) else { return }
        log.warning(
            "dropped peer message: sender does not match its key",
            ["member": .string(name), "claimed": .string(core.knownName(of: header.sender) ?? "\(header.sender)")])
    }

    private func noteLeap(_ name: String, now: Moment) {
        guard peers.claimComplaint(about: name, now: now.bootMilliseconds) else { return }
        log.warning("dropped peer message: implausibly large counter", ["member": .string(name)])
    }

    private func noteUnheard(_ name: String, now: Moment) {
        guard peers.claimComplaint(about: name, now: now.bootMilliseconds) else { return }
        log.warning(
            "dropped Raft message: sender is not a voter", ["member": .string(name)])
    }

    private func complain(_ fault: WireFault, about name: String, now: Moment) {
        counters.meshUndecodable += 1
        guard peers.claimComplaint(about: name, now: now.bootMilliseconds) else { return }
        // The advice of the other codes is meant for producers.
        let text = fault.code == .peerTooOld ? "\(fault.code.meaning) \(fault.code.action)" : fault.detail
        log.warning(
            "dropped peer message: cannot decode",
            ["member": .string(name), "code": .string(fault.code.id), "text": .string(text)])
    }
}
