import Wire

/// A publish on its way through the client.
struct Submission: Sendable {
    /// Whom the result is for.
    enum Ticket: Sendable, Hashable {
        /// The pipelined interface: the caller's tag.
        case tag(UInt64)
        /// The async interface: a number that the shell keeps a continuation under.
        case waiter(UInt64)
    }

    var publish: Publish
    let ticket: Ticket
    /// When the caller must have a result.
    var deadline: Int64
    /// When it was sent last.
    var sentAt: Int64 = 0
    /// Whether it was sent in this session and holds credit: not while it waits to be sent again.
    var isOut = false

    init(publish: Publish, ticket: Ticket, deadline: Int64) {
        self.publish = publish
        self.ticket = ticket
        self.deadline = deadline
    }
}

/// First in, first out, without moving elements at every step.
struct SubmissionQueue {
    private var elements: [Submission?] = []
    private var head = 0

    var count: Int { elements.count - head }
    var isEmpty: Bool { count == 0 }
    var first: Submission? { isEmpty ? nil : elements[head] }

    mutating func append(_ submission: Submission) { elements.append(submission) }

    var all: [Submission] { elements[head...].compactMap { $0 } }

    /// Adds events that have waited elsewhere. The queue stays ordered by deadline, since only its first one expires.
    mutating func merge(_ submissions: [Submission]) {
        guard !submissions.isEmpty else { return }
        elements = (all + submissions).sorted { $0.deadline < $1.deadline }
        head = 0
    }

    /// Moves all earlier deadlines to `deadline`, which keeps their order.
    mutating func postpone(until deadline: Int64) {
        for index in head..<elements.count where elements[index]?.deadline ?? .max < deadline {
            elements[index]?.deadline = deadline
        }
    }

    mutating func popFirst() -> Submission? {
        guard !isEmpty else { return nil }
        let submission = elements[head]
        elements[head] = nil
        head += 1
        if head == elements.count {
            elements.removeAll(keepingCapacity: true)
            head = 0
        } else if head >= 4096, head * 2 > elements.count {
            elements.removeFirst(head)
            head = 0
        }
        return submission
    }
}
