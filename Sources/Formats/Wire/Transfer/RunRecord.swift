/// A `RunMemory` as rows and exports hold it. That type explains the fields, and is what the rules read and change.
package struct RunRecord: LineCoded, Hashable, Sendable {
    package static let pastRunsMax: Int = 16
    package static let alertIDsMax: Int = 128
    package static let recentAlertsMax: Int = 16

    package struct SentAlert: LineCoded, Hashable, Sendable {
        package var alert: UInt64 = 0
        package var at: Int64 = 0

        package init() {}

        package init(_ alert: UInt64, at time: Int64) {
            self.alert = alert
            at = time
        }

        mutating func code(_ coder: inout LineCoder) {
            coder.hash("hash", &alert)
            coder.time("at_ms", &at)
        }
    }

    /// The backend's own channel that a run has named, until that has had the run's end.
    package struct Channel: LineCoded, Hashable, Sendable {
        /// The latest run's, and that of the run whose end is still being sent.
        package static let countMax: Int = 2

        package var name: [UInt8] = []
        package var instance: UInt32 = 1

        package init() {}

        package init(_ name: [UInt8], instance: UInt32) {
            self.name = name
            self.instance = instance
        }

        mutating func code(_ coder: inout LineCoder) {
            coder.text("name", &name, 1...Key.nameBytesMax)
            coder.integer("instance", &instance, 1...UInt32.max)
        }
    }

    package var instance: UInt32 = 1
    package var usesPut: Bool = false
    package var run: UInt64 = 0
    package var pastRuns: [UInt64] = []
    package var replacedRuns: [UInt64] = []
    package var resetRun: UInt64 = 0
    package var content: UInt64 = 0
    package var alert: UInt64 = 0
    package var audience: UInt64 = 0
    package var attributes: UInt64 = 0
    package var attributesType: UInt64 = 0
    package var notifiesUsers: Bool = false
    package var revision: Int64?
    package var grownAt: Int64 = 0
    package var endedAt: Int64 = 0
    package var recentAlerts: [SentAlert] = []
    package var alertIDs: [UInt64] = []
    package var startAt: Int64?
    /// Oldest first.
    package var channels: [Channel] = []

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
        coder.optional("start_at_ms", &startAt, LineCoder.times)
        coder.objects("channels", &channels, atMost: Channel.countMax)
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
