/// A scheduled start, a scheduled update or a timeline entry, and what became of it. Times are the world's.
final class Future {
    /// A request that replaces or cancels it.
    struct Replacement {
        let sentAt: Int64
        var acknowledgedAt: Int64?
    }

    /// Its state and its alert have this number.
    let number: Int
    let activity: Int
    /// The ID by which the cluster names it.
    let id: String
    /// The number of the event that carried it.
    let carrier: Int
    /// A start's users; empty for other futures.
    let users: [String]
    let sentAt: Int64
    var dueAt: Int64
    /// The new time of a move that has no response yet.
    var movingTo: Int64?
    var wasChanged: Bool = false
    var isAcknowledged: Bool = false
    var replacement: Replacement?
    /// Whether a plain update may have taken its place, or the backup was too old to have it.
    var isExcused: Bool = false
    var isReportedLost: Bool = false
    /// Whether the backup lacks the request that replaced or moved it, so that only a named revival may send it.
    var awaitsRevival: Bool = false
    /// Whether it was sent while `awaitsRevival`, and the import has not named it since.
    var isRevivedUnnamed: Bool = false
    var hasFired: Bool = false
    /// The tokens on which it has alerted.
    var alerted: Set<String> = []

    init(_ number: Int, of activity: Int, id: String, carrier: Int, users: [String] = [], sentAt: Int64, dueAt: Int64) {
        self.number = number
        self.activity = activity
        self.id = id
        self.carrier = carrier
        self.users = users
        self.sentAt = sentAt
        self.dueAt = dueAt
    }

    var isStart: Bool { !users.isEmpty }
    var name: String { "\(id) of \(StoryActivity.name(activity)), due at \(dueAt)," }
}
