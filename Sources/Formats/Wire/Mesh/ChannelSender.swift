/// Which activity sends to one of a backend's own channels (Docs/Decisions/0030). The coordinator's catalog has it, so
/// every node knows it without asking.
public struct ChannelSender: Hashable, Sendable {
    /// Raw values are stored.
    package enum Phase: UInt8, Sendable {
        /// The channel takes events of its own, and any activity may claim it.
        case free
        case open
        /// The activity's run is over, and the channel is free once it has had the end.
        case ending
    }

    package private(set) var phase: Phase = .free
    /// The activity's name, in the channel's app. Empty while the channel is free.
    package private(set) var activity: [UInt8] = []
    /// Counts the changes, so that a request which was delayed cannot undo a later one.
    package private(set) var change: UInt32 = 0
    /// For a free channel: when its last sender's backend ended the run, in milliseconds since 1970, or else 0.
    package private(set) var endedAt: Int64 = 0

    package init() {}

    package var isFree: Bool { phase == .free }

    package func isOther(than name: ArraySlice<UInt8>) -> Bool { !isFree && activity[...] != name }

    package func next(_ phase: Phase, activity: ArraySlice<UInt8>, endedAt: Int64 = 0) -> ChannelSender {
        var next = ChannelSender()
        next.phase = phase
        next.activity = phase == .free ? [] : Array(activity)
        next.change = change &+ 1
        next.endedAt = phase == .free ? endedAt : 0
        return next
    }

    /// Whether `next` was derived from this state, and takes the channel from nobody.
    package func mayBecome(_ next: ChannelSender) -> Bool {
        guard next.change == change &+ 1 else { return false }
        return next.isFree ? phase == .ending : !isOther(than: next.activity[...])
    }

    package mutating func code(_ coder: inout Coder) {
        coder.choice(&phase)
        coder.bytes(&activity, limit: Key.nameBytesMax)
        coder.field(&change)
        coder.field(&endedAt)
        coder.require(activity.isEmpty == isFree && (0...LineCoder.times.upperBound).contains(endedAt))
    }
}
