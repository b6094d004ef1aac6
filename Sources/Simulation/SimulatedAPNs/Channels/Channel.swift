internal import LiveActivity

/// A broadcast channel at APNs.
struct Channel: Sendable {
    let bundleID: String
    let policy: StoragePolicy
    /// Activities that follow it.
    var followers: [Int] = []
    /// Schemas that its followers decode by, without repetition.
    var schemas: [Int] = []
    /// The most recent message kept for offline devices, and until when.
    var stored: Message?
    var storedUntilMilliseconds: Int64 = 0
    /// Newest accepted message, whatever became of it.
    var newest: Message?
    var newestTimestampSeconds: Int64?
    var accepted = 0
    var hasEnded = false
    var bucket = Bucket()
    /// Message withheld by sabotage.
    var held: Message?

    init(bundleID: String, policy: StoragePolicy) {
        self.bundleID = bundleID
        self.policy = policy
    }
}
