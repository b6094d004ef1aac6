internal import CarillonAPI
internal import Codes
internal import Loops
internal import Wire

/// Streams the newest state of a key to HTTP callers. The key's owner is polled once a second per bearer token, however
/// many streams use that token. So the core keeps no stream state, and streams survive a change of owner.
///
/// Threads: the web loop's.
final class ChangesSite {
    /// A watched key and the caller. Each poll is authorized for that caller, so callers do not share responses.
    private struct Subject: Hashable {
        let target: Target
        let owner: AccessTokens.Owner
    }

    private struct Watcher {
        let exchange: HTTPExchange
        /// The ID of the state that the client already has.
        let after: String
        /// The event stream to the client. Nil until the first poll shows that the caller may watch the key.
        var stream: HTTPStream?
    }

    private struct Watched {
        var watchers: [Watcher] = []
        var newest: StateChange?
        /// When the outstanding poll was sent; nil if there is none.
        var askedAt: Int64?
        /// When the key's owner last reported its state, or else when watching began.
        var heardAt = Clock.bootMilliseconds()
    }

    /// The sequence numbers of polls. The console uses higher ones, and API requests use lower ones.
    private static let numbers: Range<Int64> = 1 << 51..<1 << 52
    /// How long a poll may take before it is repeated, in milliseconds.
    private static let timeoutMilliseconds: Int64 = 10_000
    /// How long streams stay open without a response from the key's owner, in milliseconds. Then they end, so that
    /// their clients try another node instead of showing an old state.
    private static let silenceMilliseconds: Int64 = 20_000

    private let node: ListenerNode
    private var all: [Subject: Watched] = [:]
    /// The key and caller that each request watches, by the identity of its `HTTPExchange`.
    private var subjects: [ObjectIdentifier: Subject] = [:]
    private var questions: [Int64: Subject] = [:]
    private var lastNumber = numbers.lowerBound

    init(_ node: ListenerNode) { self.node = node }

    /// Whether `number` is in the range of sequence numbers that this site uses for its polls.
    static func asked(_ number: Int64) -> Bool { numbers.contains(number) }

    /// Adds a watcher of a key. `after` is the ID of the last state that the client received.
    func follow(_ exchange: HTTPExchange, _ target: Target, as owner: AccessTokens.Owner, after: String) {
        let subject = Subject(target: target, owner: owner)
        all[subject, default: Watched()].watchers.append(Watcher(exchange: exchange, after: after))
        subjects[ObjectIdentifier(exchange)] = subject
        ask(subject, now: Clock.bootMilliseconds())
    }

    /// Removes the watcher of a request that has ended.
    func end(_ exchange: HTTPExchange) {
        guard let subject = subjects.removeValue(forKey: ObjectIdentifier(exchange)) else { return }
        all[subject]?.watchers.removeAll { $0.exchange === exchange }
        if all[subject]?.watchers.isEmpty == true { all[subject] = nil }
    }

    private func ask(_ subject: Subject, now: Int64) {
        guard let followed = all[subject], followed.askedAt == nil, let first = followed.watchers.first else { return }
        lastNumber += 1
        let caller = HTTPCaller(owner: subject.owner, address: first.exchange.address)
        let question = ProducerMessage.get(Get(sequence: lastNumber, target: subject.target))
        guard node.asked.post([.message(question, caller)]) else { return }
        questions[lastNumber] = subject
        all[subject]?.askedAt = now
    }

    /// Handles the core's response to the poll with sequence number `number`: streams a new state, or refuses watchers.
    func handle(_ message: GatewayMessage, _ number: Int64) {
        guard let subject = questions.removeValue(forKey: number), all[subject] != nil else { return }
        all[subject]?.askedAt = nil
        switch message {
        case .state(let state): broadcast(StateChange(state), to: subject)
        case .nack(let nack) where nack.known == .unknownKey: broadcast(nil, to: subject)
        case .nack(let nack) where nack.retryMilliseconds == nil && nack.known?.retryable != true: refuse(nack, subject)
        // Open streams survive a retryable refusal; the next `check` polls again.
        case .nack(let nack): refuseWhoWaits(subject, HTTPResponse(refusing: nack))
        default: break
        }
    }

    private func broadcast(_ newest: StateChange?, to subject: Subject) {
        guard var followed = all[subject] else { return }
        let isNew = newest != nil && newest?.id != followed.newest?.id
        followed.newest = newest ?? followed.newest
        followed.heardAt = Clock.bootMilliseconds()
        for index in followed.watchers.indices {
            let watcher = followed.watchers[index]
            if let stream = watcher.stream {
                if isNew, let newest { stream.write(newest.bytes) }
            } else {
                let isKnown = newest == nil || newest?.id == watcher.after
                followed.watchers[index].stream = watcher.exchange.startStream(
                    contentType: "text/event-stream", isKnown ? StateChange.nothing : newest?.bytes ?? [])
            }
        }
        all[subject] = followed
    }

    private func refuse(_ nack: Nack, _ subject: Subject) {
        refuseWhoWaits(subject, HTTPResponse(refusing: nack))
        for watcher in all[subject]?.watchers ?? [] { watcher.stream?.end() }
    }

    /// Polls every watched key. `isStill` says whether a watcher is still authorized. With `isPulse`, streams send a
    /// keep-alive so that both sides notice a lost connection.
    func check(now: Int64, isPulse: Bool, _ isStill: (AccessTokens.Owner, HTTPExchange) -> Bool) {
        if isPulse { questions = questions.filter { all[$0.value] != nil } }
        // The stalest key goes first, so that keys take turns when a caller's limits let only some polls through.
        for (subject, followed) in all.sorted(by: { $0.value.heardAt < $1.value.heardAt }) {
            for watcher in followed.watchers {
                guard let stream = watcher.stream else { continue }
                if !isStill(subject.owner, watcher.exchange) || now - followed.heardAt > Self.silenceMilliseconds {
                    stream.end()
                } else if isPulse {
                    stream.write(ReceiptMemory.pulse)
                }
            }
            if let askedAt = followed.askedAt, now - askedAt > Self.timeoutMilliseconds {
                questions = questions.filter { $0.value != subject }
                all[subject]?.askedAt = nil
                refuseWhoWaits(subject, HTTPResponse(refusing: .noAnswer))
            }
            ask(subject, now: now)
            if all[subject]?.askedAt == nil { refuseWhoWaits(subject, HTTPResponse(refusing: .overloaded)) }
        }
    }

    /// Refuses the watchers whose stream has not started yet.
    private func refuseWhoWaits(_ subject: Subject, _ response: HTTPResponse) {
        for watcher in all[subject]?.watchers ?? [] where watcher.stream == nil {
            watcher.exchange.respond(response)
        }
        // Remove the refused watchers now, so that a state arriving before their refusal is sent starts no stream.
        all[subject]?.watchers.removeAll { $0.stream == nil }
    }
}
