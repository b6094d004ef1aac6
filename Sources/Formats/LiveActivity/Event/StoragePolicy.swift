/// What APNs keeps of a channel for devices that are offline; fixed when the channel is created (Docs/APNs.md 3.3).
///
/// The raw values are Apple's `message-storage-policy`, and are also on disk.
public enum StoragePolicy: UInt8, Hashable, Sendable, CaseIterable {
    /// *No Message Stored*: broadcasts must have expiration 0.
    case none = 0
    /// *Most Recent Message Stored*, for at most 8 hours.
    case mostRecent = 1
}
