internal import CarillonAPI
internal import CarillonGateway
internal import CarillonTelemetry
internal import Codes
internal import Loops
internal import Messaging
internal import Wire

/// Logs connections, sessions and commands with their caller, address and result, as the component `audit`
/// (Docs/Security.md). Threads: any.
final class AuditLog: Sendable {
    /// Also gets the commands and the refusals of phones. It has flood control of its own.
    let eventLog = EventLogInbox()
    private let log: Logger
    private let pace = Lock(AuditPace())
    /// A separate rate limit for the lines about aborted handshakes, as from health checks and port scans, so that they
    /// cannot crowd out warnings about refused connections.
    private let brokenOffPace = Lock(AuditPace())

    init(_ log: Logger) { self.log = log.with("audit") }

    /// Logs a refused connection.
    func refused(_ connection: RefusedConnection) {
        let fault = connection.fault
        guard fault.code != .handshakeBrokenOff else { return brokenOff(fault, from: connection.address) }
        let key = connection.key?.short ?? ""
        let mistake = [fault.code.slug, key, fault.place].filter { !$0.isEmpty }.joined(separator: " ")
        let leftOut = pace.withLock {
            $0.takeRefusal(of: mistake, from: connection.address, now: Clock.bootMilliseconds())
        }
        guard let leftOut else { return }
        log.warning(
            "connection refused",
            fields(
                [
                    "who": .string(connection.name), "key": .string(key), "from": .string(connection.address),
                    "result": .string(fault.code.slug), "code": .string(fault.code.id), "text": .text(fault),
                ], leftOut))
    }

    private func brokenOff(_ fault: Fault, from address: String) {
        let leftOut = brokenOffPace.withLock {
            $0.admit("\(address) \(fault.place)", .stranger, perMinute: 1, now: Clock.bootMilliseconds())
        }
        guard let leftOut else { return }
        log.info("handshake aborted", fields(of: fault, from: address, leftOut))
    }

    /// Logs an HTTP request without a valid token, or a ZeroMQ client at a port for HTTP.
    func refused(_ fault: Fault, from address: String) {
        let now: Int64 = Clock.bootMilliseconds()
        let leftOut = pace.withLock { pace in
            // Many phones, each with its own address, keep using a JWT until it is refused. Lines about invalid JWTs
            // are therefore rate-limited by reason instead of by address.
            fault.code == .phoneTokenInvalid
                ? pace.admit("phones: \(fault.detail)", .stranger, perMinute: 1, now: now)
                : pace.takeRefusal(of: fault.code.slug, from: address, now: now)
        }
        guard let leftOut else { return }
        log.warning("connection refused", fields(of: fault, from: address, leftOut))
    }

    /// Logs a refused request of a phone, once a minute for each app and code, and without naming its user.
    func refused(_ refusal: PhoneRefusal) {
        eventLog.add(refusal)
        let app: String = refusal.sender?.app ?? ""
        let fault = Fault(refusal.code, refusal.detail)
        let source: String = "phones of \(app): \(fault.code.slug)"
        let now: Int64 = Clock.bootMilliseconds()
        guard let leftOut = pace.withLock({ $0.admit(source, perMinute: 1, now: now) }) else { return }
        let line: LogFields = fields(["app": .string(app), "about": .string(refusal.activity)], 0)
        log.warning("phone request refused", line + fields(of: fault, from: "", leftOut))
    }

    /// Logs a caller's request to open a session (`hello`); `refusal` is nil if it was opened.
    func session(_ who: Who, client: String, refusal: Code?) {
        let leftOut = pace.withLock {
            $0.admit("session \(who.user)", perMinute: AuditPace.sessionsPerMinute, now: Clock.bootMilliseconds())
        }
        guard let leftOut else { return }
        log.log(
            refusal == nil ? .info : .warning, "session",
            fields(who.fields + ["client": .string(client), "result": .result(refusal?.slug)], leftOut))
    }

    /// Logs the result of a command that changes something, or of any command refused because of the caller's role.
    func command(_ command: AuditedCommand, refusal: String?) {
        eventLog.add(command, refusal: refusal)
        let now: Int64 = Clock.bootMilliseconds()
        var repeats: Int = 0
        if let refusal, Code.named(refusal)?.retryable == true {
            let attempt: String = command.attempt(result: refusal)
            guard let count = pace.withLock({ $0.takeRetry(attempt, now: now) }) else { return }
            repeats = count
        }
        let leftOut = pace.withLock {
            $0.takeCommand(
                of: command.who.user, through: command.who.through, wasAllowed: refusal != Code.notAllowed.slug,
                now: now)
        }
        guard let leftOut else { return }
        let line: LogFields = fields(command.fields(result: refusal), leftOut + repeats)
        log.log(refusal == nil ? .notice : .warning, "command", line)
    }

    /// Logs a reload that SIGHUP triggered. A signal has no caller to name.
    func reloadBySignal(refusal: String?) {
        eventLog.addAction(RequestSubject(command: "reload"), by: "SIGHUP", refusal: refusal)
        log.log(
            refusal == nil ? .notice : .warning, "command",
            ["from": .string("SIGHUP"), "what": .string("reload"), "result": .result(refusal)])
    }

    /// Logs how many lines were suppressed for sources that have since gone quiet.
    func tellLeftOut(now bootMilliseconds: Int64) {
        _ = brokenOffPace.withLock { $0.forgetQuiet(now: bootMilliseconds) }
        for (source, count) in pace.withLock({ $0.forgetQuiet(now: bootMilliseconds) }) {
            log.warning("audit lines suppressed", ["source": .string(source), "left_out": .count(count)])
        }
    }

    private func fields(of fault: Fault, from address: String, _ leftOut: Int) -> LogFields {
        fields(
            [
                "from": .string(address), "result": .string(fault.code.slug), "code": .string(fault.code.id),
                "text": .text(fault),
            ], leftOut)
    }

    private func fields(_ fields: LogFields, _ leftOut: Int) -> LogFields {
        var fields = fields
        fields.pairs.removeAll { $0.value == .string("") }
        if leftOut > 0 { fields.append("left_out", .count(leftOut)) }
        return fields
    }
}

extension LogValue {
    /// The value of an audit line's `result` field: `refusal`, or `ok` if that is nil.
    static func result(_ refusal: String?) -> LogValue { .string(refusal ?? "ok") }
}

extension LogFields {
    static func + (left: LogFields, right: LogFields) -> LogFields {
        var sum = left
        sum.pairs += right.pairs
        return sum
    }
}
