import CarillonActivityTypes
import CarillonDelivery
import LiveActivity
import Wire

/// Converts the core's answer about an activity to the producer protocol. Tokens are abbreviated to their two ends.
extension ActivityReport {
    init(_ response: ActivityResponse, sequence: Int64) {
        let state =
            switch response.event {
            case nil: "none"
            case .end?: "ended"
            case .start?, .update?: "live"
            }
        self.init(
            sequence: sequence, key: response.key, state: state, event: response.event?.name ?? "",
            tokenCount: UInt32(clamping: response.tokenCount), tokens: response.tokens.map { TokenView($0) },
            starts: response.starts.map { StartView($0) })
        funnel = response.funnel.map { FunnelView($0) }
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
            kind: kind, token: PushToken(token.destination.address)?.description ?? "…",
            attributesType: String(decoding: token.attributesType, as: UTF8.self),
            user: String(decoding: token.name.user, as: UTF8.self),
            device: String(decoding: token.name.device, as: UTF8.self),
            registeredAtMilliseconds: token.registeredAtMilliseconds, isBehind: token.isBehind,
            quarantine: token.fault?.name ?? "")
        environment = TokenEnvironment(token.destination.environment)
    }
}

extension StartView {
    init(_ start: ActivityStart) {
        self.init(
            user: String(decoding: start.name.user, as: UTF8.self),
            device: String(decoding: start.name.device, as: UTF8.self), instance: start.instance,
            state: start.state.name, sinceMilliseconds: start.sinceMilliseconds, reason: start.reason)
    }
}
