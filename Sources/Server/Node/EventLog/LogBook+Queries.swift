internal import CarillonAPI
internal import LiveActivity
internal import Wire

/// Responds to queries from one node's event log.
extension LogBook {
    private static let totalsMax: Int = 200
    private static let erasedPerPage: Int = 1_000
    /// Leaves room for the counts within the protocol's 1 MiB.
    private static let entryBytesMax: Int = 700_000

    func document(for query: LogQuery, node: String, isOnDisk: Bool, now: Int64) -> JSONValue {
        var report = LogReport()
        let found: [LoggedEvent]
        switch query.view {
        case .erased:
            let page: ArraySlice<ErasedActivity> = erased.drop { $0.time < query.since ?? 0 }
            return PeerLogNews(erased: Array(page.prefix(Self.erasedPerPage))).json
        case .entries:
            let seen: Int64 = query.positions[node] ?? 0
            found = entries.filter { $0.number > seen && query.matches($0) }
            let rows: [LogCount] = counts.all.filter(query.matches)
            report.hours = rows.byHour
            report.totals = Array(rows.byCause.prefix(Self.totalsMax))
        case .refusals:
            let recent: [LoggedEvent] = entries.filter { now - $0.time < LogCount.hourMilliseconds }
            found = recent.filter(\.cause.needsAttention).merged(by: \.cause).reversed()
        case .latest: found = latestRefusals(for: query)
        }
        var room: Int = Self.entryBytesMax
        for var entry in found.suffix(query.limit).reversed() where room > 0 {
            entry.node = node
            room -= entry.bytes.count
            report.entries.append(entry)
        }
        report.entries.reverse()
        var source = LogReport.Source()
        source.name = node
        source.isOnDisk = isOnDisk
        source.lastNumber = lastNumber
        source.losses = losses.filter { $0.until >= query.since ?? 0 && $0.since <= query.until ?? .max }
        report.nodes = [source]
        report.isTruncated = report.entries.count < found.count
        return report.json
    }

    private func latestRefusals(for query: LogQuery) -> [LoggedEvent] {
        func isWanted(_ event: LoggedEvent) -> Bool {
            query.names.contains(event.name) || !query.user.isEmpty && event.user == query.user
        }
        let known: [LoggedEvent] = refusals.all.filter(isWanted)
        let names = Set<[String]>(known.map { [$0.cause.app, $0.name] })
        // After a restart or a flood, only samples are left. Their counts may include other names.
        var sampled = LatestRefusals()
        for var entry in entries where isWanted(entry) && !names.contains([entry.cause.app, entry.name]) {
            entry.count = 1
            sampled.add(entry)
        }
        return (known + sampled.all).sorted { $0.time < $1.time }
    }
}

extension LogQuery {
    fileprivate func matches(_ event: LoggedEvent) -> Bool {
        guard event.time >= since ?? 0, event.time <= until ?? .max, matches(event.cause) else { return false }
        // An entry without an app, such as that of an expired token, may concern any.
        let isOfOtherApp: Bool = !app.isEmpty && !event.cause.app.isEmpty && app != event.cause.app
        return !isOfOtherApp && (user.isEmpty || user == event.user)
            && event.name.utf8.starts(with: prefix.utf8)
    }

    fileprivate func matches(_ row: LogCount) -> Bool {
        row.hour >= LogCount.hour(of: since ?? 0) && row.hour <= until ?? .max && matches(row.cause)
    }

    private func matches(_ cause: LogCause) -> Bool {
        guard kind == nil || kind == cause.kind, !wantsFailures || cause.kind.isFailure else { return false }
        return (producer.isEmpty || producer == cause.producer) && (reason.isEmpty || reason == cause.reason)
    }
}
