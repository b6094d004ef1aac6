import CarillonPrimitives

/// What a sender does differently for each provider: the bodies of requests, and the meaning of responses.
final class Dialect {
    /// The verdict for 200, computed once because nearly all responses are 200.
    private static let accepted: Verdict = ResponseClassifier.classify(.device, ProviderResponse(status: 200))

    private let provider: PushProvider
    private var apnsBodies = BodyCache()
    private var fcmBodies = FCMBodies()

    init(_ provider: PushProvider) { self.provider = provider }

    func body(of shared: SharedItem, to destination: Destination, now: Moment) -> [UInt8]? {
        switch provider {
        case .apns: apnsBodies.body(of: shared)
        case .fcm: fcmBodies.body(of: shared.item, to: destination, nowSeconds: now.wall.seconds)
        }
    }

    /// The verdict for an item whose body cannot be rendered, as if the provider had responded with 400.
    var verdictWithoutBody: Verdict {
        let reason: String = provider == .apns ? ResponseClassifier.layoutMismatch : FCMClassifier.tooLarge
        return verdict(on: ProviderResponse(status: 400, reason: Reason(reason)), to: .device)
    }

    func verdict(on response: ProviderResponse, to operation: Operation) -> Verdict {
        guard response.status != 200 else { return Self.accepted }
        return provider == .apns ? ResponseClassifier.classify(operation, response) : FCMClassifier.classify(response)
    }

    /// Applies a 429 to the app's budget, unless it concerns only one device or the provider token.
    static func slowDown(_ budget: inout AppBudget, after response: ProviderResponse, to: Destination, now: BootTime) {
        switch response.reason?.text {
        case "TooManyProviderTokenUpdates", FCMClassifier.deviceQuota: break
        case FCMClassifier.projectQuota: budget.pause(until: now + (response.waitMilliseconds ?? 0))
        default: budget.noteThrottled(to, now: now)
        }
    }
}
