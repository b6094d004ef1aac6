internal import CarillonAPI

/// The search results of all nodes for one device.
struct DeviceReport {
    let device: DiagnosedDevice
    private(set) var rows: [SearchReport.Match] = []
    private(set) var refusals: [RefusalReport] = []
    /// Whether this is probably an earlier installation of the app: the device has lost its tokens, changed its ID or
    /// signed out, and its user has a more recently seen device.
    private(set) var isFormer: Bool = false

    /// Groups the results by device, with the most recently seen device first.
    static func all(in searches: [SearchReport], refusals: [RefusalReport]) -> [DeviceReport] {
        let rows: [SearchReport.Match] = searches.flatMap(\.matches)
        let described: [DiagnosedDevice] = searches.flatMap(\.devices).map { DiagnosedDevice($0) }
        var ids: Set<[String]> = []
        let named: [DiagnosedDevice] = described + rows.map(owner) + refusals.map(\.device)
        let devices: [DiagnosedDevice] = named.filter { ids.insert($0.id).inserted }
        var byDevice: [[String]: [SearchReport.Match]] = [:]
        for row in rows { byDevice[holder(of: row, among: devices).id, default: []].append(row) }
        // A sign-out of all of a user's devices appears as a device without a name. Keep that only if there is no
        // other.
        let reports: [DeviceReport] = devices.map { device in
            let own: [SearchReport.Match] = byDevice[device.id] ?? []
            let refused: [RefusalReport] = refusals.filter {
                $0.device.id == device.id && $0.time > device.signedOutAt ?? 0
            }
            return DeviceReport(device: device.identified(by: own), rows: own, refusals: refused)
        }.filter {
            !$0.rows.isEmpty || $0.seenAt > 0 || !$0.refusals.isEmpty
                || $0.device.signedOutAt != nil && (!$0.device.name.isEmpty || devices.count == 1)
        }
        var activeUsers: Set<[String]> = []
        return reports.sorted { ($0.seenAt, $1.device.name) > ($1.seenAt, $0.device.name) }.map { report in
            let user: [String] = [report.device.app, report.device.user]
            if !report.isGone, !report.device.user.isEmpty { activeUsers.insert(user) }
            var judged: DeviceReport = report
            judged.isFormer = report.isGone && activeUsers.contains(user)
            return judged
        }
    }

    private static func owner(of row: SearchReport.Match) -> DiagnosedDevice {
        if let holder = row.card?.holder ?? row.start?.holder { return DiagnosedDevice(holder, app: row.app) }
        let token: TokenReport = row.token ?? TokenReport()
        return DiagnosedDevice(token.holder, app: row.app, platform: token.isFCMToken ? .android : .ios)
    }

    /// The device under which a search result is listed. An update token that was registered without a user or device
    /// is assigned to one of `devices` if exactly one fits.
    private static func holder(of row: SearchReport.Match, among devices: [DiagnosedDevice]) -> DiagnosedDevice {
        let own: DiagnosedDevice = owner(of: row)
        guard row.token?.kind == "update", own.user.isEmpty || own.name.isEmpty else { return own }
        let fitting: [DiagnosedDevice] = devices.filter {
            $0.app == own.app && $0.id != own.id && ["", $0.user].contains(own.user)
                && ["", $0.name].contains(own.name)
        }
        return fitting.count == 1 ? fitting[0] : own
    }

    var seenAt: Int64 {
        rows.reduce(device.details.seenAt) { max($0, $1.token?.registeredAt ?? 0) }
    }

    /// Whether the phone seems to have taken a new device ID: this ID has left the device registry, and its cards count
    /// as ended by the app.
    private var wasRenamed: Bool {
        guard device.lacksStartToken, device.details.seenAt == 0,
            rows.contains(where: { $0.card?.reason == "ended-by-app" })
        else { return false }
        let over: [String] = ["ended-by-app", "activity-ended"]
        let endedRows: [SearchReport.Match] = rows.filter { over.contains($0.card?.reason ?? "") }
        let ended = Set<String>(endedRows.compactMap { $0.key?.name })
        return rows.allSatisfy { ended.contains($0.key?.name ?? "") }
    }

    private var isGone: Bool {
        if wasRenamed { return true }
        if rows.contains(where: { $0.token?.isSubscriber == true && $0.token?.quarantine == "" }) {
            return false
        }
        return device.signedOutAt != nil
            || rows.contains { row in
                row.token?.quarantine == "dead" || row.card?.reason == "token-lost"
                    || Words.tokenFault(row.start?.reason ?? "") == "dead"
            }
    }

    var title: HTML { isFormer ? "Probably an earlier installation: \(device.title)" : device.title }

    private var rowsByKey: [String: [SearchReport.Match]] {
        Dictionary(grouping: rows.filter { $0.key != nil }) { $0.key?.name ?? "" }
    }

