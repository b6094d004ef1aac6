internal import CarillonDelivery
internal import Wire

/// I26 for receipts: an event has at most one final outcome, and it is true.
struct ReceiptChecks: Sendable {
    /// An event whose producer waits for a receipt.
    struct Owed: Sendable {
        var mark: EventMark
        /// When the request that was acknowledged was sent.
        var at: Int64
        /// The node that the producer sent the event to, and the connection it used.
        var entry: Int
        var line: UInt64
        /// The node that acknowledged it, its run, and the epoch of the shard.
        var owner: Int
        var ownerRun: Int
        var epoch: UInt64
        /// Whether the receipt has to cross the network. An event that took a detour has, even if its entry owns it.
        var isForwarded: Bool
    }

    /// One run of a node during one epoch of a shard.
    struct Owner: Equatable, Sendable {
        var node: Int
        var run: Int
        var epoch: UInt64
    }

    /// Where and when a producer has heard that an event has moved.
    struct Move: Sendable {
        var entry: Int
        var line: UInt64
        var at: Int64
        /// Whether `status` has given a final outcome since.
        var isSettled = false
    }

    private struct Request: Hashable, Sendable {
        var node: Int
        var run: Int
        var id: FlightID
    }

    /// The reasons for a failure that do not come from APNs: there was nobody to send the event to.
    private static let ownReasons: Set = ["followers-left", "no-follower", "no-start-token", "refused", "limited"]

    private var owners: [EventMark: Owner] = [:]
    /// The events that a node has read. Some partitions can have one long before it is acknowledged.
    private var published: Set<EventMark> = []
    private var forwarded: Set<EventMark> = []
    private var outcomes: [EventMark: Outcome] = [:]
    /// Events that their first owner has let go of unsettled, so that a later one gives their outcome.
    var moved: [EventMark: Move] = [:]
    /// Events whose activity may have had a partition change its owner since they were read.
    private var outlivedParts: Set<EventMark> = []
    /// What APNs has accepted.
    private var taken: Set<EventMark> = []
    /// What APNs has accepted as a push of any owner, since the event was last accepted as new.
    private var pushed: Set<EventMark> = []
    /// Starts that APNs has accepted for a late device. That changes their status, without a second receipt.
    private var startedLate: Set<EventMark> = []
    /// The first owners' requests of `pushed` whose responses are on their way.
    private var responding: [Request: EventMark] = [:]
    /// The part of `pushed` whose answers have reached that owner.
    private var confirmed: Set<EventMark> = []
    /// What any node has written to APNs, or offered to a late follower, whose answer no receipt waits for.
    private var sent: Set<EventMark> = []
    /// The reasons with which APNs has refused events, by producer. A dead token fails the events that wait for it too.
    private var refusals: [Int: Set<String>] = [:]
    private(set) var owed: [Owed] = []
    /// Events that no node has answered yet, and how many of them went over each connection.
    private var asked: Set<Int64> = []
    private var unanswered: [UInt64: Int] = [:]

    /// A node reads an event.
    mutating func asked(_ sequence: Int64, of mark: EventMark?, over line: UInt64) {
        if let mark, Self.areWanted(mark) { published.insert(mark) }
        asked.insert(sequence)
        unanswered[line, default: 0] += 1
    }

    /// Records an answer. Returns how many events of the connection were unanswered just before it.
    mutating func answered(_ sequence: Int64, over line: UInt64) -> Int {
        let before = unanswered[line] ?? 0
        if asked.remove(sequence) != nil { unanswered[line] = before - 1 }
        return before
    }

    /// Producers ask for receipts for eight events of nine, and for `status` where none comes.
    static func areWanted(_ mark: EventMark) -> Bool { mark.number % 9 != 1 }

    /// APNs has answered 200 to a request.
    mutating func accepted(_ mark: EventMark, _ push: PushUnderWay? = nil) {
        taken.insert(mark)
        guard let push else { return }
        pushed.insert(mark)
        if push.destination.kind == .startToken, !push.item.offer.counts { startedLate.insert(mark) }
        guard push.item.offer.counts, let owner = owners[mark], owner.node == push.node, owner.run == push.run else {
            return
        }
        responding[Request(node: push.node, run: push.run, id: push.id)] = mark
    }

    /// A node has read the answer to a request that it still waited for.
    mutating func read(_ id: FlightID, node: Int, run: Int) {
        if let mark = responding.removeValue(forKey: Request(node: node, run: run, id: id)) { confirmed.insert(mark) }
    }

    mutating func written(_ mark: EventMark) {
        if Self.areWanted(mark) { sent.insert(mark) }
    }

    mutating func refused(_ mark: EventMark, _ reason: String) { refusals[mark.producer, default: []].insert(reason) }

    /// Who has acknowledged an event that asks for receipts.
    func owner(of mark: EventMark) -> Owner? { owners[mark] }

