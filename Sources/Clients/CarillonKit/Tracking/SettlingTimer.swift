import Foundation

/// Runs an action a moment later and keeps the app running until then. Requests in between share that run.
@MainActor final class SettlingTimer {
    /// Time for iOS to deliver pending changes, and for the cluster's nodes to learn of a report.
    static let delay: TimeInterval = 2

    private let phone: any Phone
    private var run: (id: UUID, endTask: @MainActor () -> Void)?

    init(phone: any Phone) { self.phone = phone }

    func schedule(spreadOver spread: TimeInterval = 0, _ action: @escaping @MainActor () -> Void) {
        guard run == nil else { return }
        let id = UUID()
        run = (id, phone.beginBackgroundTask())
        phone.after(Self.delay + phone.random(in: 0...spread)) { [weak self] in
            guard self?.run?.id == id, let due = self?.run.take() else { return }
            action()
            due.endTask()
        }
    }

    func cancel() { run.take()?.endTask() }
}
