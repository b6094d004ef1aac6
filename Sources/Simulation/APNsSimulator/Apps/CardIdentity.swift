internal import CarillonSimulatedAPNs
internal import Codes
internal import LiveActivity

/// Which activity a card shows, as the kit reads it from the attributes (Docs/Renewal.md).
struct CardIdentity: Equatable {
    let activity: String
    /// Nil if the app started the card without naming one.
    let instance: Int64?
    /// 0 if the app started the card.
    let generation: Int64
    let isOnChannel: Bool
    /// When the start was sent, in milliseconds since 1970. Only a first start on a channel says so.
    private(set) var sentAt: Int64?

    /// The server keeps no record of a card that the app itself subscribed to a channel.
    var isKnownToServer: Bool { !isOnChannel || generation > 0 }
}

extension CardIdentity {
    /// Reads the `carillon` attribute, or the suffix that `card_attribute` adds to a string.
    init?(_ attributes: CardAttributes?) {
        let all: JSONValue = ControlReport.state(attributes?.json ?? [])
        if let card = all["carillon"], let name = card["activity"]?.string {
            self.init(
                activity: name, instance: card["instance"]?.integer, generation: card["generation"]?.integer ?? 0,
                isOnChannel: card["channel"]?.bool ?? false, sentAt: card["sent_at_ms"]?.integer)
            return
        }
        let texts: [String] = (all.object ?? []).compactMap(\.value.string)
        guard let first = texts.compactMap({ CardIdentity(suffixOf: $0) }).first else { return nil }
        self = first
    }

    /// The form is `#carillon=INSTANCE:GENERATION:token:NAME`, or `channel` for `token`. The time may precede it.
    private init?(suffixOf text: String) {
        let parts: [Substring] = text.split { $0 == "#" || $0 == "&" }
        let suffix: Substring = parts.last ?? ""
        let fields: [Substring] = suffix.split(maxSplits: 4, omittingEmptySubsequences: false) { "=:".contains($0) }
        guard fields.count == 5, fields[0] == "carillon", let generation = Int64(fields[2]) else { return nil }
        guard let name = PercentCoding.decode(Array(fields[4].utf8)) else { return nil }
        activity = String(decoding: name, as: UTF8.self)
        instance = Int64(fields[1])
        self.generation = generation
        isOnChannel = fields[3] == "channel"
        let time: [Substring] = parts.dropLast().last?.split(separator: "=") ?? []
        sentAt = time.count == 2 && time[0] == "carillon_sent_at_ms" ? Int64(time[1]) : nil
    }
}
