import CarillonPrimitives
import Wire

/// Batches the lists of cards that phones report, so that the other nodes get many of them in one message.
struct ListRelay {
    struct Batch {
        let user: [UInt8]
        let app: String
        var lines = JSONLines()
    }

    /// The `Forward.request` that marks a batch of card lists. No other request has this number, and it gets no
    /// response.
    static let request: UInt64 = .max - 1
    /// The longest that a card list is assumed to take to reach a node. Its time is set back by this much, so that it
    /// never counts as newer than it is.
    static let transitMilliseconds: Int64 = 1_000
    private static let gatherMilliseconds: Int64 = 200

    private var batches: [Batch] = []
    /// When the batches are to be sent; nil if there are none.
    private(set) var deadline: BootTime?

    mutating func add(_ line: [UInt8], of user: [UInt8], app: String, now: BootTime) {
        let open: Int? = batches.lastIndex { $0.user == user && $0.app == app && !$0.lines.isFull }
        if open == nil { batches.append(Batch(user: user, app: app)) }
        let index: Int = open ?? batches.count - 1
        batches[index].lines.append(line)
        deadline = min(deadline ?? .distantFuture, batches[index].lines.isFull ? now : now + Self.gatherMilliseconds)
    }

    /// Removes and returns the batches once they are due. After a stall they are dropped instead, because newer lists
    /// may have been stored since.
    mutating func takeDue(now: BootTime) -> [Batch] {
        guard let deadline, deadline <= now else { return [] }
        defer {
            batches = []
            self.deadline = nil
        }
        return now - deadline < Self.transitMilliseconds - Self.gatherMilliseconds ? batches : []
    }
}
