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

    /// Makes a label for previews and tests. `start` labels the cards that it starts.
    public init(activity: String, instance: Int? = nil, generation: Int = 0, channel: Bool = false) {
        (self.activity, self.instance, self.generation, self.channel) = (activity, instance, generation, channel)
    }

    /// The server keeps no record of a card that the app itself subscribed to a channel.
    var isKnownToServer: Bool { !channel || generation > 0 }
}
