internal import CarillonAPI
internal import CarillonOverview
internal import CarillonPages
internal import Codes
internal import LiveActivity
internal import Loops
internal import Wire

/// The web console: queries the nodes with the visitor's rights, except for a `Question.caller`, and renders the page.
///
/// Threads: the web loop's.
final class ConsoleSite {
    /// One request for a page.
    final class Visit {
        /// The console page to render. Nil for a request of the API, which gets `report`.
        let page: Page?
        var report: ClusterReport = .budget
        /// Whether `Page.followUps` have been asked.
        var hasFollowedUp: Bool = false
        let owner: AccessTokens.Owner
        let deadline: Int64
        /// The serving node's status. It is fetched first, because it lists the other nodes.
        var own: JSONValue?
        var names: [String] = []
        var phones: SimulatedPhones?
        var responses: [Question: PageData.Response] = [:]
        /// The queries to nodes that have no response yet, by sequence number.
        var waiting: [Int64: Question] = [:]

        init(_ page: Page?, _ owner: AccessTokens.Owner, deadline: Int64) {
            self.page = page
            self.owner = owner
            self.deadline = deadline
        }

        func refusal(_ fault: Fault) -> HTTPResponse {
            page == nil ? HTTPResponse(refusing: fault.code, fault.detail) : HTTPResponse(page: fault)
        }
    }

    /// Most pages in progress at a time. Each browser needs one or two.
    private static let visitsMax = 64
    /// Most pages in progress per caller, so that one caller cannot lock others out.
    private static let ownVisitsMax = 16
    /// How long nodes may take to respond, in milliseconds. Slower nodes are shown as silent.
    private static let timeoutMilliseconds: Int64 = 3_000
    /// How long a node's response is cached, so that its load does not grow with the number of visitors.
    private static let freshMilliseconds: Int64 = 900
    /// The console's sequence numbers start here; those of API requests never get this high.
    private static let firstNumber: Int64 = 1 << 52
    private static let redirection =
        HTTPResponse(303, [], contentType: "text/plain", header: [.init("Location", PhoneForm.address)])

    /// The key of the `shared` cache of nodes' responses. It includes the role, because roles may see different things.
    private struct Asked: Hashable {
        let question: Question
        let role: String
    }

    let simulator: SimulatorSite?
    private let node: ListenerNode
    private var visits: [ObjectIdentifier: HTTPExchange] = [:]
    private var numbers: [Int64: HTTPExchange] = [:]
    private var lastNumber = firstNumber
    private var shared: [Asked: (document: JSONValue, at: Int64)] = [:]
    private var histories: [String: History] = [:]
    private var traffic = Traffic()
    private var ownName = ""

    /// `wakeup` wakes the web loop when the APNs simulator has responded.
    init(_ node: ListenerNode, wakeup: Wakeup) {
        self.node = node
        simulator = node.simulator.map { SimulatorSite($0, wakeup: wakeup) }
    }

    /// Whether `number` is in the range of sequence numbers that the console uses for its queries.
    static func asked(_ number: Int64) -> Bool { number >= firstNumber }

    // MARK: Requests

    /// Begins a request for a console URL. `owner` authenticates the caller.
    func begin(_ exchange: HTTPExchange, owner: () -> Result<AccessTokens.Owner, Fault>) -> HTTPOpening {
        let request: HTTPRequest = exchange.request
        let isForm: Bool = simulator != nil && request.method == "POST" && request.target == PhoneForm.address
        guard isForm || ["GET", "HEAD"].contains(request.method) else {
            var response = HTTPResponse(page: Fault(.unknownMethod))
            response.header.append(HTTPResponse.Field("Allow", "GET"))
            return .refuse(response)
        }
        if let asset = Asset.response(exchange.request.target) { return .refuse(asset) }
        switch owner() {
        case .failure(let fault):
            exchange.isKnown = false
            // A browser's first request has no token, so that is not reported as a refusal.
            if fault.code != .tokenMissing { node.refused(fault, exchange.address) }
            return .refuse(HTTPResponse(page: fault))
        case .success(let owner):
            exchange.isKnown = true
            guard let page = Page(request.target), simulator != nil || !page.showsPhones else {
                return .refuse(HTTPResponse(page: Fault(.unknownPath)))
            }
            exchange.note = Visit(page, owner, deadline: Clock.bootMilliseconds() + Self.timeoutMilliseconds)
            return .read(bytesMax: isForm ? PhoneForm.bytesMax : 0)
        }
    }

