import CarillonActivityTypes

/// The final receipts of events whose shards are relinquished in this turn.
///
/// A node may lose all its keys at once. A receipt for each would make the turn long and flood the callers, so only a
/// limited number is kept.
struct LastReceipts {
    private let room: Int
    private var followed: [Receipt] = []
    private var unfollowed: [Receipt] = []
    private var count = 0

    init(room: Int) { self.room = max(0, room) }

    /// The receipts to send, at most `room`. Those of events with subscribers come first, because the other events may
    /// stay unsettled for long.
    var kept: some Collection<Receipt> { (followed + unfollowed).prefix(room) }
    var lostCount: Int { max(0, count - room) }

    /// Adds a receipt, which is built only if there may be room for it. `isFollowed` says whether its event has
    /// subscribers.
    mutating func add(_ receipt: @autoclosure () -> Receipt, isFollowed: Bool) {
        count += 1
        if isFollowed {
            if followed.count < room { followed.append(receipt()) }
        } else if count <= room {
            unfollowed.append(receipt())
        }
    }
}
