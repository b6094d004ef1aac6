import CarillonPrimitives
import Codes
import Wire

/// Holds events while their channel is created on demand. Later events for the channel queue behind them, so that
/// states stay in order. Events beyond the capacity are refused.
struct NewChannels {
    /// The most events that may wait, over all channels, since each takes some kilobytes. A timeline entry counts as
    /// one.
    static let eventsMax = 4_000
    /// The most waiting events of one producer, so that one producer cannot keep the others from creating channels.
    static let userEventsMax = eventsMax / 4
    /// How long events wait for APNs to create their channel before they are refused.
    static let timeoutMilliseconds: Int64 = 10_000

    struct Waiting {
        let publish: Publish
        let inspection: Inspection
        let call: Call
        let app: UInt16
        /// When the event reached this node.
        let since: BootTime

        fileprivate var weight: Int { 1 + (publish.timeline?.count ?? 0) }
    }

    private struct Channel {
        var events: [Waiting] = []
        let until: BootTime
        /// Its place among the channels by their first event, since a dictionary's order differs between processes.
        let arrival: UInt64
        /// Whether the coordinator has confirmed the channel, which it does once the name's owner knows it.
        var isConfirmed: Bool = false
        /// Why the channel could not be created.
        var refusal: Nack?
    }

    private var channels: [Key: Channel] = [:]
    private var arrivals: UInt64 = 0
    private var count = 0
    private var countsByUser: [[UInt8]: Int] = [:]

    var isEmpty: Bool { channels.isEmpty }

    /// Whether events wait for this channel.
    func contains(_ key: Key) -> Bool { channels[key] != nil }

    /// Whether another event of the producer named `user` may wait.
    func hasRoom(for user: [UInt8]) -> Bool {
        count < Self.eventsMax && countsByUser[user, default: 0] < Self.userEventsMax
    }

    mutating func add(_ event: Waiting, for key: Key, now: BootTime) {
        countsByUser[event.call.user, default: 0] += event.weight
        count += event.weight
        arrivals += 1
        channels[key, default: Channel(until: now + Self.timeoutMilliseconds, arrival: arrivals)].events.append(event)
    }

    /// Handles the response to the request that creates a channel, and stores it if it is a refusal. After a success,
    /// the events still wait until this node knows the channel (`NodeCore.hasChannel`).
    mutating func answered(_ key: Key, _ response: GatewayMessage) {
        // The channel exists with another storage policy, which an event does not choose.
        if case .nack(let nack) = response, nack.known != .badField {
            channels[key]?.refusal = nack
        } else {
            channels[key]?.isConfirmed = true
        }
    }

    /// Removes and returns the events whose wait is over. `refusal` is nil if their channel now exists.
    mutating func takeDone(now: BootTime, _ isMade: (Key) -> Bool) -> [(events: [Waiting], refusal: Nack?)] {
        var done: [(events: [Waiting], refusal: Nack?)] = []
        let over: [Key: Channel] = channels.filter { key, channel in
            channel.isConfirmed && isMade(key) || channel.refusal != nil || channel.until <= now
        }
        for (key, channel) in over.sorted(by: { $0.value.arrival < $1.value.arrival }) {
            let isThere = channel.isConfirmed && isMade(key)
            channels[key] = nil
            for event in channel.events {
                count -= event.weight
                let left = (countsByUser[event.call.user] ?? 0) - event.weight
                countsByUser[event.call.user] = left > 0 ? left : nil
            }
            let late = Nack(
                .channelFailed, sequence: nil, detail: "APNs has not created the channel yet",
                retryMilliseconds: Self.retryMilliseconds)
            done.append((channel.events, isThere ? nil : channel.refusal ?? late))
        }
        return done
    }

    /// The refusal of an event whose channel its gateway still knew, but its owner no longer did. A retry creates it.
    static func deletedMeanwhile(sequence: Int64?) -> Nack {
        Nack(
            .channelFailed, sequence: sequence, detail: "the channel has just been deleted; a retry creates it again",
            retryMilliseconds: retryMilliseconds)
    }

    private static let retryMilliseconds: Int64 = 1_000
}
