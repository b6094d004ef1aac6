import CarillonDelivery
import CarillonPrimitives

/// The lanes' reports on their way into the core. A burst is spread over several turns, so that requests are served
/// between them.
struct ReportBacklog {
    /// A turn takes at least `1 / parts` of the backlog, which therefore stays within `parts` turns' worth of reports.
    private static let parts: Int = 16

    /// A turn takes at least this many reports if there are any.
    private let perTurnMin: Int
    private var batches = FIFO<[LaneReport]>()
    private var count: Int = 0

    init(perTurnMin: Int) { self.perTurnMin = perTurnMin }

    var isEmpty: Bool { batches.isEmpty }

    mutating func add(_ batch: [LaneReport]) {
        batches.append(batch)
        count += batch.count
    }

    /// Removes as many batches as one turn of the core loop should handle, and passes each to `body`, oldest first.
    mutating func takeTurn(_ body: ([LaneReport]) -> Void) {
        let rest: Int = count - max(perTurnMin, count / Self.parts)
        while count > rest, let batch = batches.removeFirst() {
            count -= batch.count
            body(batch)
        }
    }
}
