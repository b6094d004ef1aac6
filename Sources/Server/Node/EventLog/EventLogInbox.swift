internal import CarillonAPI
internal import CarillonActivityTypes
internal import CarillonEvents
internal import CarillonGateway
import CarillonPrimitives
internal import CarillonTelemetry
internal import Codes
internal import Loops
internal import Wire

/// Where any thread leaves occurrences for the event log. It never waits for the disk or for a query.
final class EventLogInbox: Sendable {
    private let sampler = Lock<LogSampler>(LogSampler())

    var refusedCount: UInt64 { sampler.withLock { $0.refusedCount } }

    func use(apps: [String]) { sampler.withLock { $0.apps = Set(apps) } }
    func add(_ event: LoggedEvent) { sampler.withLock { $0.add(event) } }
    func takeBatch(now: Int64) -> LogSampler.Batch { sampler.withLock { $0.takeBatch(now: now) } }

    func add(_ nack: Nack, of subject: RequestSubject, by producer: String) {
        // Watching a cluster with a busy or dead node must not fill the log.
        guard !subject.isReport || nack.slug == Code.notAllowed.slug else { return }
        add(LoggedEvent(nack, of: subject, by: producer, at: Clock.wallMilliseconds()))
    }

    /// Notes for `why` that an event was accepted beside one whose refusal was just added. `isSettled` says that the
    /// accepted one was sent later.
    func order(_ nack: Nack, of subject: RequestSubject, by producer: String, isSettled: Bool) {
        var event = LoggedEvent(nack, of: subject, by: producer, at: Clock.wallMilliseconds())
        event.count = 0
        event.order = isSettled ? .beforeAccepted : .afterAccepted
        sampler.withLock { $0.revise(event) }
    }

    func add(_ refusal: PhoneRefusal) {
        let app: String = refusal.sender?.app ?? ""
        let subject = RequestSubject(
            command: "phone", app: app, key: Key(app: app, kind: .activity, name: refusal.activity),
            user: refusal.sender?.user ?? "")
        // Anybody can reach the phone listener, so a request without a valid JWT is always routine.
        let code: Code = refusal.sender == nil ? .phoneTokenInvalid : refusal.code
        add(Nack(code, sequence: nil), of: subject, by: ProducerProtocol.phoneCaller)
    }

    /// Records a command that its traits mark as audited, on the node that its caller is connected to.
    func add(_ command: AuditedCommand, refusal: String?) {
        let traits: RequestTraits = command.request.traits
        let isAdmin: Bool = command.who.role == Role.admin.rawValue
        guard command.who.through.isEmpty, traits.isAudited(ofAdmin: isAdmin) else { return }
        let about: String = traits.auditSubject { Redacted($0).description }
        addAction(RequestSubject.of(command.request), about: about, by: command.who.user, refusal: refusal)
    }

    func addAction(_ subject: RequestSubject, about: String = "", by admin: String, refusal: String?) {
        var event = LoggedEvent(.admin, of: subject, by: admin, at: Clock.wallMilliseconds())
        event.cause.reason = refusal ?? "ok"
        if event.name.isEmpty, about != subject.app { event.about = about }
        add(event)
    }

    /// Records that APNs has deleted a channel. A request to delete it has an entry of its own, which names the caller.
    func addDeletion(of channel: Key, because cause: ChannelDeletionCause) {
        let subject = RequestSubject(command: "channel deleted", key: channel)
        var event = LoggedEvent(.admin, of: subject, by: "", at: Clock.wallMilliseconds())
        event.cause.reason = cause.rawValue
        add(event)
    }

    func add(_ loss: LogFeed.Loss, now: Int64) {
        let isExpired: Bool = loss.outcome == .expired
        var event = LoggedEvent(
            isExpired ? .expired : .failed, of: RequestSubject(command: loss.push, key: loss.key.whole),
            by: String(decoding: loss.producer, as: UTF8.self), at: now)
        event.cause.reason = isExpired ? loss.outcome.name : String(loss.outcome.reason.prefix(64))
        event.cause.detail = loss.provider.map { $0 == .fcm ? "FCM" : "APNs" } ?? ""
        let users: [[UInt8]] = loss.users.isEmpty ? [[]] : loss.users
        for (index, user) in users.enumerated() {
            event.user = String(decoding: user, as: UTF8.self)
            event.count = index == users.count - 1 ? Int64(loss.count - index) : 1
            add(event)
        }
    }
}