    /// A core acknowledges an event that it has just accepted.
    mutating func acknowledged(_ mark: EventMark, by node: Int, run: Int, epoch: UInt64, isForwarded: Bool) {
        guard Self.areWanted(mark) else { return }
        owners[mark] = Owner(node: node, run: run, epoch: epoch)
        if isForwarded { forwarded.insert(mark) }
    }

    /// A shard has a new owner in a world that splits audiences. That owner may say `unknown` for its partitions.
    mutating func partsMoved() { outlivedParts.formUnion(published.filter { outcomes[$0] == nil }) }

    /// A retry was accepted as a new event because its name had been forgotten. Its outcome says nothing about what
    /// became of the first attempt.
    mutating func beginAgain(_ mark: EventMark) {
        outcomes[mark] = nil
        pushed.remove(mark)
        confirmed.remove(mark)
    }

    /// The acknowledgment has arrived at its producer.
    mutating func noteReceived(_ mark: EventMark, entry: Int, line: UInt64, at time: Int64) {
        guard let owner = owners[mark] else { return }
        owed.append(
            Owed(
                mark: mark, at: time, entry: entry, line: line, owner: owner.node, ownerRun: owner.run,
                epoch: owner.epoch, isForwarded: entry != owner.node || forwarded.contains(mark)))
    }

    func isTold(_ mark: EventMark) -> Bool { outcomes[mark] != nil }

    /// Checks that APNs has not taken an event after a receipt said that it was never sent.
    func contradiction(of mark: EventMark) -> Checks.Problem? {
        guard let told = outcomes[mark], told == .superseded || told == .expired, pushed.contains(mark) else {
            return nil
        }
        return (.responsesAreTrue, "\(mark) was said to be \(told.rawValue), and APNs has taken it since")
    }

    /// Checks a receipt as it reaches its producer. `newest` is the producer's latest event. `isForgotten` says that
    /// the event's name was forgotten, so that its owner could not wait to hear whether the lanes have sent it.
    mutating func told(
        _ mark: EventMark, _ report: EventReport, newest: EventMark, mayHaveExpired: Bool = false,
        isForgotten: Bool = false
    ) -> Checks.Problem? {
        guard Self.areWanted(mark) else { return (.responsesAreTrue, "nobody wanted a receipt of \(mark)") }
        guard report.outcome.isFinal else { return nil }
        // A retry that was under way when its name was forgotten is a new event, with an outcome of its own.
        if let before = outcomes.updateValue(report.outcome, forKey: mark), !isForgotten {
            return (
                .responsesAreTrue,
                "\(mark) has two final outcomes: \(before.rawValue) and \(report.outcome.rawValue)"
            )
        }
        if isForgotten, report.outcome == .unknown { return nil }
        let isWitness = moved[mark] == nil
        guard !isTrue(report, of: mark, newest: newest, mayHaveExpired: mayHaveExpired, isWitness: isWitness) else {
            return nil
        }
        return (.responsesAreTrue, "\(mark) is said to be \(report.outcome.rawValue) \(report.reason), and it is not")
    }

    /// Checks a final outcome that `status` gives. `isWitness` says that it comes from the owner that acknowledged the
    /// event, which must stand by its receipt.
    func checked(
        up mark: EventMark, _ report: EventReport, newest: EventMark, mayHaveExpired: Bool, isWitness: Bool
    ) -> Checks.Problem? {
        let said = "the status of \(mark) is \(report.outcome.rawValue) \(report.reason)"
        // An event that failed because APNs did not know its channel is sent again when there is one.
        let isRepaired = report.key.kind == .channel && outcomes[mark] == .failed && report.outcome == .apnsAccepted
        let isCorrected = startedLate.contains(mark) && report.outcome == .apnsAccepted
        if isWitness, !isRepaired, !isCorrected, let told = outcomes[mark] {
            return told == report.outcome ? nil : (.responsesAreTrue, "\(said), and its receipt said \(told.rawValue)")
        }
        let holds = isTrue(report, of: mark, newest: newest, mayHaveExpired: mayHaveExpired, isWitness: isWitness)
        return holds ? nil : (.responsesAreTrue, "\(said), and that is not true")
    }

    /// Only a witness knows what was sent and answered. A later owner may say `unknown`, but nothing false.
    private func isTrue(
        _ report: EventReport, of mark: EventMark, newest: EventMark, mayHaveExpired: Bool, isWitness: Bool
    ) -> Bool {
        let hasRead200 = isWitness && confirmed.contains(mark)
        return switch report.outcome {
        case .apnsAccepted: taken.contains(mark)
        case .superseded: newest > mark && !pushed.contains(mark)
        case .expired: mayHaveExpired && !pushed.contains(mark)
        case .failed: !hasRead200 && Self.ownReasons.union(refusals[mark.producer] ?? []).contains(report.reason)
        case .unknown: !isWitness || sent.contains(mark) || outlivedParts.contains(mark)
        case .accepted, .deferred: true
        }
    }
}
