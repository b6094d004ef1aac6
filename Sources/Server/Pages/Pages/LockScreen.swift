internal import CarillonAPI
internal import LiveActivity

/// Renders a payload as a plain Lock Screen card that lists the fields of `content-state`.
struct LockScreen {
    /// The maximum number of fields on a card.
    private static let membersMax = 12
    /// The offset between Unix time and Swift's encoding of a `Date`, which is seconds since 2001.
    private static let secondsFrom1970To2001: Double = 978_307_200
    /// Where no schema gives a field's type, a number is shown as a date if that date is within 60 days of now.
    private static let nearSeconds: Double = 60 * 86_400

    private struct Member: Equatable {
        let name: String
        let text: String
        /// In milliseconds since 1970, if the field is a date.
        var date: Int64?

        var value: HTML { date.map(Format.date) ?? "\(text)" }
        var isLong: Bool { date != nil || text.count > 12 }
    }

    private let members: [Member]
    private let alert: String
    private let event: String

    /// Extracts the content state and alert of `payload`. `declared` lists the fields of the app's `ContentState` type,
    /// if that is known; only those are shown, because the app sees no others.
    init(_ payload: JSONValue, declared: [KeyPageReport.StateField]? = nil, now: Int64) {
        let aps = payload["aps"]
        let state: JSONValue? = aps?["content-state"]
        let present = Double(now / 1_000) - Self.secondsFrom1970To2001
        let near: ClosedRange<Double> = (present - Self.nearSeconds)...(present + Self.nearSeconds)
        let typed: [Member]? = declared?.flatMap { member -> [Member] in
            let dates: ClosedRange<Double>? = member.isDate ? -Self.secondsFrom1970To2001...1e11 : nil
            let value: JSONValue? = state?[member.name]
            return Self.flat(value, member.name, dates: value?.object == nil ? dates : near)
        }
        members = (typed ?? Self.flat(state, "", dates: near)).filter { !$0.text.isEmpty }
        event = aps?["event"]?.string ?? ""
        alert = Self.text(ofAlert: aps?["alert"])
    }

    static func text(ofAlert alert: JSONValue?) -> String {
        let parts: [JSONValue?] = [alert?["title"], alert?["title-loc-key"], alert?["body"], alert]
        return parts.compactMap { $0?.string ?? $0?["loc-key"]?.string }.filter { !$0.isEmpty }.joined(separator: ": ")
    }

    /// Flattens nested objects, prefixing each field's name with its parent's. Numbers within `dates` are dates.
    private static func flat(_ value: JSONValue?, _ name: String, dates: ClosedRange<Double>?) -> [Member] {
        if let seconds = value?.double, dates?.contains(seconds) == true {
            return [Member(name: name, text: "\(seconds)", date: Int64((seconds + secondsFrom1970To2001) * 1_000))]
        }
        let text: String
        switch value {
        case .object(let members):
            return members.flatMap { flat($0.value, name.isEmpty ? $0.name : "\(name) \($0.name)", dates: dates) }
        case .array(let elements): text = Format.count(Int64(elements.count), "element")
        case .string(let string): text = string
        case .integer(let number): text = "\(number)"
        case .decimal(let number): text = "\(number)"
        case .bool(let truth): text = truth ? "yes" : "no"
        case .null, nil: return []
        }
        return [Member(name: name, text: text)]
    }

    /// Renders the card under a title and a note. Values that differ from those in `other` are highlighted.
    func card(_ title: String, _ note: HTML, changedFrom other: LockScreen? = nil) -> HTML {
        Self.metric(title, note, "<div class=\"card\">\(inside(changedFrom: other))</div>")
    }

    /// The content and the alert as running text. Values that differ from `other` are emphasized.
    func summary(changedFrom other: LockScreen?) -> HTML {
        let changed = members.filter { other?.members.contains($0) == false }
        let fields = (changed + members.filter { !changed.contains($0) }).map { field -> HTML in
            let value: HTML = changed.contains(field) ? "<strong>\(field.value)</strong>" : "\(field.value)"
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

    /// Renders the fields of the content state as a list. Values that differ from those in `other` are highlighted.
    func fields(changedFrom other: LockScreen? = nil) -> HTML {
        let rows = members.prefix(Self.membersMax).map { member -> HTML in
            let text: HTML = other?.members.contains(member) == false ? "<mark>\(member.value)</mark>" : member.value
            return """
                <div class="\(member.isLong ? "long" : "short")"><dt>\(Self.words(member.name))</dt>
                <dd><bdi>\(text)</bdi></dd></div>
                """
        }
        let rest = Int64(members.count - rows.count)
        let more: HTML = rest > 0 ? "<p class=\"rest\">and \(Format.count(rest, "more field"))</p>" : ""
        return rows.isEmpty ? "<p>No content state.</p>" : "<dl>\(rows)</dl>\(more)"
    }

    private func inside(changedFrom other: LockScreen?) -> HTML {
        let alert: HTML =
            alert.isEmpty ? "" : "<p class=\"alert\"><span class=\"hidden\">Alert: </span><bdi>\(alert)</bdi></p>"
        let end: HTML = event == "end" ? "<p class=\"ended\">This event ends the activity.</p>" : ""
        return "\(fields(changedFrom: other))\(alert)\(end)"
    }

    /// Turns a field name into a lower-case label: `homeScore` and `home_score` become `home score`.
    private static func words(_ name: String) -> String {
        var text = ""
        for character in name {
            if character.isUppercase, let last = text.last, last.isLowercase { text += " " }
            text += character == "_" || character == "-" ? " " : character.lowercased()
        }
        return text
    }
}
