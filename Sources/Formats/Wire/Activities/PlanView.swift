package import LiveActivity

/// A scheduled start, event or timeline entry, as the report of a recovery or an import lists it.
package struct PlanView: Hashable, Sendable {
    package enum Kind: String, Sendable {
        case start, update, end
        /// An entry of a timeline.
        case timeline
    }

    /// The maximum number of lost scheduled items that the activity list shows for one activity.
    package static let listedMax: Int = 20

    package let kind: Kind
    /// The event's ID.
    package let id: String
    /// When the item is or was due, in milliseconds since 1970.
    package let dueAt: Int64

    package init(_ kind: Kind, id: [UInt8], dueAt: Int64) {
        self.kind = kind
        self.id = String(decoding: id, as: UTF8.self)
        self.dueAt = dueAt
    }

    package init(_ event: EventKind, id: [UInt8], dueAt: Int64) {
        self.init(Kind(rawValue: event.name) ?? Kind.update, id: id, dueAt: dueAt)
    }

    package init(_ json: JSONValue) {
        kind = Kind(rawValue: json.word("kind")) ?? .update
        id = json.word("id")
        dueAt = json["due_at_ms"]?.integer ?? 0
    }

    package var json: JSONValue { ["kind": .string(kind.rawValue), "id": .string(id), "due_at_ms": .integer(dueAt)] }
}

/// Reports that an import has either revived or dropped a scheduled start, event or timeline entry from its file.
package struct ImportedPlan: Hashable, Sendable {
    /// The line in the batch, counted from 1.
    package let line: Int
    package let plan: PlanView
    /// True if the item was dropped and will not be sent, and false if the import has scheduled it again.
    package let isLost: Bool

    package init(line: Int, _ plan: PlanView, isLost: Bool) {
        self.line = line
        self.plan = plan
        self.isLost = isLost
    }

    init(_ json: JSONValue) {
        self.init(line: json.number("line"), PlanView(json["plan"] ?? .null), isLost: json["lost"]?.bool == true)
    }

    var json: JSONValue { ["line": .count(line), "plan": plan.json, "lost": .bool(isLost)] }
}
