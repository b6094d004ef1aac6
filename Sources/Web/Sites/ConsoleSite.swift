internal import API
internal import Codes
internal import LiveActivity
internal import Loops
internal import Overview
internal import Pages
internal import Wire

/// The console: asks the nodes what a page has to know, as its reader, and writes it. It can ask and nothing else.
///
/// Threads: the web loop's.
final class ConsoleSite {
    /// One request for a page.
    final class Visit {
        let page: Page
        let owner: TokenTable.Owner
        let deadline: Int64
        /// The first question is how the serving node is: it knows the others.
        var own: JSONValue?
        var names: [String] = []
        var answers: [Question: Knowledge.Answer] = [:]
        /// Numbers of the questions under way.
        var waiting: [Int64: Question] = [:]

        init(_ page: Page, _ owner: TokenTable.Owner, deadline: Int64) {
            (self.page, self.owner, self.deadline) = (page, owner, deadline)
        }
    }

    /// Most pages that are being written at a time; one of a browser or two each.
    private static let visitsMax = 64
    /// Most of them of one name: nobody keeps others out.
    private static let ownVisitsMax = 16
    /// How long nodes may take, in milliseconds. Who has not answered then is shown as silent.
    private static let patienceMilliseconds: Int64 = 3_000
    /// So long what a node says of itself is good for all who look: however many they are, they cost it the same.
    private static let freshMilliseconds: Int64 = 900
    /// Numbers from here on are the console's; those of the interface for callers never get here.
    private static let firstNumber: Int64 = 1 << 52

    /// A question and who asks: what one role may know another may not.
    private struct Asked: Hashable {
        let question: Question
        let role: String
    }

    private let node: DoorNode
    private var visits: [ObjectIdentifier: HTTPExchange] = [:]
    private var numbers: [Int64: HTTPExchange] = [:]
    private var lastNumber = firstNumber
    private var shared: [Asked: (document: JSONValue, at: Int64)] = [:]
    private var histories: [String: History] = [:]
    private var ownName = ""

    init(_ node: DoorNode) { self.node = node }

    /// Whether an answer is to a question of the console.
    static func asked(_ number: Int64) -> Bool { number >= firstNumber }

    // MARK: Requests

    /// A request for an address of the console; `owner` looks up who has a token.
    func begin(_ exchange: HTTPExchange, owner: () -> Result<TokenTable.Owner, Fault>) -> HTTPOpening {
        guard ["GET", "HEAD"].contains(exchange.request.method) else {
            var answer = HTTPAnswer(page: Fault(.unknownMethod))
            answer.header.append(HTTPAnswer.Field("Allow", "GET"))
            return .refuse(answer)
        }
        if let asset = Asset.answer(exchange.request.target) { return .refuse(asset) }
        switch owner() {
        case .failure(let fault):
            exchange.isKnown = false
            // A browser comes without a token first: that is no attack.
            if fault.code != .tokenMissing { node.refused(fault, exchange.address) }
            return .refuse(HTTPAnswer(page: fault))
        case .success(let owner):
            exchange.isKnown = true
            guard let page = Page(exchange.request.target) else {
                return .refuse(HTTPAnswer(page: Fault(.unknownPath)))
            }
            exchange.note = Visit(page, owner, deadline: Clock.bootMilliseconds() + Self.patienceMilliseconds)
            return .read(bytesMax: 0)
        }
    }

    /// The whole request has come.
    func take(_ exchange: HTTPExchange, _ visit: Visit) -> HTTPAnswer? {
        let own = visits.values.count { ($0.note as? Visit)?.owner.name == visit.owner.name }
        guard visits.count < Self.visitsMax, own < Self.ownVisitsMax,
            node.limitReached(visit.owner.name, own + 1, 0) == nil
        else { return HTTPAnswer(page: Fault(.overloaded)) }
        visits[ObjectIdentifier(exchange)] = exchange
        let question = Question(.status)
        if let own = recent(question, for: visit) {
            meet(own, exchange, visit)
            return visit.waiting.isEmpty ? page(visit) : nil
        }
        ask([question], exchange, visit)
        return visit.waiting.isEmpty ? HTTPAnswer(page: Fault(.overloaded)) : nil
    }

    /// What was answered to somebody else of the same role a moment ago.
    private func recent(_ question: Question, for visit: Visit) -> JSONValue? {
        guard let known = shared[Asked(question: question, role: visit.owner.role)],
            Clock.bootMilliseconds() - known.at < Self.freshMilliseconds
        else { return nil }
        return known.document
    }

    func end(_ exchange: HTTPExchange, _ visit: Visit) {
        for number in visit.waiting.keys { numbers[number] = nil }
        visits[ObjectIdentifier(exchange)] = nil
    }

