package import Codes
package import Wire

/// Decides whether an activity may begin to send to a backend's own channel. It is pure.
package enum ChannelAccess: Equatable {
    case granted
    /// The coordinator has yet to give it the channel.
    case pending
    case refused(Fault)

    /// How long this node's catalog may lack what the caller knows already: that the channel was created, or that its
    /// sender has ended.
    private static let lagMilliseconds: Int64 = 1_000
    /// It leaves the call time to be committed before its client gives up the attempt.
    private static let waitMilliseconds: Int64 = 2_000

    /// `isCurrent` means that this node is in touch with the coordinator.
    package init(to entry: ChannelEntry?, for activity: ArraySlice<UInt8>, waited: Int64, isCurrent: Bool) {
        let sender: ChannelSender? = entry?.takesEvents == true ? entry?.sender : nil
        let lasting: Fault? =
            sender.map { $0.phase == .open ? $0.fault : nil } ?? Fault(.unknownChannel, at: "channel")
        if let sender, sender.phase == .open, !sender.isOther(than: activity) {
            self = .granted
        } else if let lasting, isCurrent, waited >= Self.lagMilliseconds {
            self = .refused(lasting)
        } else if waited >= Self.waitMilliseconds {
            let late = Fault(.overloaded, "the coordinator has not assigned the channel yet", at: "channel")
            self = .refused(sender.flatMap { $0.phase == .ending ? $0.fault : nil } ?? late)
        } else {
            self = .pending
        }
    }
}

extension ChannelSender {
    /// Why nobody else can send to the channel now; nil if it is free.
    package var fault: Fault? {
        let name = String(decoding: activity, as: UTF8.self)
        return switch phase {
        case .free: nil
        case .open: Fault(.channelInUse, "the activity \(name) sends to the channel", at: "channel")
        case .ending: Fault(.overloaded, "the channel still waits for the end of the activity \(name)", at: "channel")
        }
    }
}
