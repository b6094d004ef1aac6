import CarillonPrimitives

/// The progress of a long copy of the device registry. It lasts until the rows are on disk.
struct RegistryCopy {
    private enum Write: Equatable {
        case durable
        /// It was made in this turn, whose batch has no final number yet.
        case open
        case submitted(batch: UInt64)
    }

    /// How long a copy that has stalled still counts as running, in milliseconds.
    private static let stalledMilliseconds: Int64 = 30_000

    private(set) var rows: Int = 0
    private var stalledAt: BootTime = .distantPast
    private var lastWrite: Write = .durable

    var awaitsBatch: Bool { lastWrite == .open }

    func isRunning(now: BootTime) -> Bool { now < stalledAt || lastWrite != .durable }

    mutating func count(rows arrived: Int, isFirstChunk: Bool) { rows = (isFirstChunk ? 0 : rows) + arrived }

    mutating func progressed(now: BootTime) { stalledAt = now + Self.stalledMilliseconds }

    /// Has no effect after a transfer that was too short to be reported.
    mutating func merged() {
        if stalledAt != .distantPast {
            stalledAt = .distantPast
            lastWrite = .open
        }
    }

    mutating func submitted(in batch: UInt64) { lastWrite = .submitted(batch: batch) }

    mutating func stored(upTo durable: UInt64) {
        if case .submitted(let batch) = lastWrite, batch <= durable { lastWrite = .durable }
    }
}
