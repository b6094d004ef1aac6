import CarillonActivityTypes
import CarillonDelivery
import CarillonPrimitives
import LiveActivity
import Wire

/// Converts the core's response about an activity to the producer protocol. Tokens are abbreviated to their two ends.
extension ActivityReport {
    init(_ response: ActivityResponse, sequence: Int64) {
        let state =
            switch response.event {
            case nil: "none"
            case .end?: response.endsAt == nil ? "ended" : "live"
            case .start?, .update?: "live"
            }
        self.init(
            sequence: sequence, key: response.key, state: state, event: response.event?.name ?? "",
            tokenCount: UInt32(clamping: response.tokenCount), tokens: response.tokens.map { TokenView($0) },
            starts: response.starts.map { StartView($0) })
        funnel = response.funnel.map { FunnelView($0) }
        scheduled = response.scheduled
        scheduledCount = response.scheduledCount
        timeline = response.timeline
        endsAtMilliseconds = response.endsAt?.milliseconds
        isCancelled = response.isCancelled
    }
}

extension TokenView {
    init(_ token: ActivityToken) {
        let kind: Registration.TokenKind =
            switch token.destination.kind {
            case .token, .channel: .update
            case .startToken: .start
            case .ordinaryToken: .ordinary
            }
        self.init(
            kind: kind, token: PushToken.abbreviation(ofAddress: token.destination.address),
            attributesType: String(decoding: token.attributesType, as: UTF8.self),
            user: String(decoding: token.name.user, as: UTF8.self),
            device: String(decoding: token.name.device, as: UTF8.self),
            registeredAtMilliseconds: token.registeredAtMilliseconds.milliseconds, isBehind: token.isBehind,
            quarantine: token.fault?.name ?? "")
        environment = TokenEnvironment(token.destination.environment)
        isAndroid = token.destination.provider == .fcm
    }
}

extension StartView {
    init(_ start: ActivityStart) {
        self.init(
            user: String(decoding: start.name.user, as: UTF8.self),
            device: String(decoding: start.name.device, as: UTF8.self), instance: start.instance,
            state: start.state.name, sinceMilliseconds: start.sinceMilliseconds.milliseconds, reason: start.reason)
        card = start.card?.rawValue ?? ""
    }
}

extension GatewayMessage {
    init(card response: CardResponse, to request: PendingRequest) {
        var json = JSONWriter()
        json.beginObject()
        switch response {
        case .changed(let count): json.member("devices", Int64(count))
        case .rescheduled(let count, let timeline):
            json.member("starts", Int64(count))
            if let timeline { json.member("timeline", timeline.rawValue) }
        case .remove(let reason):
            json.member("keep", false)
            json.member("reason", reason.rawValue)
        case .keep(let state, let began):
            json.member("keep", true)
            if let began { json.member("began", began.milliseconds) }
            guard let state else { break }
            json.member("timestamp", state.timestampSeconds)
            json.name("payload")
            json.raw(state.payload)
        }
        json.endObject()
        self = .devices(sequence: request.sequence, document: json.bytes)
    }
}
