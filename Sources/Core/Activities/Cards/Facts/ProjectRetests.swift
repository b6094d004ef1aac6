import CarillonActivityTypes
import CarillonDelivery
import CarillonDevices
import CarillonPrimitives
import CarillonRows

/// Decides when to repeat the starts that FCM has refused as being for another Firebase project.
///
/// Each is tried once more when the app's project has changed. A reload reports that, but no row records the project of
/// a refusal. So after a restart or failover, a few trial starts go first. If FCM accepts one, the project has changed.
final class ProjectRetests {
    private static let scoutsMax: Int = 16
    /// Activities that are loaded within this many milliseconds share one allowance of `scoutsMax` trial starts.
    private static let loadMilliseconds: Int64 = 10_000

    /// For each app, how many trial starts have been sent, and when their activities were loaded.
    private var scouts: [UInt16: (loadedAt: WallTime, count: Int)] = [:]
    private let context: OwnerContext

    init(context: OwnerContext) { self.context = context }

    /// Whether the device's start is worth repeating, because it failed for lack of the right Firebase service account,
    /// and this node may have that.
    func mayHaveGainedKey(since sent: CardRecord, for token: DeviceToken, _ request: StartRequest?) -> Bool {
        guard context.settings.androidApps.contains(token.destination.app) else { return false }
        // A node that stops may have stored the token's refusal, and not yet the start's.
        if sent.phase == .sent(.unknown), let card = sent.card {
            return isDue(token, refusedAt: card.sentAt, request: request)
        }
        guard case .failed(.refused(let reason)) = sent.phase else { return false }
        if reason == FCMClassifier.notConfigured { return true }
        guard reason == FCMClassifier.otherProject || reason == TokenFault.wrongTopic.name else { return false }
        // A token without a fault has since been accepted for another activity, or registered again.
        return token.fault == nil || isDue(token, refusedAt: sent.since, request: request)
    }

    private func isDue(_ token: DeviceToken, refusedAt: WallTime, request: StartRequest?) -> Bool {
        let app: UInt16 = token.destination.app
        guard token.isOfOtherProject else { return false }
        if precedes(refusedAt, time: context.projectChangedAt[app]?.wall) { return true }
        guard let loadedAt = request?.loadedAt, precedes(refusedAt, time: loadedAt) else { return false }
        return sentScouts(of: app, loadedAt: loadedAt).count < Self.scoutsMax
    }

    /// Counts a trial start. Call it when a start is sent to a token that FCM has refused as being of another project.
    func noteTrial(of request: StartRequest) {
        guard let loadedAt = request.loadedAt else { return }
        var sent: (loadedAt: WallTime, count: Int) = sentScouts(of: request.plan.ledger.app, loadedAt: loadedAt)
        sent.count += 1
        scouts[request.plan.ledger.app] = sent
    }

    /// Notes that the app's Firebase project has changed, unless a change was already noted after this node loaded the
    /// start `request`. Call it when FCM accepts a start for a token that it had refused as being of another project.
    static func noteAccepted(_ request: StartRequest, in context: OwnerContext) {
        let app: UInt16 = request.plan.ledger.app
        if let known = context.projectChangedAt[app], known.wall >= request.loadedAt ?? .distantPast { return }
        context.projectChangedAt[app] = context.now
    }

    private func sentScouts(of app: UInt16, loadedAt: WallTime) -> (loadedAt: WallTime, count: Int) {
        guard let known = scouts[app], loadedAt < known.loadedAt + Self.loadMilliseconds else { return (loadedAt, 0) }
        return known
    }

    /// Whether `refusedAt` is before `time`. False if `time` is nil or in the future, as after the clock was set back,
    /// or the start would be repeated until then.
    private func precedes(_ refusedAt: WallTime, time: WallTime?) -> Bool {
        time.map { refusedAt < $0 && $0 <= context.now.wall } ?? false
    }
}
