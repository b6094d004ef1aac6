internal import APNs
internal import Cluster
internal import Configuration
internal import Delivery
internal import Gateway
internal import LiveActivity
internal import Loops
internal import Messaging
internal import Storage
internal import Telemetry
internal import Wire

/// What `carillon status` shows: one JSON object, `format` 1. Members are only ever added.
extension CoreLoop {
    /// The document has a largest size.
    private static let producersShown = 1000

    /// Writes the document.
    func statusDocument(now: Moment) -> [UInt8] {
        var json = JSONWriter()
        json.beginObject()
        json.member("format", 1)
        json.member("node", nodeName)
        json.count("nodes", settings.nodes.count)
        if settings.isClusterOfOne {
            json.member("note", "a cluster of one node: R = W = 1, its disk holds the only copy")
        }
        json.member("version", CarillonNode.version)
        json.member("phase", phase == .running ? "running" : "draining")
        json.member("time_ms", now.wallMilliseconds)
        json.member("uptime_ms", now.bootMilliseconds - startedAtMilliseconds)
        json.member("age_of_newest_unsent_ms", core.ageOfNewestUnsent(now: now))
        configuration.write(settings, &json)
        let view = ClusterView(core, settings, nodeName, now: now)
        view.write(core, troubles(view, now: now), peers, &json)
        writeMesh(&json)
        writeStages(&json)
        writeStore(&json, now: now)
        writeApps(&json)
        writeProducers(&json)
        writeProcess(&json)
        json.endObject()
        return json.bytes
    }

    private func writeStages(_ json: inout JSONWriter) {
        json.name("stages")
        json.beginObject()
        writeIntake(&json)
        writeWayOut(&json)
        json.endObject()
    }

    private func writeIntake(_ json: inout JSONWriter) {
        let port = port.statistics
        json.object("ingest") { json in
            json.count("messages", gateway.counters.messages)
            json.count("events", gateway.counters.events)
            json.count("producers", gateway.sessionCount)
            json.count("batches", gateway.counters.batches)
            json.count("undecodable", gateway.counters.undecodable)
            json.count("refused", gateway.counters.refused)
            json.count("over_credit", gateway.counters.overCredit)
            json.count("credit_changes", gateway.counters.creditChanges)
            json.count("credit", gateway.credit)
            json.count("revoked", gateway.counters.revoked)
            json.count("handshakes_failed", port.handshakesFailed)
            json.count("handshakes_refused", port.handshakesRefused)
            json.count("connections_cut", port.cut)
            json.count("identity_claims", port.claims)
            json.count("too_many_frames", port.tooManyFrames)
            json.count("sends_failed", port.sendsFailed)
        }
        json.object("route") { json in
            json.count("events", core.owner.counters.accepted + core.owner.counters.repeated)
            json.count("keys", core.owner.keyCount)
            json.count("tokens", core.owner.tokenCount)
            json.count("device_tokens", core.owner.deviceTokenCount)
            json.count("tokens_quarantined", core.owner.quarantinedCount)
            json.count("tokens_dead_kept", core.owner.deadKeptCount)
            json.count("starts_pending", core.owner.startsPendingCount)
            json.count("under_way", gateway.requestCount)
        }
        json.object("replicate") { json in
            json.count("accepted", core.owner.counters.accepted)
            json.count("repeated", core.owner.counters.repeated)
            json.count("refused", core.owner.counters.refused)
            json.count("held_back", core.heldBackCount)
            json.count("restamped", core.owner.counters.restamped)
            json.member("ack_p50_us", answerNanoseconds.percentile(0.5) / 1000)
            json.member("ack_p99_us", answerNanoseconds.percentile(0.99) / 1000)
            json.counts("ack_counts", answerNanoseconds.counts)
        }
    }

    private func writeWayOut(_ json: inout JSONWriter) {
        let lanes = apns.statistics().loops
        json.object("admit") { json in
            json.count("waiting", core.owner.waitingCount)
            json.count("released", core.owner.counters.released)
            json.count("conflated", core.owner.counters.conflated)
            json.count("deferred_by_key", core.owner.admissionCounters.deferredByKey)
            json.count("deferred_by_channel", core.owner.admissionCounters.deferredByChannel)
            json.count("deferred_by_app", core.owner.admissionCounters.deferredByApp)
        }
        json.object("dispatch") { json in
            json.count("offered", core.owner.counters.offered)
            json.count("lanes", lanes.reduce(0) { $0 + $1.lanes })
            json.count("queue_full", counters.dispatchFull)
        }
        writeSettle(&json)
    }

    private func writeSettle(_ json: inout JSONWriter) {
        json.object("settle") { json in
            json.count("reports", core.owner.counters.reports)
            json.count("receipts", counters.receipts)
            json.count("receipts_dropped", counters.receiptsDropped + gateway.counters.receiptsLost)
            json.count("following_dropped", core.owner.counters.followingDropped)
            json.count("tokens_gone", core.owner.counters.tokensGone)
            json.count("tokens_unregistered", core.owner.counters.tokensUnregistered)
            json.count("tokens_expired", core.owner.counters.tokensExpired)
            json.count("tokens_wrong_environment", core.owner.counters.tokensWrongEnvironment)
            json.count("tokens_wrong_topic", core.owner.counters.tokensWrongTopic)
            json.count("tokens_revived", core.owner.counters.tokensRevived)
            json.count("tokens_replaced", core.owner.counters.tokensReplaced)
            json.count("starts_sent", core.owner.counters.startsSent)
            json.count("starts_limited", core.owner.counters.startsLimited)
            json.count("starts_overdue", core.owner.counters.startsOverdue)
            json.count("starts_dropped", core.owner.counters.startsDropped)
            json.count("fallbacks", core.owner.counters.fallbacks)
            json.name("starts_by_type")
            json.beginArray()
            for (kind, counts) in core.owner.counters.startsByType.counts {
                json.beginObject()
                json.member("app", settings.apps[Int(kind.app)].name)
                json.member("type", String(decoding: kind.attributesType, as: UTF8.self))
                json.count("sent", counts.sent)
                json.count("overdue", counts.overdue)
                json.endObject()
            }
            json.endArray()
        }
    }

