internal import API
internal import APNs
internal import Codes
internal import Delivery
internal import Gateway
internal import Loops
internal import Messaging
internal import Web
internal import Wire

/// Passes authenticated HTTP requests to the gateway, where they have the same rights and limits as those over ZeroMQ.
extension CoreLoop {
    /// Takes what callers and probes ask.
    func takeWeb(now: Moment) {
        guard let web else { return }
        web.take { request in
            switch request {
            case .message(let message, let caller): web.waiting.append((message, caller), from: caller.owner.name)
            case .pulse(let number):
                // While the node shuts down, stopped sending loops are not a liveness failure.
                let isLive = gateway.stage != .serving || apns.loopsTurn(nowMilliseconds: now.bootMilliseconds)
                web.answers.post(.pulse(number: number, isReady: gateway.isReady(core), isLive: isLive))
            case .endingTokens(let tokens): web.endingTokens = tokens
            case .identityFault(let fault): web.identityFault = fault.map { $0.detail }
            case .certificateValidity(let validity): web.certificateValidity = validity
            case .status(let number):
                // This needs no authentication, so `DocumentShelf` bounds its cost. It never refuses the status.
                let bytes = document(.status, asker: 0, now: now) ?? []
                web.answers.post(.status(number: number, document: bytes))
            }
        }
        if startGate.opens(core, now: now), !web.waiting.isEmpty { takeWaiting(web, now: now) }
    }

    /// Takes HTTP requests within the same budget as `ingest`. If some remain, the next turn starts at once.
    private func takeWaiting(_ web: WebEnd, now: Moment) {
        let end = Clock.monotonicNanoseconds() + Self.ingestNanoseconds
        var taken = 0
        while let (message, caller) = web.waiting.removeFirst() {
            // The process may have been stopped in the middle of this turn.
            if taken % Self.ingestStep == 0 { gateway.noteTime(moment()) }
            taken += 1
            take(message, caller, web, now: now)
            guard taken < Self.ingestBudget, taken % Self.ingestStep > 0 || Clock.monotonicNanoseconds() < end else {
                break
            }
        }
        if !web.waiting.isEmpty { thread.wakeup.signal() }
    }

    private func take(_ message: ProducerMessage, _ caller: DoorCaller, _ web: WebEnd, now: Moment) {
        let connection = web.connection(of: caller) { gateway.hasSession($0) }
        gateway.nanoseconds = Clock.monotonicNanoseconds()
        let visitor = Visitor(
            user: caller.owner.name, credential: caller.credential, role: Role(rawValue: caller.owner.role),
            address: caller.address)
        if gateway.greet(visitor, on: connection, client: "HTTP", sequence: message.sequence, now: now) {
            gateway.take(.success(message), from: connection, core, since: caller.sinceMilliseconds, now: now) {
                visitor
            }
        }
        carryOutGateway(now: now)
    }

    /// Sends a message to the caller with this identity, over HTTP or ZeroMQ.
    @discardableResult
    func send(_ frames: [[UInt8]], to identity: [UInt8]) -> Socket.SendResult {
        guard let web, let name = web.name(identity) else { return port.send(frames, to: identity) }
        return web.answers.post(.frames(frames, to: name)) ? .sent : .full
    }
}
