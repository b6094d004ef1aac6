/// How a release counts against the budget of the key's channel.
public enum ChannelCharge: UInt8, Hashable, Sendable {
    case broadcast
    /// A broadcast that waits until the channel's budget holds three, so that an alert can follow it at once.
    case routineBroadcast
    /// The release goes only to tokens, so the channel's budget is not charged.
    case free

    /// How many tokens the channel's bucket must hold before the release.
    var threshold: Int {
        switch self {
        case .broadcast: 1
        case .routineBroadcast: 3
        case .free: 0
        }
    }
}
