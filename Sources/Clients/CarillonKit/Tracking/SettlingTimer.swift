import Foundation

/// Runs an action a moment later and keeps the app running until then. Requests in between share that run.
@MainActor final class SettlingTimer {
    /// Time for iOS to deliver pending changes, and for the cluster's nodes to learn of a report.
    private static let delay: TimeInterval = 2

    private let phone: any Phone
    private var isSet: Bool = false

    init(phone: any Phone) { self.phone = phone }

    func schedule(spreadOver spread: TimeInterval = 0, _ action: @escaping @MainActor () -> Void) {
        guard !isSet else { return }
        isSet = true
        let endTask: @MainActor () -> Void = phone.beginBackgroundTask()
        phone.after(Self.delay + phone.random(in: 0...spread)) { [weak self] in
            self?.isSet = false
            action()
            endTask()
        }
    }
}
