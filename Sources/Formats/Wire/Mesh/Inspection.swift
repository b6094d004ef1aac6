public import LiveActivity

/// What the linter has found in a payload on the node that received it. It travels beside the `Publish`, so that the
/// owner need not parse the payload again. The producer protocol has no encoding for it, so a producer cannot supply
/// one.
public struct Inspection: Hashable, Sendable {
    /// `aps.event` of the payload.
    public var event: EventKind
    /// The positions of the timestamp and the alert in the payload.
    public var layout: PayloadLayout
    /// `aps.attributes-type`, for a start.
    public var attributesType: [UInt8]
    /// For a start: the payload asks for `input-push-channel`.
    public var followsChannel: Bool
    /// For a start: the translations, which have been removed from the payload.
    package var alerts: [LocalizedStart.Alert] = []

    /// Makes the result of an inspection.
    public init(event: EventKind, layout: PayloadLayout, attributesType: [UInt8] = [], followsChannel: Bool = false) {
        self.event = event
        self.layout = layout
        self.attributesType = attributesType
        self.followsChannel = followsChannel
    }
}