    private func ask(_ questions: [Question], _ exchange: HTTPExchange, _ visit: Visit) {
        let caller = DoorCaller(owner: visit.owner, address: exchange.address)
        var requests: [DoorRequest] = []
        for question in questions {
            lastNumber += 1
            let message = question.message(sequence: lastNumber)
            // Addresses come from anybody, and the core relies on the limits of the protocol.
            guard case .success = ProducerMessage.decode(message.frames()) else {
                visit.answers[question] = .failure(Fault(.malformed))
                continue
            }
            visit.waiting[lastNumber] = question
            numbers[lastNumber] = exchange
            requests.append(.message(message, caller))
        }
        guard !requests.isEmpty, !node.asked.post(requests) else { return }
        for (number, question) in visit.waiting where questions.contains(question) {
            (visit.waiting[number], numbers[number]) = (nil, nil)
            visit.answers[question] = .failure(Fault(.overloaded))
        }
    }

    // MARK: Answers

    /// The core, or another node through it, has answered.
    func take(_ message: NodeMessage, _ number: Int64) {
        guard let exchange = numbers.removeValue(forKey: number), let visit = exchange.note as? Visit,
            let question = visit.waiting.removeValue(forKey: number)
        else { return }
        let answer = Self.read(message)
        if case .failure(let fault) = answer, visit.own == nil { return exchange.answer(HTTPAnswer(page: fault)) }
        visit.answers[question] = answer
        if case .success(let document) = answer {
            if question.isShared {
                shared[Asked(question: question, role: visit.owner.role)] = (document, Clock.bootMilliseconds())
            }
            if visit.own == nil { meet(document, exchange, visit) }
        }
        if visit.waiting.isEmpty { exchange.answer(page(visit)) }
    }

    private static func read(_ message: NodeMessage) -> Knowledge.Answer {
        switch message {
        case .nodeStatus(_, let bytes): NodeAnswer.read(bytes)
        case .nack(let nack): .failure(Fault(nack))
        default: .failure(Fault(.internalTrouble))
        }
    }

    /// The serving node has said how it is, and who else there is: now everything else can be asked.
    private func meet(_ document: JSONValue, _ exchange: HTTPExchange, _ visit: Visit) {
        visit.own = document
        ownName = document["node"]?.string ?? ""
        let members = (document["members"]?.array ?? []).filter { !["left"].contains($0["state"]?.string) }
        let others = members.compactMap { $0["name"]?.string }.filter { $0 != ownName }
        visit.names = [ownName] + Set(others).sorted()
        let living = members.filter { $0["state"]?.string == "alive" }.compactMap { $0["name"]?.string }
        let questions = visit.page.questions([ownName] + Set(living).subtracting([ownName]).sorted())
        let statuses = visit.names.dropFirst().filter(living.contains).map { Question(.status, of: $0) }
        ask(
            (questions + statuses).filter { question in
                visit.answers[question] = recent(question, for: visit).map { .success($0) }
                return visit.answers[question] == nil
            }, exchange, visit)
    }

    private func page(_ visit: Visit) -> HTTPAnswer {
        guard let own = visit.own else { return HTTPAnswer(page: Fault(.noAnswer)) }
        let now = Clock.bootMilliseconds()
        var earlier: [String: JSONValue] = [:]
        let nodes = visit.names.map { name -> NodeAnswer in
            let isOwn = name == ownName
            let answer =
                isOwn ? .success(own) : visit.answers[Question(.status, of: name)] ?? .failure(Fault(.noAnswer))
            if case .success(let document) = answer {
                earlier[name] = histories[name, default: History()].note(document, at: now)
            }
            return NodeAnswer(name: name, result: answer)
        }
        let known = Knowledge(
            own: ownName, nodes: nodes, answers: visit.answers, earlier: earlier, now: Clock.wallMilliseconds())
        return visit.page.answer(known)
    }

    // MARK: Time

    /// Writes pages without the nodes that are silent, and forgets what nobody looks at any more.
    func look(now: Int64) {
        for exchange in Array(visits.values) {
            guard let visit = exchange.note as? Visit, visit.deadline < now, !visit.waiting.isEmpty else { continue }
            for number in visit.waiting.keys { numbers[number] = nil }
            visit.waiting = [:]
            exchange.answer(page(visit))
        }
        histories = histories.filter { !$0.value.isOld(at: now) }
        shared = shared.filter { now - $0.value.at < Self.freshMilliseconds }
    }
}

extension Fault {
    /// Why a node refused. What its code means and what to do is on the page already.
    fileprivate init(_ nack: Nack) {
        let code = nack.known ?? .internalTrouble
        let detail = nack.text.hasSuffix(code.action) ? String(nack.text.dropLast(code.action.count + 1)) : nack.text
        self.init(code, detail == code.meaning ? nack.field : detail)
    }
}
