internal import CarillonClient
internal import CarillonTerminal
internal import Codes
internal import Loops
internal import Wire

/// Sends an admin's end or reset for many activities or channels, and shows its progress.
struct BulkOperation: Sendable {
    struct Summary: Sendable {
        var changed = ActivityTally()
        /// The first refusal, after which no further request was sent.
        var failure: Refusal?
    }

    /// Enough requests in flight to share flushes, and few enough not to delay other callers.
    private static let window: Int = 32

    let targets: [Target]
    let operation: ActivityOperation
    let title: String
    let isTerminal: Bool

    func send(with client: CarillonProducer) async -> Summary {
        await withTaskGroup(of: Result<Int, Refusal>.self) { group in
            var bar = ProgressLine(title, isTerminal: isTerminal, at: Clock.bootMilliseconds())
            defer { Descriptor.writeAll(2, bar.finish() ?? "") }
            var summary = Summary()
            var rest: ArraySlice<Target> = targets.dropFirst(Self.window)
            var done: Int = 0
            for target in targets.prefix(Self.window) { group.addTask { await send(for: target, with: client) } }
            while let result = await group.next() {
                add(result, to: &summary)
                done += 1
                if let line = bar.update(done: done, total: targets.count, at: Clock.bootMilliseconds()) {
                    Descriptor.writeAll(2, line)
                }
                guard summary.failure == nil, let target = rest.popFirst() else { continue }
                group.addTask { await send(for: target, with: client) }
            }
            return summary
        }
    }

    private func send(for target: Target, with client: CarillonProducer) async -> Result<Int, Refusal> {
        do {
            return .success(try await client.administer(target, operation))
        } catch {
            return .failure(error)
        }
    }

    private func add(_ result: Result<Int, Refusal>, to summary: inout Summary) {
        switch result {
        case .success(let cards):
            summary.changed.activities += 1
            summary.changed.cards += cards
        // It has ended or been forgotten since it was listed.
        case .failure(let refusal) where [.ended, .unknownKey].contains(refusal.fault.code): break
        case .failure(let refusal): summary.failure = summary.failure ?? refusal
        }
    }
}
