internal import CarillonActivityTypes
internal import CarillonDelivery
package import CarillonPrimitives
package import Wire

/// The backend's own channels that the key's runs have named.
extension KeyState {
    /// As they are stored, oldest first.
    package var runChannels: [RunRecord.Channel] {
        guard let runs, RunRecord.mayHaveChannels(stored: runs.row.dropFirst(stem.bytes.count)) else { return [] }
        return runRecord?.channels ?? []
    }

    /// The name of the newest instance's channel; nil if it has none, or that has had its end.
    package var namedChannel: [UInt8]? { runChannels.last { $0.instance == instance }?.name }

    package var namedSubscribers: [ChannelSubscriber] {
        subscribers.channels.compactMap { $0 as? ChannelSubscriber }.filter(\.isNamed)
    }

    /// Makes these the key's named channels. One that it has already keeps its progress.
    package func setNamedSubscribers(_ wanted: [ChannelSubscriber], now: Moment) {
        func isSame(_ one: Subscriber, _ other: Subscriber) -> Bool {
            one.destination == other.destination && one.instance == other.instance
        }
        let former: [ChannelSubscriber] = namedSubscribers
        for channel in former where !wanted.contains(where: { isSame($0, channel) }) {
            dismiss(channel, now: now)
            subscribers.channels.removeAll { $0 === channel }
        }
        for channel in wanted where !former.contains(where: { isSame($0, channel) }) {
            catchUp(channel, hasSettled: false)
            markPending(channel, now: now)
            subscribers.channels.append(channel)
            guard channel.instance == instance, let newest else { continue }
            // The channel's former sender, or the end of its last run, may have used a later timestamp.
            let timestamp: Int64 = newest.record.timestampSeconds
            if newest.isReleased || timestamp < timestamps.last || timestamp <= now.wallSeconds {
                newest.requireFreshTimestamp()
            }
            liftPace()
        }
    }

    /// Keeps the next timestamp above those of a channel's own events, which may have left in this second.
    package func skipTimestamp(ofSecond now: Moment) { timestamps.resume(after: now.wallSeconds) }
}
