internal import COpenSSL
internal import CarillonActivityTypes
internal import CarillonConfiguration
internal import CarillonDelivery
import CarillonPrimitives
internal import CarillonTelemetry
internal import Codes
internal import LiveActivity
internal import Wire

/// One message in the format of Standard Webhooks. It is rendered on the sender's thread, for each attempt.
struct WebhookMessage: Sendable {
    /// The message's serial number, unique within one run of the node. It is part of the `webhook-id`.
    let number: UInt64
    let app: String
    let feedback: Feedback
    let wallMilliseconds: Int64

    var type: WebhookType {
        switch feedback {
        case .eventFailed: .eventFailed
        case .tokenDead: .tokenDead
        case .tokenQuarantined: .tokenQuarantined
        case .dismissed: .activityDismissed
        }
    }

    /// Builds the HTTP headers and body, with a signature for each of `keys`. `run` is a random string that makes the
    /// message ID unique across nodes and restarts.
    func request(run: String, keys: [[UInt8]], nowSeconds: Int64) -> (headers: [String], body: [UInt8]) {
        let id: String = "msg_\(run)_\(number)"
        let body: [UInt8] = self.body
        let content: [UInt8] = Array("\(id).\(nowSeconds).".utf8) + body
        let signatures: [String] = keys.map { "v1," + Base64.encode(Self.hmac(content, key: $0)) }
        let headers: [String] = [
            "Content-Type: application/json", "User-Agent: carillon/\(CarillonNode.version)", "webhook-id: \(id)",
            "webhook-timestamp: \(nowSeconds)", "webhook-signature: \(signatures.joined(separator: " "))",
        ]
        return (headers, body)
    }

    private var body: [UInt8] {
        var json = JSONWriter()
        json.beginObject()
        json.member("type", type.rawValue)
        json.member("timestamp", Timestamp.text(wallMilliseconds))
        json.name("data")
        json.beginObject()
        json.member("app", app)
        switch feedback {
        case .eventFailed(let receipt): write(receipt, &json)
        case .tokenDead(let refused), .tokenQuarantined(let refused): write(refused, &json)
        case .dismissed(let key, let device, let provider):
            write(key, &json)
            write(device, &json)
            json.member("platform", provider.platform)
        }
        json.endObject()
        json.endObject()
        return json.bytes
    }

    private func write(_ receipt: Receipt, _ json: inout JSONWriter) {
        write(receipt.key, &json)
        json.member("id", String(decoding: receipt.eventID, as: UTF8.self))
        json.member("outcome", receipt.outcome.name)
        if !receipt.outcome.reason.isEmpty { json.member("reason", receipt.outcome.reason) }
        if receipt.tally.fallbacks > 0 { json.member("fallbacks", Int64(clamping: receipt.tally.fallbacks)) }
    }

    private func write(_ refused: Feedback.RefusedToken, _ json: inout JSONWriter) {
        let address: [UInt8] = refused.token.address
        json.member("token", String(decoding: FCMToken(address: address)?.bytes ?? address, as: UTF8.self))
        json.member("kind", refused.token.kindName)
        json.member("platform", refused.token.provider.platform)
        json.member("reason", refused.reason)
        if let since = refused.sinceMilliseconds { json.member("invalid_since_ms", since.milliseconds) }
        if let key = refused.activity { write(key, &json) }
        if let device = refused.device { write(device, &json) }
    }

    private func write(_ key: Key, _ json: inout JSONWriter) {
        json.member(key.kind.name, key.name)
        json.member("instance", Int64(key.instance))
    }

    private func write(_ name: DeviceName, _ json: inout JSONWriter) {
        if !name.user.isEmpty { json.member("user", String(decoding: name.user, as: UTF8.self)) }
        if !name.device.isEmpty { json.member("device", String(decoding: name.device, as: UTF8.self)) }
    }

    /// The HMAC-SHA256 of `content`. Empty if OpenSSL fails; the receiver then refuses the request, and it is retried.
    private static func hmac(_ content: [UInt8], key: [UInt8]) -> [UInt8] {
        var mac: [UInt8] = Array(repeating: 0, count: 32)
        var count: Int = 0
        _ = EVP_Q_mac(nil, "HMAC", nil, "SHA256", nil, key, key.count, content, content.count, &mac, 32, &count)
        return Array(mac.prefix(count))
    }
}