    private func writeStore(_ json: inout JSONWriter, now: Moment) {
        let statistics = store.statistics()
        json.object("store") { json in
            json.count("commits", statistics.commits)
            json.count("rows", statistics.rows)
            json.count("failed_commits", statistics.failedCommits)
            json.count("queue_full", counters.storeFull)
            json.count("batch_bytes", statistics.batchBytes)
            json.count("log_bytes", statistics.logBytes)
            json.member("free_bytes", statistics.freeBytes)
            json.count("failed_housekeepings", statistics.failedHousekeepings)
            let trouble = core.diskTrouble
            json.member("disk", (trouble?.state ?? .well).name)
            if let trouble { json.member("disk_since_ms", now.bootMilliseconds - trouble.since) }
            json.member("last_commit_us", statistics.lastCommitMicroseconds)
            json.member("worst_commit_us", statistics.worstCommitMicroseconds)
        }
    }

    private func writeApps(_ json: inout JSONWriter) {
        let statistics = apns.statistics()
        json.name("apps")
        json.beginArray()
        for (settings, app) in zip(settings.apps, statistics.apps) {
            json.beginObject()
            json.member("app", settings.name)
            json.member("environment", settings.environment.rawValue)
            json.count("channels", core.owner.channelCounts[settings.name] ?? 0)
            json.count("connections", app.connections.count)
            json.count("streams", app.connections.reduce(0) { $0 + $1.streamsInUse })
            json.count("streams_limit", app.connections.reduce(0) { $0 + $1.streamsAllowed })
            json.count("requests", app.requests)
            json.count("accepted", app.accepted)
            json.count("goaways", app.goAways)
            json.count("timeouts", app.timeouts)
            json.count("answers_lost", app.answersLost)
            json.member("latency_p50_us", app.latencyNanosecondsP50 / 1000)
            json.member("latency_p99_us", app.latencyNanosecondsP99 / 1000)
            json.counts("latency_counts", app.latencyNanosecondCounts)
            if let age = app.tokenAgeMilliseconds { json.member("token_age_ms", age) }
            writeTrouble(of: app, &json)
            json.name("refused")
            json.beginArray()
            for answer in app.refused {
                json.beginObject()
                json.count("status", answer.status)
                json.member("reason", answer.reason)
                json.count("count", answer.count)
                json.endObject()
            }
            json.endArray()
            json.endObject()
        }
        json.endArray()
    }

    /// Whether the app's sends fail, and which connections were replaced for that.
    private func writeTrouble(of app: APNsStatistics.App, _ json: inout JSONWriter) {
        json.member("failing_ms", app.trouble?.milliseconds ?? 0)
        if let trouble = app.trouble { json.member("failing_reason", trouble.reason) }
        json.object("replaced") { json in
            for (reason, count) in app.replaced { json.count(reason, count) }
            json.count("management", app.managementReplaced.count)
        }
        guard let last = app.lastReplaced else { return }
        json.object("last_replaced") { json in
            json.count("connection", last.connection)
            json.member("reason", last.reason)
            json.member("at_ms", last.atMilliseconds)
        }
    }

    /// Who is connected, and who had too much of what: by the names in the certificates.
    private func writeProducers(_ json: inout JSONWriter) {
        write(book.withLock { $0.reports }, as: "producers", &json)
    }

    func write(_ reports: [ProducerBook.Report], as name: String, _ json: inout JSONWriter) {
        json.name(name)
        json.beginArray()
        for report in reports.prefix(Self.producersShown) {
            json.beginObject()
            json.member("name", report.name)
            json.count("connections", report.connections)
            json.object("refused") { json in
                for (limit, count) in report.refused { json.count(limit.rawValue, count) }
            }
            json.endObject()
        }
        json.endArray()
    }

    private func writeProcess(_ json: inout JSONWriter) {
        let usage = ProcessUsage.current()
        json.object("process") { json in
            json.member("cpu_us", usage.cpuMicroseconds)
            json.member("resident_bytes", usage.residentBytes)
        }
    }
}

extension JSONWriter {
    mutating func count(_ name: String, _ value: some BinaryInteger) {
        member(name, Int64(clamping: value))
    }

    /// Pairs: so many took at most so many microseconds, and more than the pair before says.
    mutating func counts(_ name: String, _ nanoseconds: [(upTo: Int64, times: UInt64)]) {
        self.name(name)
        beginArray()
        for (upTo, times) in nanoseconds {
            beginArray()
            integer((upTo + 999) / 1000)
            integer(Int64(clamping: times))
            endArray()
        }
        endArray()
    }

    mutating func object(_ name: String, _ body: (inout JSONWriter) -> Void) {
        self.name(name)
        beginObject()
        body(&self)
        endObject()
    }
}
