package import Codes
package import Wire

/// Limits the core thread's time spent on *documents*, the reports for commands such as `carillon status`, since a
/// caller can query any node as often as it likes.
///
/// A document is cached for four times as long as it took to write, and writing shares a budget of a fifth of the time.
package struct ReportThrottle {
    /// Writing documents may take `1 / share` of the elapsed time.
    private static let share: Int64 = 5
    /// The most writing time that the budget can save up, in nanoseconds.
    private static let reserveMax: Int64 = 200_000_000
    private static let entriesMax = 64

    private var entries: [DocumentQuery.Subject: (document: [UInt8], until: Int64)] = [:]
    private var reserve = reserveMax
    private var refilledAt = Int64.min

    /// Why a query is refused when the budget is used up.
    package static let noTime = Fault(.overloaded, "Too many status queries for this node")

    /// Makes an empty throttle with a full budget.
    package init() {}

    /// Builds the response to a query that this node answers itself: the document, or a refusal if `document` is nil
    /// because the time budget is used up.
    package static func response(_ query: DocumentQuery, with document: [UInt8]?) -> GatewayMessage {
        if let document { return .nodeStatus(sequence: query.sequence, document: document) }
        return .nack(Nack(noTime.code, sequence: query.sequence, detail: noTime.detail, retryMilliseconds: 500))
    }

    /// The cached document, if it is still fresh. Documents that depend on the caller are never cached.
    package func recent(_ subject: DocumentQuery.Subject, now nanoseconds: Int64) -> [UInt8]? {
        entries[subject].flatMap { nanoseconds < $0.until ? $0.document : nil }
    }

    /// Drops the cached documents, so that a caller that has changed something sees the result.
    package mutating func clear() { entries = [:] }

    /// Whether the budget allows writing a document. The status document is always allowed.
    package mutating func claimTurn(_ subject: DocumentQuery.Subject, now nanoseconds: Int64) -> Bool {
        if refilledAt < nanoseconds {
            let passed = refilledAt == .min ? 0 : min(nanoseconds - refilledAt, Self.reserveMax * Self.share)
            reserve = min(reserve + passed / Self.share, Self.reserveMax)
            refilledAt = nanoseconds
        }
        return subject == .status || reserve > 0
    }

    /// Deducts the time that writing a document took from the budget, without caching the document.
    package mutating func charge(_ nanoseconds: Int64) { reserve = max(reserve - nanoseconds, -Self.reserveMax) }

    /// Charges the writing time to the budget, and caches the document if its subject allows.
    package mutating func wrote(_ subject: DocumentQuery.Subject, _ document: [UInt8], from start: Int64, to end: Int64)
    {
        let took = max(0, end - start)
        charge(took)
        switch subject {
        case .status, .waiting, .shards, .names, .phone: break
        case .trace, .keys, .name: return
        }
        if entries.count >= Self.entriesMax { entries = entries.filter { end < $0.value.until } }
        guard entries.count < Self.entriesMax else { return }
        entries[subject] = (document, end + (Self.share - 1) * took)
    }
}
