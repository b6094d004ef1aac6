internal import Wire

/// Decides what a run still owes the channel that it has named, and what its activity asks of the coordinator. It is
/// pure.
enum NamedChannelRules {
    /// The last event of the run's instance.
    enum LastEvent {
        case state
        case end
        /// An end that is not for the channel, but that the backend's own may follow: an automatic one that no call
        /// has asked for, or one from a backup.
        case withheldEnd
        /// The key no longer has it, or it has expired.
        case gone
    }

    /// How far the channel has come with the run's end.
    enum Delivery {
        case pending
        case done
        /// The channel was deleted, or has another sender.
        case impossible
    }

    enum Stage {
        case open
        case ending
        /// The channel gets nothing and is given up, but the run has it again if it goes on.
        case dormant
        case over

        var phase: ChannelSender.Phase {
            switch self {
            case .open: .open
            case .ending: .ending
            case .dormant, .over: .free
            }
        }
    }

    static func stage(after event: LastEvent, isLatestRun: Bool, delivery: @autoclosure () -> Delivery) -> Stage {
        switch event {
        case .state: isLatestRun ? .open : .over
        case .end: delivery() == .pending ? .ending : .over
        case .withheldEnd: isLatestRun ? .dormant : .over
        case .gone: .over
        }
    }

    /// The phase to ask for on the way to `wanted`; nil if there is nothing to ask now.
    ///
    /// A channel becomes free only from `ending`, and a run opens only from `open`, so a delayed request never frees
    /// the channel of a later run. The next sender's timestamps follow the clock, which must have passed ours.
    static func request(
        toward wanted: ChannelSender.Phase, from sender: ChannelSender, by activity: ArraySlice<UInt8>,
        isClockPastTimestamps: Bool
    ) -> ChannelSender.Phase? {
        guard !sender.isOther(than: activity), sender.phase != wanted else { return nil }
        guard wanted == .free else { return wanted }
        return sender.phase == .open ? .ending : isClockPastTimestamps ? .free : nil
    }
}
