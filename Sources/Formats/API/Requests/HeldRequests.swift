import Codes
package import Wire

/// Holds HTTP requests whose shard is between owners and resubmits them, so that callers need not retry a handoff.
///
/// Changes to one key keep their order. A new request queues behind a held one for the same key, and a held request is
/// refused if a later one for its key may have been applied. Times are in milliseconds since boot.
///
/// The dictionary `applied` has an entry for exactly the `Subject`s of the held requests. `nextDeadline` is nil exactly
/// when nothing is held. A request stops being held only in `release`, which returns it either as due or as refused.
package struct HeldRequests {
    /// How long after its arrival a request may be resubmitted. The gateway refuses changes older than 2.5 s.
    package static let holdMilliseconds: Int64 = 2000
    private static let intervalMilliseconds: Int64 = 100

    /// What a request changes: one activity or channel, or the device registry. Requests with the same subject must
    /// keep their order.
    private enum Subject: Hashable {
        case key(Key)
        case devices
    }

    private struct Entry {
        let subjects: [Subject]
        let refusal: Nack
        let deadline: Int64
    }

    private var entries: [Int64: Entry] = [:]
    /// For each subject of a held request, the highest sequence number of a request that may have changed that subject
    /// since the last `release`, or 0. A held request with a lower number has been overtaken.
    private var applied: [Subject: Int64] = [:]
    /// When `release` is to be called; nil while nothing is held.
    package private(set) var nextDeadline: Int64?

    /// Starts with no requests held.
    package init() {}

    package var isEmpty: Bool { entries.isEmpty }

    /// Whether `hold` has to see this response. It has no use for a success while nothing is held.
    package func isAffected(by response: GatewayMessage) -> Bool {
        if case .nack = response { true } else { !isEmpty }
    }

    /// Holds a new request if an earlier change to its key is held, and returns whether it did.
    package mutating func queue(_ request: ProducerMessage, now: Int64) -> Bool {
        guard !entries.isEmpty, Self.subjects(of: request).contains(where: { applied[$0] != nil }) else { return false }
        let refusal = Nack(.shardMoves, sequence: request.sequence, retryMilliseconds: Self.intervalMilliseconds)
        add(request, refusal, arrivedAt: now, now: now)
        return true
    }

    /// Holds a request for resubmission if `response` shows that its shard is temporarily unavailable, and returns
    /// whether it did. Call this with every response for which `isAffected` holds, so that it notices when a later
    /// request has changed a held request's key. A request whose `arrivedAt` is nil is never held.
    package mutating func hold(
        _ request: ProducerMessage, after response: GatewayMessage, arrivedAt: Int64?, now: Int64
    ) -> Bool {
        guard case .nack(let nack) = response else {
            noteApplied(request)
            return false
        }
        if nack.known == .noAnswer { noteApplied(request) }
        guard let arrivedAt, now < arrivedAt + Self.holdMilliseconds, Self.mayRepeat(request, after: nack) else {
            return false
        }
        add(request, nack, arrivedAt: arrivedAt, now: now)
        return true
    }

    /// Returns the sequence numbers of the requests to resubmit, in order, and the refusals of those that have timed
    /// out or been overtaken. `unanswered` has all requests without a response, held or not.
    package mutating func release(unanswered: [ProducerMessage], now: Int64) -> (due: [Int64], refused: [Nack]) {
        var blocked = Set<Subject>(unanswered.filter { entries[$0.sequence] == nil }.flatMap(Self.subjects))
        var result: (due: [Int64], refused: [Nack]) = ([], [])
        for (number, entry) in entries.sorted(by: { $0.key < $1.key }) {
            if now >= entry.deadline || entry.subjects.contains(where: { applied[$0, default: 0] > number }) {
                result.refused.append(entry.refusal)
            } else if blocked.isDisjoint(with: entry.subjects) {
                result.due.append(number)
            } else {
                blocked.formUnion(entry.subjects)
                continue
            }
            entries[number] = nil
        }
        applied = Dictionary(entries.values.flatMap(\.subjects).map { ($0, 0) }) { first, _ in first }
        nextDeadline = entries.isEmpty ? nil : now + Self.intervalMilliseconds
        return result
    }

    private mutating func add(_ request: ProducerMessage, _ refusal: Nack, arrivedAt: Int64, now: Int64) {
        let subjects: [Subject] = Self.subjects(of: request)
        for subject in subjects where applied[subject] == nil { applied[subject] = 0 }
        let deadline: Int64 = arrivedAt + Self.holdMilliseconds
        entries[request.sequence] = Entry(subjects: subjects, refusal: refusal, deadline: deadline)
        nextDeadline = nextDeadline ?? now + Self.intervalMilliseconds
    }

    private mutating func noteApplied(_ request: ProducerMessage) {
        guard !entries.isEmpty else { return }
        for subject in Self.subjects(of: request) {
            applied[subject] = applied[subject].map { max($0, request.sequence) }
        }
    }

    /// Whether `request` can safely be resubmitted after `nack`. A `no-answer` nack can mean that the shard moved with
    /// the request in flight. The result is then unknown, so only idempotent requests are repeated, including events,
    /// which are deduplicated by ID.
    private static func mayRepeat(_ request: ProducerMessage, after nack: Nack) -> Bool {
        let isMoving: Bool = nack.known == .shardMoves || nack.known == .noCoordinator || nack.known == .draining
        switch request {
        case .publish, .get, .status, .activity, .register: return isMoving || nack.known == .noAnswer
        case .unregister, .forget, .devices: return isMoving
        case .channel(let channel): return isMoving && [.create, .show, .list].contains(channel.action)
        default: return false
        }
    }

    private static func subjects(of request: ProducerMessage) -> [Subject] {
        switch request {
        case .publish(let event): return [.key(event.target.name)] + (event.activity.map { [.key($0.name)] } ?? [])
        case .forget(let forget): return [.key(forget.target.name)]
        case .register(let token), .unregister(let token): return [token.target.map { .key($0.name) } ?? .devices]
        case .devices(let change) where !change.isReadOnly: return [change.target.map { .key($0.name) } ?? .devices]
        case .channel(let change) where change.action == .create || change.action == .delete:
            return Key(app: change.app, kind: .channel, name: change.channel).map { [.key($0)] } ?? []
        default: return []
        }
    }
}
