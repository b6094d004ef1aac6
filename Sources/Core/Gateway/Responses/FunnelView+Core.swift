package import CarillonActivityTypes
package import Wire

extension FunnelView {
    /// Converts the owner's counts of how far a start's devices have got into their form in the producer protocol.
    package init(_ funnel: StartFunnel) {
        self.init()
        targeted = funnel.targeted
        sent = funnel.sent
        accepted = funnel.accepted
        onChannel = funnel.onChannel
        tokenReported = funnel.tokenReported
        dismissed = funnel.dismissed
        unknown = funnel.unknown
        failed = funnel.failed
        isInProgress = funnel.isInProgress
        onAndroid = funnel.onAndroid
        noChannel = funnel.noChannel?.rawValue ?? ""
        topics = funnel.topics.prefix(Audience.topicsMax).map { String(decoding: $0, as: UTF8.self) }
        channelID = String(decoding: funnel.channelID ?? [], as: UTF8.self)
    }
}
