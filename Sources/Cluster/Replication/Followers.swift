import Delivery

/// Where a name's events go: to its channels, or to the update tokens of an instance.
struct Followers: Sendable {
    /// Most instances of a name whose tokens are kept.
    private static let groupsMax = 8
    /// Limit of `departed`. When it is full, every new token is treated as one that came back.
    private static let departedMax = 256

    /// Where a channel's events go; nil while the channel is not in use.
    var channel: Destination?
    /// Channels that the name had before, and that devices may still follow.
    var formerChannels: [Destination] = []
    /// An activity's update tokens, by instance.
    var groups: [AudienceGroup] = []
    /// Tokens that were removed while events were in flight.
    private var departed: [Destination] = []

    // MARK: Channels

    /// The channels that an event goes to.
    @inline(__always) var channels: [Destination] {
        guard let channel else { return [] }
        return [channel] + formerChannels
    }

    @inline(__always) var channelCount: Int { channel == nil ? 0 : 1 + formerChannels.count }

    func hasChannel(_ destination: Destination) -> Bool {
        channel == destination || formerChannels.contains(destination)
    }

    // MARK: Tokens

    @inline(__always) private func group(of instance: UInt32) -> Int? { groups.firstIndex { $0.instance == instance } }

    @inline(__always) func tokens(of instance: UInt32) -> [Destination] {
        guard let group = group(of: instance) else { return [] }
        return groups[group].destinations
    }

    @inline(__always) func tokenCount(of instance: UInt32) -> Int {
        guard let group = group(of: instance) else { return 0 }
        return groups[group].destinations.count
    }

    /// How many tokens all instances have together.
    var totalTokenCount: Int { groups.reduce(0) { $0 + $1.destinations.count } }

    /// Whether an instance can take another token.
    @inline(__always) func hasRoom(in instance: UInt32, tokensMax: Int) -> Bool {
        guard let group = group(of: instance) else { return groups.count < Self.groupsMax }
        return groups[group].destinations.count < tokensMax
    }

    /// Adds a token, and returns its position among the tokens of its instance.
    mutating func add(_ token: Destination, to instance: UInt32) -> Int {
        let group = group(of: instance) ?? groups.count
        if group == groups.count { groups.append(AudienceGroup(instance: instance)) }
        groups[group].destinations.append(token)
        return groups[group].destinations.count - 1
    }

    /// Removes a token, and returns the token that has moved to its position, if any.
    mutating func remove(_ token: Destination, at position: Int, of instance: UInt32) -> Destination? {
        guard let group = group(of: instance) else { return nil }
        let last = groups[group].destinations.removeLast()
        guard last != token else {
            if groups[group].destinations.isEmpty { groups.remove(at: group) }
            return nil
        }
        groups[group].destinations[position] = last
        return last
    }

    /// If there is no room for the tokens of `instance`, marks the oldest finished instance as leaving and returns it.
    /// The caller removes its tokens. The instance `ending` is spared, because its end is still to be delivered.
    mutating func evictInstance(for instance: UInt32, newest: UInt32, ending: UInt32?) -> UInt32? {
        guard groups.count >= Self.groupsMax, tokenCount(of: instance) == 0, !groups.contains(where: \.isLeaving)
        else { return nil }
        let finished = groups.map(\.instance).filter { $0 < min(newest, instance) && $0 != ending }
        guard let oldest = finished.min(), let group = group(of: oldest) else { return nil }
        groups[group].isLeaving = true
        return oldest
    }

    /// Remembers a removed token for `mayHaveLeft`. Without events in flight, no token needs to be remembered.
    mutating func noteDeparture(of token: Destination, eventsAreInFlight: Bool) {
        if !eventsAreInFlight {
            departed = []
        } else if departed.count < Self.departedMax {
            departed.append(token)
        }
    }

    /// Whether a registering token may have been removed while events were in flight. Such a token needs a new version:
    /// its lane may still hold the current one, and would give only one report for both offers.
    @inline(__always) func mayHaveLeft(_ token: Destination) -> Bool {
        departed.count == Self.departedMax || departed.contains(token)
    }
}

/// The update tokens of one instance.
struct AudienceGroup: Sendable {
    var instance: UInt32
    var destinations: [Destination] = []
    /// Whether its tokens are being forgotten.
    var isLeaving = false
}
