/// What a key remembers in order to compare a `put` with earlier calls, and to let each `alert_id` alert once. It holds
/// only hashes (`StableHash`), of which 0 means none. Times are in milliseconds since 1970.
package struct RunMemory: LineCoded, Hashable, Sendable {
    package static let pastRunsMax: Int = 16
    package static let alertIDsMax: Int = 128
    package static let recentAlertsMax: Int = 16

    package struct SentAlert: LineCoded, Hashable, Sendable {
        package var alert: UInt64 = 0
        package var at: Int64 = 0

        package init() {}

        package init(_ alert: UInt64, at time: Int64) { (self.alert, at) = (alert, time) }

        mutating func code(_ coder: inout LineCoder) {
            coder.hash("hash", &alert)
            coder.time("at_ms", &at)
        }
    }

    /// The instance that all other fields, except `pastRuns` and `replacedRuns`, are about.
    package var instance: UInt32 = 1
    /// Whether the instance is served by `put`, so that a card started after its end waits for the next run.
    package var usesPut: Bool = false
    /// The `run` of the instance.
    package var run: UInt64 = 0
    /// The runs that are over, oldest first.
    package var pastRuns: [UInt64] = []
    /// The runs that another has followed before their backend ended them. Their calls are no stragglers.
    package var replacedRuns: [UInt64] = []
    /// The `run` that was over when an admin reset it. If it reopens, its alerts stay used up.
    package var resetRun: UInt64 = 0
    /// These three are of the previous call. Any event that is not from `put` or a timeline clears `content`.
    package var content: UInt64 = 0
    package var alert: UInt64 = 0
    package var audience: UInt64 = 0
    /// These two are of the run's first call that started cards.
    package var attributes: UInt64 = 0
    package var attributesType: UInt64 = 0
    /// Whether the audience has users who get notifications, but no cards.
    package var notifiesUsers: Bool = false
    /// The run's highest revision, which may be that of a call that changed nothing.
    package var revision: Int64?
    /// When the run opened, or its audience last grew.
    package var grownAt: Int64 = 0
    /// When the run ended, if its newest event does not say so; otherwise 0.
    package var endedAt: Int64 = 0
    /// The alerts of the last minute, oldest first.
    package var recentAlerts: [SentAlert] = []
    /// The `alert_id`s that have been sent in this run, oldest first.
    package var alertIDs: [UInt64] = []

    package init() {}

    mutating func code(_ coder: inout LineCoder) {
        coder.integer("instance", &instance, 1...UInt32.max)
        coder.flag("put", &usesPut)
        coder.hash("run_hash", &run)
        coder.hashes("past_runs", &pastRuns, atMost: Self.pastRunsMax)
        coder.hashes("replaced_runs", &replacedRuns, atMost: Self.pastRunsMax)
        var resetRuns: [UInt64] = resetRun == 0 ? [] : [resetRun]
        coder.hashes("reset_runs", &resetRuns, atMost: 1)
        resetRun = resetRuns.first ?? 0
        coder.hash("content_hash", &content)
        coder.hash("alert_hash", &alert)
        coder.hash("audience_hash", &audience)
        coder.hash("attributes_hash", &attributes)
        coder.hash("attributes_type_hash", &attributesType)
        coder.flag("notifies_users", &notifiesUsers)
        coder.optional("revision", &revision, Int64.min...Int64.max)
        coder.time("grown_at_ms", &grownAt)
        coder.time("ended_at_ms", &endedAt)
        coder.objects("recent_alerts", &recentAlerts, atMost: Self.recentAlertsMax)
        coder.hashes("alert_ids", &alertIDs, atMost: Self.alertIDsMax)
    }
}

extension LineCoder {
    fileprivate mutating func hashes(_ name: StaticString, _ values: inout [UInt64], atMost count: Int) {
        var texts: [[UInt8]] = values.map { Array(String($0, radix: 16).utf8) }
        self.texts(name, &texts, 1...16)
        values = texts.compactMap { UInt64(String(decoding: $0, as: UTF8.self), radix: 16) }
        require(values.count == texts.count && values.count <= count, name, "must have up to \(count) hashes")
    }
}