    /// Serves a report of the API to an authenticated caller.
    func serve(_ report: ClusterReport, _ exchange: HTTPExchange, to owner: AccessTokens.Owner) -> HTTPResponse? {
        let visit = Visit(nil, owner, deadline: Clock.bootMilliseconds() + Self.timeoutMilliseconds)
        visit.report = report
        exchange.note = visit
        return handle(exchange, visit)
    }

    /// Handles a complete request. Returns nil if the response follows later.
    func handle(_ exchange: HTTPExchange, _ visit: Visit) -> HTTPResponse? {
        let own = visits.values.count { ($0.note as? Visit)?.owner.name == visit.owner.name }
        guard visits.count < Self.visitsMax, own < Self.ownVisitsMax,
            node.limitReached(visit.owner.name, own + 1, 0) == nil
        else { return visit.refusal(Fault(.overloaded)) }
        visits[ObjectIdentifier(exchange)] = exchange
        exchange.isCharged = true
        guard let simulator, visit.page?.showsPhones == true else {
            visit.phones = simulator?.overview(for: visit.owner)
            return askStatus(exchange, visit)
        }
        do throws(Fault) {
            try simulator.ask(exchange.request, of: visit.owner) { [weak self] in self?.handle($0, $1, exchange, visit)
            }
        } catch { return visit.refusal(error) }
        return nil
    }

    /// Handles the simulator's response. After a successful form submission, the browser is redirected to the page.
    private func handle(_ phones: SimulatedPhones, _ form: PhoneForm?, _ exchange: HTTPExchange, _ visit: Visit) {
        guard visits[ObjectIdentifier(exchange)] != nil else { return }
        visit.phones = phones
        if PhoneScript.isSent(exchange.request), let result = phones.listing {
            exchange.respond(PhoneScript.response(result))
        } else if let form, form.command == nil {
            guard let sample = form.sample(among: phones, now: Clock.wallMilliseconds()) else {
                return exchange.respond(visit.refusal(Fault(.simulatorUnknown, "The simulator has no such phone")))
            }
            ask([sample], exchange, visit)
            if case .failure(let fault) = visit.responses[sample] { exchange.respond(visit.refusal(fault)) }
        } else if form != nil, phones.refusal == nil {
            exchange.respond(Self.redirection)
        } else if let response = askStatus(exchange, visit) {
            exchange.respond(response)
        }
    }

    /// Starts a page's queries with this node's own status, which lists the other nodes. Returns the response if
    /// nothing has to be awaited, and otherwise nil.
    private func askStatus(_ exchange: HTTPExchange, _ visit: Visit) -> HTTPResponse? {
        let question = Question(.status)
        if let own = recent(question, for: visit) {
            meet(own, exchange, visit)
            return visit.waiting.isEmpty ? page(visit) : nil
        }
        ask([question], exchange, visit)
        return visit.waiting.isEmpty ? visit.refusal(Fault(.overloaded)) : nil
    }

    /// A fresh cached response for the visitor's role, if there is one.
    private func recent(_ question: Question, for visit: Visit) -> JSONValue? {
        guard let cached = shared[Asked(question: question, role: visit.owner.role)],
            Clock.bootMilliseconds() - cached.at < Self.freshMilliseconds
        else { return nil }
        return cached.document
    }

    func end(_ exchange: HTTPExchange, _ visit: Visit) {
        for number in visit.waiting.keys { numbers[number] = nil }
        visits[ObjectIdentifier(exchange)] = nil
    }

    private func ask(_ questions: [Question], _ exchange: HTTPExchange, _ visit: Visit) {
        var requests: [ListenerRequest] = []
        for question in questions {
            lastNumber += 1
            let message = question.message(sequence: lastNumber)
            // Encode and decode the message to validate it: it comes from an untrusted URL, and the core relies on the
            // decoder's limits.
            guard case .success = ProducerMessage.decode(message.frames()) else {
                visit.responses[question] = .failure(Fault(.malformed))
                continue
            }
            visit.waiting[lastNumber] = question
            numbers[lastNumber] = exchange
            let deputy: AccessTokens.Owner? = question.caller.map { .init(name: $0.name, role: $0.role, mark: "") }
            requests.append(.message(message, HTTPCaller(owner: deputy ?? visit.owner, address: exchange.address)))
        }
        guard !requests.isEmpty, !node.asked.post(requests) else { return }
        for (number, question) in visit.waiting where questions.contains(question) {
            visit.waiting[number] = nil
            numbers[number] = nil
            visit.responses[question] = .failure(Fault(.overloaded))
        }
    }

    // MARK: Responses

