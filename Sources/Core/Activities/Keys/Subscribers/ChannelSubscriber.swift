package import CarillonDelivery
package import Wire

/// A channel that subscribes to one instance of an activity (`ActivityChannels`, `NamedChannels`).
package final class ChannelSubscriber: Subscriber {
    /// The channel's name in the catalog.
    package let key: Key
    package let account: Account
    /// The `originalSequence` of an event that the channel gets at priority 5, as a repeat for late followers.
    package var demotedEvent: UInt64?
    /// Whether it is the backend's own channel, which a `put` has named. No start puts a card on it.
    package let isNamed: Bool
    /// Whether this is the instance's second channel, for muted devices, which gets the events without their alerts.
    package var isMuted: Bool { !isNamed && key.isOfMutedChannel }

    package init(
        _ destination: Destination, key: Key, account: Account, instance: UInt32, since: UInt64, isNamed: Bool = false
    ) {
        self.isNamed = isNamed
        self.key = key
        self.account = account
        super.init(destination, instance: instance, since: since)
    }
}

extension Key {
    /// The suffix of the name of an activity's channel for muted devices. The name of its normal channel ends in a
    /// hexadecimal ID.
    package static let mutedSuffix: String = "/muted"

    package var isOfMutedChannel: Bool { name.hasSuffix(Self.mutedSuffix) }

    /// Whether the name has the form `auto/ACTIVITY/ID`, perhaps with `mutedSuffix`, as the channels do that Carillon
    /// creates for activities. The prefix is not enough, because a producer's own channel may begin with `auto/` too.
    package var isOfAutomaticChannel: Bool {
        let parts: [Substring] = name.split(separator: "/").dropLast(isOfMutedChannel ? 1 : 0)
        return name.hasPrefix("auto/") && parts.last.map { $0.count >= 10 && UInt64($0, radix: 16) != nil } == true
    }
}

extension KeyState {
    /// The instance's automatic channels.
    package func channels(of instance: UInt32) -> [ChannelSubscriber] {
        subscribers.channels.compactMap { $0 as? ChannelSubscriber }.filter { $0.instance == instance && !$0.isNamed }
    }

    package func channel(of instance: UInt32, isMuted: Bool) -> ChannelSubscriber? {
        channels(of: instance).first { $0.isMuted == isMuted }
    }

    /// The budgets that the key's events are charged to. An activity with a channel is paced like that channel.
    package var budgetAccount: Account {
        guard !isChannel, !subscribers.channels.isEmpty else { return account }
        return (subscribers.channels.first { $0.instance == instance } as? ChannelSubscriber)?.account ?? account
    }

    /// The budget that a turn is charged to, for an activity with a channel. Plain updates and tokens that catch up
    /// must not use up the budget that alerts and important events need.
    package func channelCharge(of turn: Turn) -> ChannelCharge {
        guard turn.releases else { return subscribers.channels.contains(where: \.isPending) ? .broadcast : .free }
        return waiting?.needsProtectedSlot == true ? .broadcast : .routineBroadcast
    }
}
