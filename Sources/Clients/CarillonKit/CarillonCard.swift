/// Says which Carillon activity a Live Activity shows. The server or the kit puts it into the attributes.
public struct CarillonCard: Codable, Hashable, Sendable {
    /// The name of the activity or channel.
    public let activity: String
    /// The instance; nil if the app started the card without naming one.
    public let instance: Int?
    /// 0 if the app started the card, 1 for the first push-to-start, and one more for each renewal or restart.
    public let generation: Int
    /// Whether the card gets its updates from a channel, and so has no update token.
    public let channel: Bool
    /// When the server sent the start. Only a start of generation 1 has it, and comparisons ignore it.
    var sentAtMilliseconds: Int64?

    private enum CodingKeys: String, CodingKey {
        case activity, instance, generation, channel
        case sentAtMilliseconds = "sent_at_ms"
    }

    /// Makes a label for previews and tests. `start` labels the cards that it starts.
    public init(activity: String, instance: Int? = nil, generation: Int = 0, channel: Bool = false) {
        self.activity = activity
        self.instance = instance
        self.generation = generation
        self.channel = channel
    }

    /// Whether both labels name the same card.
    public static func == (one: CarillonCard, other: CarillonCard) -> Bool {
        (one.activity, one.instance, one.generation, one.channel)
            == (other.activity, other.instance, other.generation, other.channel)
    }

    /// Hashes the fields that `==` compares.
    public func hash(into hasher: inout Hasher) {
        hasher.combine(activity)
        hasher.combine(instance)
        hasher.combine(generation)
        hasher.combine(channel)
    }

    /// The server keeps no record of a card that the app itself subscribed to a channel.
    var isKnownToServer: Bool { !channel || generation > 0 }
}
