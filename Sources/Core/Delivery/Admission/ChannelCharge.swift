/// How a release counts against the budget of the key's channel.
public enum ChannelCharge: UInt8, Hashable, Sendable {
    case broadcast
    /// The broadcast of a plain update. It waits until the channel's budget allows three broadcasts, so that an alert
    /// can follow it at once.
    case routineBroadcast
    /// The release goes only to push tokens, so the channel's budget is not charged.
    case free

    /// How many broadcasts the channel's budget must allow before the release.
    var threshold: Int {
        switch self {
        case .broadcast: 1
        case .routineBroadcast: 3
        case .free: 0
        }
    }
}
