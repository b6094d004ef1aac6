internal import CarillonActivityTypes
internal import CarillonConfiguration
import CarillonDelivery
import CarillonPrimitives
internal import CarillonTelemetry
internal import Codes
internal import Loops
internal import Wire

/// Turns the core's `Feedback`, such as a failed event or a dead token, into messages for the configured webhook
/// receivers. Without any, it starts no thread. Any thread may use it.
final class Webhooks: Sendable {
    private let senders: [WebhookSender]
    private let lastNumber = Lock<UInt64>(0)

    init(_ settings: Settings, log: Logger) throws(Fault) {
        var senders: [WebhookSender] = []
        for webhook in settings.webhooks { senders.append(try WebhookSender(webhook, settings.network, log: log)) }
        self.senders = senders
    }

    var readings: [WebhookReading] { senders.map { WebhookReading(name: $0.settings.name, counters: $0.counters) } }

    func start() { for sender in senders { sender.start() } }

    /// Queues a message for each receiver that wants it. `apps` maps app indices to names.
    func send(_ feedback: Feedback, apps: [String], now: Moment) {
        let app: String =
            switch feedback {
            case .eventFailed(let receipt): receipt.key.app
            case .tokenDead(let refused), .tokenQuarantined(let refused): apps[Int(refused.token.app)]
            case .dismissed(let key, _, _): key.app
            }
        let number: UInt64 = lastNumber.withLock { number in
            number += 1
            return number
        }
        let message = WebhookMessage(
            number: number, app: app, feedback: feedback, wallMilliseconds: now.wall.milliseconds)
        for sender in senders where sender.settings.wants(message.type, app: app) {
            sender.add(message, now: now.boot.milliseconds)
        }
    }

    func stop() {
        let now: Int64 = Clock.bootMilliseconds()
        for sender in senders { sender.beginStop(now: now) }
        for sender in senders { sender.finishStop(by: now + 2 * WebhookSender.flushMilliseconds) }
    }
}

extension WebhookSettings {
    fileprivate func wants(_ type: WebhookType, app: String) -> Bool {
        types.contains(type.rawValue) && (apps.contains("*") || apps.contains(app))
    }
}
