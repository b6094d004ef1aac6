internal import LiveActivity

/// I37: an export has what was acknowledged before it began, and a new cluster that imports it has the same.
struct BackupChecks {
    let story: Story

    func problem(withExport records: [JSONValue], begunAt time: Int64) -> String? {
        func find(_ type: String, _ field: String, _ value: String) -> JSONValue? {
            records.first { $0["type"]?.string == type && $0[field]?.string == value }
        }
        for activity in story.activities where activity.course == .continues && activity !== story.erasedActivity {
            guard let owed = activity.newest(before: time) else { continue }
            let state: JSONValue? = records.first {
                $0["type"]?.string == "state" && $0["activity"]?.string == activity.name && $0["partition"] == nil
            }
            let revision: Int64 = state?["newest"]?["revision"]?.integer ?? 0
            if revision <= owed { return "the export lacks event \(owed) of \(activity.name)" }
        }
        for phone in story.phones where !phone.losesAccount {
            if find("device", "user", phone.user) == nil { return "the export lacks the device of \(phone.user)" }
            for card in phone.cards
            where card.registeredAt ?? .max < time && !card.hasEnded && phone.keeps(story.activities[card.activity]) {
                guard !story.renews, find("token", "token", card.address) == nil else { continue }
                return "the export lacks an update token of \(phone.user)"
            }
        }
        return nil
    }

    /// Compares the exports of the old and the new cluster, apart from the progress of delivery.
    func problem(withImportOf old: [JSONValue], exportedAgain new: [JSONValue], resumes: Bool) -> String? {
        let before = Set(Self.lasting(old).map(Self.essence))
        let after = Set(Self.lasting(new).map(Self.essence))
        if let lost = before.subtracting(after).min() { return "the import has lost \(lost)" }
        // A resumed activity renews its cards at once, and a muted one may be the first to need the muted channel.
        let muted: [JSONValue] = new.filter { resumes && $0["channel"]?.string?.hasSuffix("/muted") == true }
        return after.subtracting(before).subtracting(muted.map(Self.essence)).min().map { "the import has added \($0)" }
    }

    /// Leaves out the automatic channels that wait for their deletion, which may come at any moment.
    private static func lasting(_ records: [JSONValue]) -> [JSONValue] {
        let leaving = Set<String>(
            records.filter { $0["type"]?.string == "activity_channel" && $0["instance"]?.integer == 0 }
                .filter { $0["delete_at_ms"]?.integer ?? .max < SimulatedClock.start + 3_600_000 }
                .compactMap { $0["channel"]?.string })
        return records.filter { !leaving.contains($0["channel"]?.string ?? "") }
    }

    private static func essence(of record: JSONValue) -> String {
        guard record["type"]?.string != "device" else {
            // Lists may come in any order.
            let fields: [String] = (record.object ?? []).flatMap { field in
                (field.value.array ?? [field.value]).map { field.name + "=" + $0.line }.sorted()
            }
            return fields.joined(separator: " ")
        }
        let names: [String] = [
            "type", "activity", "partition", "instance", "channel_id", "user", "token", "fcm_token", "fcm_card",
            "environment", "topics",
        ]
        let event: JSONValue? = record["newest"] ?? record["event"]
        let fields: [JSONValue?] = names.map { record[$0] } + ["id", "revision", "payload"].map { event?[$0] }
        return fields.compactMap { $0?.line }.joined(separator: " ")
    }
}