    /// Handles a response from the core, or from another node through it.
    func handle(_ message: GatewayMessage, _ number: Int64) {
        guard let exchange = numbers.removeValue(forKey: number), let visit = exchange.note as? Visit,
            let question = visit.waiting.removeValue(forKey: number)
        else { return }
        if case .ack = message { return exchange.respond(Self.redirection) }
        let response = Self.read(message)
        if case .failure(let fault) = response, visit.own == nil { return exchange.respond(visit.refusal(fault)) }
        visit.responses[question] = response
        if case .success(let document) = response {
            if question.isShared {
                shared[Asked(question: question, role: visit.owner.role)] = (document, Clock.bootMilliseconds())
            }
            if visit.own == nil { meet(document, exchange, visit) }
        }
        if visit.waiting.isEmpty, !visit.hasFollowedUp {
            visit.hasFollowedUp = true
            ask(visit.page?.followUps(to: visit.responses) ?? [], exchange, visit)
        }
        if visit.waiting.isEmpty { exchange.respond(page(visit)) }
    }

    private static func read(_ message: GatewayMessage) -> PageData.Response {
        switch message {
        case .nodeStatus(_, let bytes), .devices(_, let bytes): NodeResponse.read(bytes)
        case .nack(let nack): .failure(Fault(nack))
        default: .failure(Fault(.internalTrouble))
        }
    }

    /// Takes the serving node's status, which lists the members, and then queries the nodes for the other documents
    /// that the page needs.
    private func meet(_ document: JSONValue, _ exchange: HTTPExchange, _ visit: Visit) {
        visit.own = document
        let status = StatusReport(json: document)
        ownName = status.node ?? ""
        let others: [String] = status.members.filter { $0.state != "left" && $0.name != ownName }.map(\.name)
        visit.names = [ownName] + Set(others + status.unheardVoters).sorted()
        let living: [String] = status.members.filter(\.isAlive).map(\.name)
        let apps: [String] = status.apps.map(\.name) + (status.android ?? []).map(\.name)
        let nodes: [String] = [ownName] + Set(living).subtracting([ownName]).sorted()
        let questions: [Question] =
            visit.page?.questions(nodes, apps: Array(Set(apps)), phones: visit.phones, now: Clock.wallMilliseconds())
            ?? visit.report.questions(nodes)
        let statuses = visit.names.dropFirst().filter(living.contains).map { Question(.status, of: $0) }
        ask(
            (questions + statuses).filter { question in
                visit.responses[question] = recent(question, for: visit).map { .success($0) }
                return visit.responses[question] == nil
            }, exchange, visit)
    }

    private func page(_ visit: Visit) -> HTTPResponse {
        guard let own = visit.own else { return visit.refusal(Fault(.noAnswer)) }
        let now = Clock.bootMilliseconds()
        var earlier: [String: JSONValue] = [:]
        let nodes = visit.names.map { name -> NodeResponse in
            let isOwn = name == ownName
            let response =
                isOwn ? .success(own) : visit.responses[Question(.status, of: name)] ?? .failure(Fault(.noAnswer))
            if case .success(let document) = response {
                earlier[name] = histories[name, default: History()].record(document, at: now)
            }
            return NodeResponse(name: name, result: response)
        }
        guard let page = visit.page else { return visit.report.response(nodes, visit.responses) }
        var data = PageData(
            own: ownName, nodes: nodes, responses: visit.responses, earlier: earlier, now: Clock.wallMilliseconds())
        data.mergeTraffic(with: &traffic)
        data.phones = visit.phones
        return page.response(data)
    }

    // MARK: Time

    /// Renders overdue pages without the silent nodes, and drops stale histories and cached responses.
    func check(now: Int64) {
        for exchange in Array(visits.values) {
            guard let visit = exchange.note as? Visit, visit.deadline < now, !visit.waiting.isEmpty else { continue }
            for number in visit.waiting.keys { numbers[number] = nil }
            visit.waiting = [:]
            exchange.respond(page(visit))
        }
        histories = histories.filter { !$0.value.isOld(at: now) }
        shared = shared.filter { now - $0.value.at < Self.freshMilliseconds }
    }
}

extension Fault {
    /// Converts a node's refusal, leaving out the code's meaning and advice, which the page already shows.
    fileprivate init(_ nack: Nack) {
        guard let code = nack.known else {
            // The code is from a newer version, so the node's own text is shown.
            self.init(nack.nearest, "\(nack.code) \(nack.slug): \(nack.text)")
            return
        }
        let detail = nack.text.hasSuffix(code.action) ? String(nack.text.dropLast(code.action.count + 1)) : nack.text
        self.init(code, detail == code.meaning ? nack.field : detail)
    }
}