    /// The activity of these rows. The row of a working token says what this device waits for, and not what others do.
    private static func key(in rows: [SearchReport.Match]) -> KeyListRow {
        let own: SearchReport.Match? = rows.first { $0.token?.quarantine == "" } ?? rows.first
        return KeyListRow(own?.key ?? KeyReport(), node: "")
    }

    func contents(now: Int64) -> [CardContent] {
        guard !isFormer else { return [] }
        return rowsByKey.sorted { $0.key < $1.key }.compactMap {
            CardStatus(Self.key(in: $0.value), on: device, rows: $0.value, now: now).content
        }
    }

    /// The findings for each of the device's activities and refused tokens. Problems come first, and within each group
    /// the latest activity.
    func findings(isWhole: Bool, topicsInUse: [TopicReport], now: Int64) -> [DiagnosisFinding] {
        let byKey: [String: [SearchReport.Match]] = rowsByKey
        let keys: [KeyListRow] = byKey.values.map(Self.key)
        func rank(_ key: KeyListRow) -> (Int, Int64, String) {
            (key.event == "end" || key.isCancelled ? 0 : key.startsAt == nil ? 2 : 1, key.acceptedAt ?? 0, key.name)
        }
        var found: [DiagnosisFinding] = keys.sorted { rank($0) > rank($1) }.flatMap { key -> [DiagnosisFinding] in
            let card = CardStatus(key, on: device, rows: byKey[key.name] ?? [], now: now)
            var facts: Set<HTML> = []
            let all: [DiagnosisFinding] =
                [card.finding(isWhole: isWhole, refusals: refusals)] + DiagnosisFinding.plans(of: key, now: now)
            var findings: [DiagnosisFinding] = all.filter { facts.insert($0.fact).inserted }
            for index in findings.indices { findings[index].about = about("activity \(key.name)", key) }
            return findings
        }
        if !found.contains(where: { $0.reason == "refused" }) {
            found += rows.filter { $0.key == nil }.compactMap { token($0, now: now) }.filter(\.isCause)
        }
        // A registered device has got past any temporary refusal, and one with activities past the worst of the others.
        for refusal in refusals where byKey[refusal.activity] == nil && (seenAt == 0 || !refusal.isTemporary) {
            found.append(refusal.finding(isCause: keys.isEmpty, now: now))
            found[found.count - 1].about = about("refused request", nil)
        }
        if keys.isEmpty, isWhole && (seenAt > 0 || refusals.isEmpty) || device.isOff || device.signedOutAt != nil {
            found.append(idleness(topicsInUse, now: now))
            found[found.count - 1].about = about("no activity", nil)
        }
        for index in found.indices where isFormer {
            found[index].isCause = false
            found[index].advice = ""
        }
        return found.filter(\.isCause) + found.filter { !$0.isCause }
    }

    /// A finding for each of the device's tokens that has no problem.
    func tokens(now: Int64) -> [DiagnosisFinding] { rows.compactMap { token($0, now: now) }.filter { !$0.isCause } }

    private func token(_ row: SearchReport.Match, now: Int64) -> DiagnosisFinding? {
        guard let token = row.token else { return nil }
        let key: KeyListRow? = row.key.map { KeyListRow($0, node: "") }
        var found = DiagnosisFinding(token: token, key: key, app: device.app, now: now)
        found.about = about("token \(token.abbreviation)" + (key.map { " of \($0.kind) \($0.name)" } ?? ""), key)
        return found
    }

    private func idleness(_ topicsInUse: [TopicReport], now: Int64) -> DiagnosisFinding {
        if let time = device.signedOutAt {
            return DiagnosisFinding(
                isCause: false, fact: "The user signed out of this device \(Format.duration(now - time)) ago.")
        }
        if device.isOff {
            let off: DiagnosisFinding = CardStatus.off(nil, on: device.platform)
            return DiagnosisFinding(isCause: false, fact: off.fact, advice: off.advice)
        }
        let used: [HTML] = topicsInUse.filter { $0.app == device.app }.prefix(3).map {
            "\(.activity($0.activity, app: device.app)) is for \(.topic($0.name))"
        }
        var fact: HTML = "The device is registered, but has no activity."
        if !used.isEmpty { fact += " It follows \(device.topics()), while \(Format.list(used))." }
        let ended: String = " For a run that has ended, pass the activity's name to `carillon why`."
        let tokens: String = device.platform == .android ? "" : " Register update tokens with `user` and `device`."
        return DiagnosisFinding(
            isCause: false, fact: fact, advice: "A start must name its user or one of its topics." + tokens + ended)
    }

    /// The label that says what a finding is about: the user and device, `what`, the app, and the key's last event ID.
    private func about(_ what: String, _ key: KeyListRow?) -> HTML {
        let event: String = key.flatMap { $0.eventID.isEmpty ? nil : ", last event ID \($0.eventID)" } ?? ""
        return "<bdi>\(device.label)</bdi><small>\(what), app \(device.app)\(event)</small>"
    }
}
