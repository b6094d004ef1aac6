import CarillonActivityTypes
import CarillonDelivery
import CarillonEvents
import CarillonKeys
import CarillonPrimitives
import Wire

/// What this node has yet to ask one other owner about its update tokens.
///
/// One message is in flight at a time, and is repeated until it has a response. A new link asks about all tokens,
/// because nothing says what that node has missed.
final class RivalLink {
    struct Question {
        let token: Destination
        let shard: UInt16
        var ruling: RivalMessage.Ruling?
    }

    /// Beyond this many, the waiting questions give way to a sweep of all tokens.
    private static let waitingMax: Int = 131_072
    private static let retryMilliseconds: Int64 = 500
    private static let retryMillisecondsMax: Int64 = 2_000

    var address: OwnerAddress
    var sweep = TokenSweep()
    private var waiting = FIFO<Question>()
    /// The questions of the message in flight.
    private var asked: [Question] = []
    private var number: Int64 = 0
    private var attempts: Int64 = 0
    private var retryAt: BootTime = .zero
    private var isRelayed: Bool = false

    init(to address: OwnerAddress) { self.address = address }

    var deadline: BootTime { asked.isEmpty ? nextQuestionAt : retryAt }
    private var nextQuestionAt: BootTime { waiting.isEmpty ? sweep.deadline : .distantPast }

    func ask(_ question: Question) {
        guard waiting.count >= Self.waitingMax else { return waiting.append(question) }
        waiting = FIFO()
        sweep = TokenSweep()
    }

    /// The message that is due, without its sender; nil if there is none.
    func takeMessage(about table: TokenTable, apps: [String], now: Moment) -> RivalMessage? {
        guard deadline <= now.boot else { return nil }
        if asked.isEmpty {
            asked = takeQuestions(about: table, now: now.boot)
            guard !asked.isEmpty else { return nil }
            // From the clock, so that a late response to an earlier link or process does not match.
            number = max(number + 1, now.wall - WallTime.zero)
            attempts = 0
        } else {
            isRelayed.toggle()
        }
        attempts += 1
        retryAt = now.boot + min(attempts * Self.retryMilliseconds, Self.retryMillisecondsMax)
        var message = RivalMessage()
        message.receiver = address.node
        message.isRelayed = isRelayed
        message.number = number
        message.askedAt = now.wall
        var used: [UInt16] = []
        var addresses: [UInt8] = []
        addresses.reserveCapacity(asked.reduce(0) { $0 + $1.token.addressRange.count })
        message.questions = asked.map { question in
            let position: Int = used.firstIndex(of: question.token.app) ?? used.count
            if position == used.count { used.append(question.token.app) }
            let start: Int = addresses.count
            question.token.withAddress { addresses.append(contentsOf: $0) }
            return RivalMessage.Question(
                app: UInt16(position), address: start..<addresses.count, shard: question.shard, ruling: question.ruling)
        }
        message.addresses = addresses
        message.apps = used.map { apps[Int($0)] }
        return message
    }

    /// Ends the message in flight, and returns its questions. Nil if `response` is to another one.
    func complete(with response: RivalMessage) -> [Question]? {
        guard !asked.isEmpty, response.number == number else { return nil }
        defer { asked = [] }
        // A backlog stays on the route that works.
        isRelayed = response.isRelayed && nextQuestionAt != .distantFuture
        return asked
    }

    private func takeQuestions(about table: TokenTable, now: BootTime) -> [Question] {
        guard !waiting.isEmpty else {
            return sweep.step(through: table, now: now).map {
                Question(token: $0.destination, shard: $0.keyState.shard)
            }
        }
        return (0..<min(waiting.count, RivalMessage.questionsMax)).compactMap { _ in waiting.removeFirst() }
    }
}
