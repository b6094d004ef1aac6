public import LiveActivity

/// A publish with the results of inspecting its payload on the node that received it. It is forwarded in this form so
/// that the owner need not parse it again.
public struct InspectedPublish: Hashable, Sendable {
    /// The producer's message.
    public var publish: Publish
    /// `aps.event` of the payload.
    public var event: EventKind
    /// The positions of the stamp and the alert in the payload.
    public var layout: PayloadLayout
    /// `aps.attributes-type`, for a start.
    public var attributesType: [UInt8]
    /// For a start: the payload asks for `input-push-channel`.
    public var followsChannel: Bool

    /// Puts a publish and what was found together.
    public init(
        publish: Publish, event: EventKind, layout: PayloadLayout, attributesType: [UInt8] = [],
        followsChannel: Bool = false
    ) {
        self.publish = publish
        self.event = event
        self.layout = layout
        self.attributesType = attributesType
        self.followsChannel = followsChannel
    }
}
