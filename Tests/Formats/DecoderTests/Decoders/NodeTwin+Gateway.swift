import CarillonDelivery
import CarillonGateway
import LiveActivity
import Wire

/// Requests reach the core through the real gateway, as they do in a running node.
extension NodeTwin {
    /// The producer `scores` and the admin `ops` may use every name, so that inputs get far. The producer's limits are
    /// low enough for one input to reach them.
    static let gatewaySettings: GatewaySettings = {
        let all = AccessControl.Grant(apps: ["*"], prefixes: [""], devices: [""], starts: [""], makesChannels: true)
        var settings = GatewaySettings(
            node: "n1", software: "test", cluster: "test", apps: ["cricket"],
            access: AccessControl(producers: ["scores": all], admins: ["ops": all], insecure: false),
            linters: AppLinters([[AppLinters.Rule(linter: PayloadLinter(inspector: PayloadInspector()))]]))
        settings.limits["scores"] = CallerLimits(
            sessions: 1, requestsPerSecond: 3_000, names: 4, deviceTokens: 4, updateTokens: 4, channels: 3)
        return settings
    }()

    func ingest(_ request: ProducerMessage) { ingest(decoded: .success(request)) }

    /// The message comes from the producer, or from the admin if a producer may not send it.
    func ingest(decoded message: Result<ProducerMessage, WireFault>) {
        var isAdmin = false
        if case .success(let request) = message { isAdmin = !Role.producer.has(request.right) }
        let user = isAdmin ? "ops" : "scores"
        let principal = Principal(user: user, credential: user, role: isAdmin ? Role.admin : Role.producer)
        let connection = Connection(number: isAdmin ? 2 : 1)
        _ = gateway.greet(principal, on: connection, client: "test", sequence: 0, now: now)
        gateway.receive(message, from: connection, core: core, now: now) { principal }
        if obeyGateway() { settle() }
    }

    /// A fuzzer rarely guesses a caller's name, so the request is also tried as the admin's.
    func ingest(forward: Forward, _ header: MeshHeader) {
        var allowed = forward
        allowed.user = Array("ops".utf8)
        gateway.handleForward(forward, header, core, now: now)
        gateway.handleForward(allowed, header, core, now: now)
        if obeyGateway() { settle() }
    }

    func ingest(response: Forwarded, _ header: MeshHeader) {
        _ = GatewayMessage.isAnswer(response.frames, to: 1)
        _ = GatewayMessage.decode(response.frames)
        gateway.handleForwarded(response, header, core, now: now)
        if obeyGateway() { settle() }
    }
}
