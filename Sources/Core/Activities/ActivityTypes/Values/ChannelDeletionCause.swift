/// Why a channel is deleted at APNs. Raw values are the reasons in the event log.
package enum ChannelDeletionCause: String, CaseIterable, Sendable {
    case requested
    case ended = "delete_channels_after_ms"
    /// The activity for which Carillon created the channel no longer needs it.
    case activityOver = "activity-over"
    /// An earlier coordinator began the deletion. Its cause is not stored.
    case resumed
}
