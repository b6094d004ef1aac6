package import CarillonDelivery
import CarillonPrimitives
internal import Loops

/// The budget that all sending loops of a node draw on. A loop takes the lock once for a batch of requests.
///
/// Threads: any.
package final class LockedSendBudget: SendBudgetAccess, Sendable {
    private let budget: Lock<SendBudget>

    init(perApp: Budget, provider: PushProvider = .apns) {
        var settings = AdmissionSettings()
        settings.appDefault = perApp
        budget = Lock(SendBudget(settings, provider: provider))
    }

    /// Runs `body` under the lock.
    package func withBudget<Result: Sendable>(_ body: (inout SendBudget) -> Result) -> Result {
        budget.withLock { body(&$0) }
    }
}
