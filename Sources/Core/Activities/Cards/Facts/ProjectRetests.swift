import CarillonActivityTypes
import CarillonDelivery
import CarillonDevices
import CarillonPrimitives
import CarillonRows

/// Decides when to repeat the starts that FCM has refused as being for another Firebase project.
///
/// Each is tried once more when the project has changed. A reload reports that, but no row records the project of a
/// refusal. So after a restart or failover, a few trial starts (*scouts*) go first. If FCM accepts one, it has changed.
final class ProjectRetests {
    private static let scoutsMax: Int = 16
    /// Activities that are loaded within so many milliseconds share their scouts.
    private static let loadMilliseconds: Int64 = 10_000

    /// By app: the load that the latest scouts were for, in milliseconds since 1970, and how many have left.
    private var scouts: [UInt16: (loadedAt: Int64, count: Int)] = [:]
    private let context: OwnerContext

    init(context: OwnerContext) { self.context = context }

    /// Whether a start has failed for want of the right service account, which this node may have.
    func mayHaveGainedKey(since sent: CardRecord, for token: DeviceToken, _ request: StartRequest?) -> Bool {
        guard context.settings.androidApps.contains(token.destination.app) else { return false }
        // A node that stops may have stored the token's refusal, and not yet the start's.
        if sent.phase == .sent(.unknown), let card = sent.card { return isDue(token, refusedAt: card.sentAt, request) }
        guard case .failed(.refused(let reason)) = sent.phase else { return false }
        if reason == FCMClassifier.notConfigured { return true }
        guard reason == FCMClassifier.otherProject || reason == TokenFault.wrongTopic.name else { return false }
        // FCM has accepted the token for another activity, or the app has registered again.
        return token.fault == nil || isDue(token, refusedAt: sent.since, request)
    }

    private func isDue(_ token: DeviceToken, refusedAt: Int64, _ request: StartRequest?) -> Bool {
        let app: UInt16 = token.destination.app
        guard token.isOfOtherProject else { return false }
        if precedes(refusedAt, context.projectChangedAt[app]?.wallMilliseconds) { return true }
        guard let loadedAt = request?.loadedAt, precedes(refusedAt, loadedAt) else { return false }
        return sentScouts(of: app, loadedAt: loadedAt).count < Self.scoutsMax
    }

    /// Call it when a start leaves for a token of another project.
    func noteTrial(of request: StartRequest) {
        guard let loadedAt = request.loadedAt else { return }
        var sent: (loadedAt: Int64, count: Int) = sentScouts(of: request.plan.ledger.app, loadedAt: loadedAt)
        sent.count += 1
        scouts[request.plan.ledger.app] = sent
    }

    /// Call it when FCM accepts such a start. That shows a change of project, unless one is known since the load.
    static func noteAccepted(_ request: StartRequest, in context: OwnerContext) {
        let app: UInt16 = request.plan.ledger.app
        if let known = context.projectChangedAt[app], known.wallMilliseconds >= request.loadedAt ?? .min { return }
        context.projectChangedAt[app] = context.now
    }

    private func sentScouts(of app: UInt16, loadedAt: Int64) -> (loadedAt: Int64, count: Int) {
        guard let known = scouts[app], loadedAt < known.loadedAt + Self.loadMilliseconds else { return (loadedAt, 0) }
        return known
    }

    /// Ignores a `time` in the future, as after the clock was set back, or the start would be repeated until then.
    private func precedes(_ refusedAt: Int64, _ time: Int64?) -> Bool {
        time.map { refusedAt < $0 && $0 <= context.now.wallMilliseconds } ?? false
    }
}
