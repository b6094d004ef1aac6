internal import LiveActivity

/// Renders a payload as a plain lock-screen card that lists the members of `content-state`.
struct LockScreen {
    /// The most fields on a card.
    private static let membersMax = 12

    private let members: [(name: String, value: String)]
    private let alert: String
    private let event: String

    /// `declared` holds the members of the app's type, if that is known.
    init(_ payload: JSONValue, declared: [JSONValue]? = nil) {
        let aps = payload["aps"]
        members = Self.decoded(aps?["content-state"], declared)
        event = aps?.text("event") ?? ""
        let words = aps?["alert"]
        let parts: [JSONValue?] = [words?["title"], words?["title-loc-key"], words?["body"], words]
        alert = parts.compactMap { $0?.string ?? $0?["loc-key"]?.string }.joined(separator: ": ")
    }

    /// An app sees only the members that its type declares, and reads dates as seconds since 2001.
    private static func decoded(_ state: JSONValue?, _ declared: [JSONValue]?) -> [(name: String, value: String)] {
        guard let declared else { return flat(state, "") }
        var found: [(name: String, value: String)] = []
        for member in declared {
            let name = member.text("name")
            let value: JSONValue? = state?[name]
            var seconds: Int64? = value?.integer
            if case .decimal(let number)? = value { seconds = Int64(exactly: number.rounded()) }
            if member["is_date"]?.bool == true, let seconds, seconds >= 0 {
                found.append((name: name, value: Format.clock(seconds % 86_400 * 1000) + " UTC"))
            } else {
                found += flat(value, name)
            }
        }
        return found
    }

    /// Flattens nested objects, prefixing each member's name with its parent's.
    private static func flat(_ value: JSONValue?, _ name: String) -> [(name: String, value: String)] {
        switch value {
        case .object(let members):
            members.flatMap { flat($0.value, name.isEmpty ? $0.name : "\(name) \($0.name)") }
        case .array(let elements): [(name, Format.count(Int64(elements.count), "element"))]
        case .string(let text): [(name, text)]
        case .integer(let number): [(name, "\(number)")]
        case .decimal(let number): [(name, "\(number)")]
        case .bool(let truth): [(name, truth ? "yes" : "no")]
        case .null, nil: []
        }
    }

    /// The card; what differs from `other` is marked.
    func card(_ title: String, _ note: HTML, changedFrom other: LockScreen? = nil) -> HTML {
        Self.metric(title, note, "<div class=\"card\">\(inside(changedFrom: other))</div>")
    }

    /// The content and the alert as running text. Values that differ from `other` are emphasized.
    func summary(changedFrom other: LockScreen?) -> HTML {
        let fields = members.filter { !$0.value.isEmpty }.map { field -> HTML in
            let isNew: Bool = other?.members.contains { $0 == field } == false
            let value: HTML = isNew ? "<strong>\(field.value)</strong>" : "\(field.value)"
            return "<span>\(field.name): <bdi>\(value)</bdi></span> "
        }
        let line: HTML = alert.isEmpty ? "" : "<p class=\"alert\">Alert: <bdi>\(alert)</bdi></p>"
        return "<p class=\"content\">\(fields)</p>\(line)"
    }

    /// A placeholder as large as this card, so that the layout does not shift when a state arrives.
    func empty(_ title: String, _ note: HTML, _ words: HTML) -> HTML {
        let ghost: HTML = "<div class=\"ghost\" aria-hidden=\"true\">\(inside(changedFrom: nil))</div>"
        return Self.metric(title, note, "<div class=\"card empty\"><p>\(words)</p>\(ghost)</div>")
    }

    private static func metric(_ title: String, _ note: HTML, _ card: HTML) -> HTML {
        "<figure class=\"phone\"><figcaption><h2>\(title)</h2><p>\(note)</p></figcaption>\(card)</figure>"
    }

    private func inside(changedFrom other: LockScreen?) -> HTML {
        let rows = members.prefix(Self.membersMax).filter { !$0.value.isEmpty }.map { name, value -> HTML in
            let isNew = other.map { other in !other.members.contains { $0.name == name && $0.value == value } } ?? false
            let text: HTML = isNew ? "<mark>\(value)</mark>" : "\(value)"
            return """
                <div class="\(value.count > 12 ? "long" : "short")"><dt>\(Self.words(name))</dt>
                <dd><bdi>\(text)</bdi></dd></div>
                """
        }
        let state: HTML = rows.isEmpty ? "<p>No content state.</p>" : "<dl>\(rows)</dl>"
        let alert: HTML =
            alert.isEmpty ? "" : "<p class=\"alert\"><span class=\"hidden\">Alert: </span><bdi>\(alert)</bdi></p>"
        let end: HTML = event == "end" ? "<p class=\"ended\">This event ends the activity.</p>" : ""
        return "\(state)\(alert)\(end)"
    }

    /// `homeScore` as `home score`.
    private static func words(_ name: String) -> String {
        var text = ""
        for character in name {
            if character.isUppercase, let last = text.last, last.isLowercase { text += " " }
            text += character == "_" || character == "-" ? " " : character.lowercased()
        }
        return text
    }
}
