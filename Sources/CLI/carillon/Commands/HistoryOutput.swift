internal import CarillonAPI
internal import CarillonClient
internal import CarillonOverview
internal import CarillonPages
internal import CarillonTerminal
internal import Codes
internal import LiveActivity
internal import Wire

/// The revision, the attributes and the history that `carillon activity show` prints for an admin.
struct HistoryOutput {
    /// The JSON fields for a caller that gets no history.
    static let absentFields: [JSONValue.Member] = ["revision", "attributes_type", "attributes", "history"].map {
        JSONValue.Member($0, .null)
    }

    private let report: HistoryReport?
    private let history: ActivityHistory

    /// Asks the activity's owner. Nil for a producer, whose query would be logged as a refusal that needs attention,
    /// and through a node that is too old to say which role the caller has.
    static func read(_ target: Target, with client: CarillonProducer) async -> Result<HistoryOutput, Fault>? {
        guard let apps = try? await client.apps(), case .success(let caller) = NodeResponse.read(apps),
            CallerReport(json: caller).mayReadReports
        else { return nil }
        do throws(Refusal) {
            let bytes: [UInt8] = try await client.requestDocument { Question(.name(target)).message(sequence: $0) }
            return NodeResponse.read(bytes).map { HistoryOutput(KeyPageReport(json: $0)) }
        } catch { return .failure(error.fault) }
    }

    init(_ document: KeyPageReport) {
        report = document.history
        history = ActivityHistory(document)
    }

    var omission: String? { history.omission }

    /// Those that have rows.
    var tables: [Table] {
        let facts: [(name: String, value: String?)] = [
            ("revision", report?.revision.map { "\($0)" }), ("attributes type", report?.attributesType),
            ("attributes", report?.attributes?.value.line),
        ]
        let known: [[Table.Cell]] = facts.compactMap { name, value in value.map { [Table.Cell(name), Table.Cell($0)] } }
        let columns: [Table.Column] = [.text("TIME"), .text("STEP"), .text("USER"), .text("DEVICE"), .text("DETAILS")]
        let tables: [Table] = [
            Table([.text("FIELD"), .text("VALUE")]).with(known), Table(columns).with(history.entries.map(Self.row)),
        ]
        return tables.filter { !$0.rows.isEmpty }
    }

    var fields: [JSONValue.Member] {
        [
            .init("revision", report?.revision.map(JSONValue.integer) ?? .null),
            .init("attributes_type", report?.attributesType.map(JSONValue.string) ?? .null),
            .init("attributes", report?.attributes?.value ?? .null),
            .init("history", .array(history.entries.map(Self.json))),
        ]
    }

    private static func row(of entry: ActivityHistory.Entry) -> [Table.Cell] {
        let texts: [String] =
            switch entry {
            case .call(let call): ["call", "", "", details(of: call)]
            case .step(let step): [step.kind, step.user, step.device, ActivityHistory.words(for: step)]
            case .refusal(let dispute): ["refusal", "", "", ActivityHistory.words(for: dispute)]
            }
        return ([entry.time.map { TimeText.utc(milliseconds: $0) } ?? "-"] + texts).map { Table.Cell($0) }
    }

    private static func details(of call: RecentEventReport) -> String {
        let what: String? = call.record.id.map { "\($0): \(ActivityHistory.words(for: call.record))" }
        let outcome: String = call.reason.isEmpty ? call.outcome : "\(call.outcome) (\(call.reason))"
        return [what ?? "details no longer available", outcome].filter { !$0.isEmpty }.joined(separator: "; ")
    }

    private static func json(of entry: ActivityHistory.Entry) -> JSONValue {
        let time: JSONValue = entry.time.map(JSONValue.integer) ?? .null
        switch entry {
        case .step(let step): return step.json
        case .refusal(let dispute):
            return [
                "at_ms": time, "kind": "refusal", "reason": .string(dispute.cause.refusal ?? ""),
                "count": .count(dispute.count),
            ]
        case .call(let call):
            let known: [JSONValue.Member] = [
                .init("at_ms", time), .init("kind", "call"), .init("instance", .integer(call.instance)),
                .init("outcome", .string(call.outcome)), .init("reason", .string(call.reason)),
            ]
            return .object(known + (call.record.json.object ?? []))
        }
    }
}
