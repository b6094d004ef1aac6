/// The lifecycle settings that are stored with an event, other than the stale or dismissal date, which is in its
/// payload.
package struct StoredLifecycle: LineCoded, Hashable, Sendable {
    private static let times: ClosedRange<Int64> = 0...1 << 40

    /// When the instance ends unless another event arrives, in seconds since 1970; 0 for never.
    package var idleEndSeconds: Int64 = 0
    /// The `dismiss_after_s` to use for the automatic end at `idleEndSeconds`; -1 leaves the dismissal to iOS.
    package var dismissAfterSeconds: Int32 = -1
    /// `start_expiration_s` of a start; 0 for none.
    package var startExpirationSeconds: Int32 = 0
    /// The hash of the producer's payload before a default stale or dismissal date was added, by which a retry is
    /// recognized.
    package var payloadHash: UInt16 = 0
    /// The idle time that led to `idleEndSeconds`, or to this end. Nil in the rows of 0.10, which cannot read it.
    package var idleTime: IdleTime?
    /// When `min_interval_s` lets the update leave, in milliseconds since 1970; nil if it need not wait.
    package var pacedUntil: Int64?

    package init() {}

    package mutating func code(row coder: inout Coder) {
        coder.field(&idleEndSeconds)
        coder.require(Self.times.contains(idleEndSeconds))
        coder.field(&dismissAfterSeconds)
        coder.field(&startExpirationSeconds)
        coder.field(&payloadHash)
        // The lifecycle ends its record, and the two optional fields differ in length.
        let paceBytes: Int = MemoryLayout<Int64>.size
        if coder.isReading ? ![0, paceBytes].contains(coder.remaining) : idleTime != nil {
            idleTime = idleTime ?? IdleTime()
            idleTime?.code(row: &coder)
        }
        guard coder.isReading ? coder.remaining > 0 : pacedUntil != nil else { return }
        pacedUntil = coder.coded(pacedUntil ?? 0)
        coder.require(LineCoder.times.contains(pacedUntil ?? 0))
    }

    mutating func code(_ coder: inout LineCoder) {
        coder.integer("idle_end_at_s", &idleEndSeconds, Self.times)
        coder.integer("dismiss_after_s", &dismissAfterSeconds, -1...Int32.max)
        coder.integer("start_expiration_s", &startExpirationSeconds, 0...Int32.max)
        coder.integer("payload_hash", &payloadHash, 0...UInt16.max)
        coder.optional("idle_time", &idleTime)
        coder.optional("paced_until_ms", &pacedUntil, LineCoder.times)
    }
}
