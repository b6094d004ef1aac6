import Foundation

extension String {
    /// The card named at the end of a string attribute, as the server writes it with `card_attribute`.
    ///
    /// Use it to implement `CarillonAttributes` for a type whose stored properties you cannot change. The form is
    /// `#carillon=INSTANCE:GENERATION:token:NAME`, or `channel` for `token`, and the field `carillon_sent_at_ms` may
    /// precede it. Setting it keeps the text before those.
    public var carillonCard: CarillonCard? {
        get { cardSuffix?.card }
        set {
            if let start = cardSuffix?.start { unicodeScalars.removeSubrange(start...) }
            guard let card = newValue else { return }
            let fields: [String] = [
                card.instance.map { String($0) } ?? "", String(card.generation), card.channel ? "channel" : "token",
                card.activity.pathSegment,
            ]
            let time: String = card.sentAtMilliseconds.map { "\(Self.timeField)\($0)&" } ?? ""
            self += (unicodeScalars.contains("#") ? "&" : "#") + time + "carillon=" + fields.joined(separator: ":")
        }
    }

    private static let timeField: String = "carillon_sent_at_ms="

    private var cardSuffix: (start: Index, card: CarillonCard)? {
        guard let start = unicodeScalars.lastIndex(where: { $0 == "#" || $0 == "&" }) else { return nil }
        let fields: [String] = unicodeScalars[start...].dropFirst()
            .split(maxSplits: 4, omittingEmptySubsequences: false) { $0 == "=" || $0 == ":" }.map { String($0) }
        guard fields.count == 5, fields[0] == "carillon", fields[1].isEmpty || UInt32(fields[1]) != nil,
            let generation = UInt16(fields[2]), ["token", "channel"].contains(fields[3]),
            let name = fields[4].removingPercentEncoding, !name.isEmpty
        else { return nil }
        var card = CarillonCard(
            activity: name, instance: Int(fields[1]), generation: Int(generation), channel: fields[3] == "channel")
        guard let before = unicodeScalars[..<start].lastIndex(where: { $0 == "#" || $0 == "&" }),
            case let field = String(unicodeScalars[before..<start].dropFirst()), field.hasPrefix(Self.timeField),
            let time = Int64(field.dropFirst(Self.timeField.count))
        else { return (start, card) }
        card.sentAtMilliseconds = time
        return (before, card)
    }
}
