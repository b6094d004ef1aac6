package import CarillonActivityTypes
package import Wire

extension FunnelView {
    /// Converts the owner's counts of how far a start's devices have got into their form in the producer protocol.
    package init(_ funnel: StartFunnel) {
        self.init()
        (targeted, sent, accepted) = (funnel.targeted, funnel.sent, funnel.accepted)
        (onChannel, tokenReported, dismissed) = (funnel.onChannel, funnel.tokenReported, funnel.dismissed)
        (unknown, failed, isInProgress) = (funnel.unknown, funnel.failed, funnel.isInProgress)
        (onAndroid, noChannel) = (funnel.onAndroid, funnel.noChannel?.rawValue ?? "")
        topics = funnel.topics.prefix(Audience.topicsMax).map { String(decoding: $0, as: UTF8.self) }
        channelID = String(decoding: funnel.channelID ?? [], as: UTF8.self)
    }
}
