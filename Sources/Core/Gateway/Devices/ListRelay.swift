import Wire

/// Collects phones' routine lists of cards, so that the other nodes get many in one message.
struct ListRelay {
    struct Batch {
        let user: [UInt8]
        let app: String
        var lines: JSONLines = JSONLines()
    }

    /// The request number of a relayed batch. The gateway never assigns it, and such a batch gets no response.
    static let request: UInt64 = .max - 1
    /// A list is dated this far back, so that it never counts as newer than it is.
    static let transitMilliseconds: Int64 = 1_000
    private static let gatherMilliseconds: Int64 = 200

    private var batches: [Batch] = []
    /// In milliseconds since boot.
    private(set) var deadline: Int64?

    mutating func add(_ line: [UInt8], of user: [UInt8], app: String, now: Int64) {
        let open: Int? = batches.lastIndex { $0.user == user && $0.app == app && !$0.lines.isFull }
        if open == nil { batches.append(Batch(user: user, app: app)) }
        let index: Int = open ?? batches.count - 1
        batches[index].lines.append(line)
        deadline = min(deadline ?? .max, batches[index].lines.isFull ? now : now + Self.gatherMilliseconds)
    }

    /// Removes and returns the batches once they are due. After a stall they are dropped instead, because newer lists
    /// may have been stored since.
    mutating func takeDue(now: Int64) -> [Batch] {
        guard let deadline, deadline <= now else { return [] }
        defer { (batches, self.deadline) = ([], nil) }
        return now - deadline < Self.transitMilliseconds - Self.gatherMilliseconds ? batches : []
    }
}
