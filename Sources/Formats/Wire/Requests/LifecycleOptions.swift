/// An event's overrides of its app's lifecycle settings, in seconds. A nil field uses the app's setting.
public struct LifecycleOptions: Hashable, Sendable {
    /// The allowed range, in seconds, of `stale_after_s`, `end_after_idle_s` and `start_expiration_s`: up to 30 days.
    package static let durations: ClosedRange<Int64> = 0...2_592_000
    /// The allowed range of `dismiss_after_s`, in seconds. -1 leaves it to iOS, which removes an ended card after four
    /// hours at the latest.
    package static let dismissals: ClosedRange<Int64> = -1...14_400

    /// Sets `stale-date` this many seconds ahead on a start or update that has none. 0 sets no date.
    public var staleAfterSeconds: Int32?
    /// Counts the stale date from the event, although a timeline's next entry comes later. A card then turns stale when
    /// its backend stops.
    public var isStaleFromEvent: Bool = false
    /// Sets `dismissal-date` this many seconds ahead on an end that has none. 0 dismisses at once, and -1 leaves it to
    /// iOS.
    public var dismissAfterSeconds: Int32?
    /// Ends the instance if no further event arrives within this time. 0 never ends it.
    public var endAfterIdleSeconds: Int32?
    /// How long APNs stores a start for an offline phone. 0 treats the start like any other event.
    public var startExpirationSeconds: Int32?

    /// Creates options that override the given settings.
    public init(
        staleAfterSeconds: Int32? = nil, dismissAfterSeconds: Int32? = nil, endAfterIdleSeconds: Int32? = nil,
        startExpirationSeconds: Int32? = nil
    ) {
        self.staleAfterSeconds = staleAfterSeconds
        self.dismissAfterSeconds = dismissAfterSeconds
        self.endAfterIdleSeconds = endAfterIdleSeconds
        self.startExpirationSeconds = startExpirationSeconds
    }

    package var isEmpty: Bool { self == LifecycleOptions() }

    init(_ header: inout HeaderReader) throws(WireFault) {
        staleAfterSeconds = try header.integer("stale_after_s", in: Self.durations).map { Int32($0) }
        isStaleFromEvent = try header.flag("stale_from_event")
        dismissAfterSeconds = try header.integer("dismiss_after_s", in: Self.dismissals).map { Int32($0) }
        endAfterIdleSeconds = try header.integer("end_after_idle_s", in: Self.durations).map { Int32($0) }
        startExpirationSeconds = try header.integer("start_expiration_s", in: Self.durations).map { Int32($0) }
    }

    func write(_ header: inout HeaderWriter) {
        header.integer("stale_after_s", staleAfterSeconds.map { Int64($0) })
        header.flag("stale_from_event", isStaleFromEvent)
        header.integer("dismiss_after_s", dismissAfterSeconds.map { Int64($0) })
        header.integer("end_after_idle_s", endAfterIdleSeconds.map { Int64($0) })
        header.integer("start_expiration_s", startExpirationSeconds.map { Int64($0) })
    }

    mutating func code(_ coder: inout Coder) {
        codeStaleness(&coder)
        Self.code(&dismissAfterSeconds, in: Self.dismissals, &coder)
        Self.code(&endAfterIdleSeconds, in: Self.durations, &coder)
        Self.code(&startExpirationSeconds, in: Self.durations, &coder)
        coder.require(!isEmpty)
    }

    /// `isStaleFromEvent` shares the byte that says whether `staleAfterSeconds` follows.
    private mutating func codeStaleness(_ coder: inout Coder) {
        var flags: UInt8 = (staleAfterSeconds == nil ? 0 : 1) | (isStaleFromEvent ? 2 : 0)
        var seconds: Int32 = staleAfterSeconds ?? 0
        coder.field(&flags)
        if flags & 1 != 0 { coder.field(&seconds) }
        coder.require(flags < 4 && Self.durations.contains(Int64(seconds)))
        staleAfterSeconds = flags & 1 == 0 ? nil : seconds
        isStaleFromEvent = flags & 2 != 0
    }

    private static func code(_ seconds: inout Int32?, in range: ClosedRange<Int64>, _ coder: inout Coder) {
        coder.optional(&seconds, blank: 0) { $1.field(&$0) }
        coder.require(range.contains(Int64(seconds ?? 0)))
    }
}
