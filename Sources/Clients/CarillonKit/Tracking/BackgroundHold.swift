import Foundation

/// Keeps the app running while it waits for something, for at most 30 seconds each.
@MainActor final class BackgroundHold {
    private static let limit: TimeInterval = 30
    private let phone: any Phone
    private var deadlines: [String: Date] = [:]
    private var endTask: (@MainActor () -> Void)?

    init(phone: any Phone) { self.phone = phone }

    /// Replaces the IDs of what the app waits for.
    func wait(for awaited: Set<String>) {
        deadlines = deadlines.filter { awaited.contains($0.key) }
        let added = awaited.subtracting(deadlines.keys)
        if !added.isEmpty {
            let deadline = phone.now + Self.limit
            for id in added { deadlines[id] = deadline }
            // iOS may have expired the previous task.
            let endPrevious = endTask
            endTask = phone.beginBackgroundTask()
            endPrevious?()
            phone.after(Self.limit) { [weak self] in self?.release(at: deadline) }
        }
        release(at: phone.now)
    }

    private func release(at time: Date) {
        guard deadlines.values.allSatisfy({ $0 <= time }) else { return }
        endTask?()
        endTask = nil
    }
}
