internal import API
internal import Codes
internal import Loops
internal import Wire

/// Names whose newest states callers follow. The node that owns a name is asked once a second, however many follow it:
/// so the streams need nothing of the core, and go on when the name moves to another node.
///
/// Threads: the web loop's.
final class ChangesSite {
    /// What somebody follows. His rights are judged with each question, so nobody else gets the answer.
    private struct Subject: Hashable {
        let target: Target
        let owner: TokenTable.Owner
    }

    private struct Follower {
        let exchange: HTTPExchange
        /// The state that he has already.
        let after: String
        /// Nil until it is known whether he may follow.
        var stream: HTTPStream?
    }

    private struct Followed {
        var followers: [Follower] = []
        var newest: StateChange?
        /// When the question was asked that is under way; nil: none is.
        var askedAt: Int64?
    }

    /// Numbers of its questions; those of the console are higher, and those of callers lower.
    private static let numbers: Range<Int64> = 1 << 51..<1 << 52
    /// How long an answer may take, in milliseconds. Then the owner is asked again.
    private static let patienceMilliseconds: Int64 = 10_000

    private let node: DoorNode
    private var all: [Subject: Followed] = [:]
    /// What each request follows.
    private var subjects: [ObjectIdentifier: Subject] = [:]
    private var questions: [Int64: Subject] = [:]
    private var lastNumber = numbers.lowerBound

    init(_ node: DoorNode) { self.node = node }

    /// Whether an answer is to one of its questions.
    static func asked(_ number: Int64) -> Bool { numbers.contains(number) }

    /// Somebody wants to follow a name; `after` is the state that he had last.
    func follow(_ exchange: HTTPExchange, _ target: Target, as owner: TokenTable.Owner, after: String) {
        let subject = Subject(target: target, owner: owner)
        all[subject, default: Followed()].followers.append(Follower(exchange: exchange, after: after))
        subjects[ObjectIdentifier(exchange)] = subject
        ask(subject, now: Clock.bootMilliseconds())
    }

    /// A request is over; whoever followed does not any more.
    func end(_ exchange: HTTPExchange) {
        guard let subject = subjects.removeValue(forKey: ObjectIdentifier(exchange)) else { return }
        all[subject]?.followers.removeAll { $0.exchange === exchange }
        if all[subject]?.followers.isEmpty == true { all[subject] = nil }
    }

    private func ask(_ subject: Subject, now: Int64) {
        guard let followed = all[subject], followed.askedAt == nil, let first = followed.followers.first else { return }
        lastNumber += 1
        let caller = DoorCaller(owner: subject.owner, address: first.exchange.address)
        let question = ProducerMessage.get(Get(sequence: lastNumber, target: subject.target))
        guard node.asked.post([.message(question, caller)]) else { return }
        questions[lastNumber] = subject
        all[subject]?.askedAt = now
    }

    /// The owner has answered.
    func take(_ message: NodeMessage, _ number: Int64) {
        guard let subject = questions.removeValue(forKey: number), all[subject] != nil else { return }
        all[subject]?.askedAt = nil
        switch message {
        case .state(let state): tell(StateChange(state), to: subject)
        case .nack(let nack) where nack.known == .unknownKey: tell(nil, to: subject)
        case .nack(let nack) where nack.retryMilliseconds == nil && nack.known?.retryable != true: refuse(nack, subject)
        // Open streams outlast a "later": the node is asked again with the next look.
        case .nack(let nack): refuseWhoWaits(subject, HTTPAnswer(refusing: nack))
        default: break
        }
    }

    private func tell(_ newest: StateChange?, to subject: Subject) {
        guard var followed = all[subject] else { return }
        let isNew = newest != nil && newest?.id != followed.newest?.id
        followed.newest = newest ?? followed.newest
        for index in followed.followers.indices {
            let follower = followed.followers[index]
            if let stream = follower.stream {
                if isNew, let newest { stream.write(newest.bytes) }
            } else {
                let isKnown = newest == nil || newest?.id == follower.after
                followed.followers[index].stream = follower.exchange.startStream(
                    contentType: "text/event-stream", isKnown ? StateChange.nothing : newest?.bytes ?? [])
            }
        }
        all[subject] = followed
    }

    private func refuse(_ nack: Nack, _ subject: Subject) {
        refuseWhoWaits(subject, HTTPAnswer(refusing: nack))
        for follower in all[subject]?.followers ?? [] { follower.stream?.end() }
    }

    /// Asks for all that is followed. `isStill`: whether a follower may go on; `isPulse`: the streams are to say
    /// something, so that both sides notice a lost connection.
    func look(now: Int64, isPulse: Bool, _ isStill: (TokenTable.Owner, HTTPExchange) -> Bool) {
        for (subject, followed) in all {
            for follower in followed.followers {
                guard let stream = follower.stream else { continue }
                if !isStill(subject.owner, follower.exchange) {
                    stream.end()
                } else if isPulse {
                    stream.write(ReceiptMemory.pulse)
                }
            }
            if let askedAt = followed.askedAt, now - askedAt > Self.patienceMilliseconds {
                questions = questions.filter { $0.value != subject }
                all[subject]?.askedAt = nil
                refuseWhoWaits(subject, HTTPAnswer(refusing: .noAnswer))
            }
            ask(subject, now: now)
            if all[subject]?.askedAt == nil { refuseWhoWaits(subject, HTTPAnswer(refusing: .overloaded)) }
        }
    }

    /// Who does not know yet whether he may follow is not left without an answer.
    private func refuseWhoWaits(_ subject: Subject, _ answer: HTTPAnswer) {
        for follower in all[subject]?.followers ?? [] where follower.stream == nil {
            follower.exchange.answer(answer)
        }
        // A state that comes before the refusal has left must not begin a stream.
        all[subject]?.followers.removeAll { $0.stream == nil }
    }
}
