internal import CarillonAPI
internal import CarillonPages
internal import Codes
internal import Loops
internal import Wire

/// The HTTP API: authenticates and routes requests, passes them to the core, and returns its responses.
///
/// Invariants:
/// - `accounts` has an entry exactly for the callers with an API request in progress, and `bytes` is the sum of their
///   body bytes. `end` takes a request out of both.
/// - A token is checked when the header arrives and again when the body is complete. `check` ends the streams whose
///   token is no longer valid.
/// - API requests, `OutcomeSite`, `ChangesSite` and `ConsoleSite` use disjoint ranges of sequence numbers, so the
///   number alone routes a response from the core.
///
/// Threads: the web loop's.
final class APISite: HTTPHandler {
    /// The requests and body bytes that one caller has in progress.
    private struct Account {
        var connections = 0
        var bytes = 0
    }

    private struct Watcher {
        let exchange: HTTPExchange
        let stream: HTTPStream
        let owner: AccessTokens.Owner?
    }

    /// The most bytes that the bodies of all API requests in progress may have together.
    private static let bytesMax = 256 << 20
    /// While a caller has at most this many requests in progress, those that the core refuses may wait in `held` for a
    /// retry. Beyond it, refusals are returned at once, so that waiting requests do not use up the caller's limit.
    private static let heldRequestsMax: Int = 128
    /// The most callers whose recent receipts are kept in `memories`, for replay when a receipt stream reconnects.
    private static let memoriesMax = 1000
    /// Most bytes that wait in one caller's streams of receipts, which share one feed. Thousands of receipts may
    /// come before the server can send the first, and that must not cut a prompt reader.
    private static let receiptBytesMax = 16 << 20
    /// The interval between keep-alives on a stream, in milliseconds.
    private static let pulseMilliseconds: Int64 = 15_000

    let node: ListenerNode
    let console: ConsoleSite
    private let changes: ChangesSite
    let schemas: SchemaSite
    let outcomes: OutcomeSite
    var arrivals = ArrivalClock()
    /// The accepted bearer tokens. Nil without authentication, in which case every caller is an admin.
    private let tokens: TokenDirectory?
    /// The earliest time at which an unknown token may trigger another reload, in milliseconds since boot.
    private var pollAgainAt = Int64.min
    private static let pollAgainMilliseconds: Int64 = 100
    /// When to check next for bearer tokens that expire soon. `endingTokens` is the list last reported to the core.
    private var endsPollAt: Int64 = 0
    private var endingTokens: [AccessTokens.End] = []
    private static let endsPollMilliseconds: Int64 = 60_000
    private static let endsAheadMilliseconds: Int64 = 30 * 86_400_000
    private var accounts: [String: Account] = [:]
    private var bytes = 0
    private var batches = BatchLoad()
    private var budget = WorkBudget()
    /// The exchanges that wait for the core, by the sequence numbers of their items.
    private var waiting: [Int64: HTTPExchange] = [:]
    private(set) var held = HeldRequests()
    private var lastNumber: Int64 = 0
    private var watchers: [String: [Watcher]] = [:]
    private var memories: [String: ReceiptMemory] = [:]
    /// A random ID that distinguishes this process's receipt IDs from those of other nodes and earlier runs.
    private let run = String(UInt32.random(in: .min ... .max), radix: 36)
    private var pulseAt: Int64 = 0

    init(_ node: ListenerNode, _ tokens: TokenDirectory?, wakeup: Wakeup) {
        self.node = node
        console = ConsoleSite(node, wakeup: wakeup)
        changes = ChangesSite(node)
        schemas = SchemaSite(wakeup)
        outcomes = OutcomeSite(node)
        self.tokens = tokens
        reloadTokens()
    }

    private func reloadTokens() {
        for fault in tokens?.reload() ?? [] { node.warn(fault) }
    }

    // MARK: Requests

    func begin(_ exchange: HTTPExchange) -> HTTPOpening {
        if Page.serves(exchange.request.target) {
            return console.begin(exchange) { owner(of: exchange, exchange.password) }
        }
        let call: APIRequest
        switch APIRequest.find(method: exchange.request.method, target: exchange.request.target) {
        case .failure(let refused): return .refuse(refused.response)
        case .success(let found): call = found
        }
        guard !call.isOpen else {
            exchange.note = APICall(call, nil, bytes: 0)
            return .read(bytesMax: 0)
        }
        switch owner(of: exchange, exchange.bearerToken) {
        case .failure(let fault):
            exchange.isKnown = false
            node.refused(fault, exchange.address)
            return .refuse(HTTPResponse(unauthorised: fault))
        case .success(let owner):
            exchange.isKnown = true
            return open(exchange, call, owner)
        }
    }

    func owner(of exchange: HTTPExchange, _ token: CredentialDigest?) -> Result<AccessTokens.Owner, Fault> {
        guard let tokens else {
            // Refuse requests from web pages: without tokens, any page open in a browser on this machine could publish.
            if exchange.request.header["origin"] != nil {
                return .failure(Fault(.notAllowed, "An insecure node refuses requests from web pages"))
            }
            // Browsers send no `Origin` on same-origin reads, and an attacker can point a domain at this machine (DNS
            // rebinding).
            if let host = exchange.request.header["host"], Self.isPublicName(host) {
                return .failure(Fault(.notAllowed, "An insecure node refuses requests for the host \(host)"))
            }
            return .success(AccessTokens.Owner(name: "", role: "admin", mark: ""))
        }
        guard let token else { return .failure(Fault(.tokenMissing)) }
        while tokens.isBehindGate { reloadTokens() }
        let owner = tokens.owner(of: token)
        let now = Clock.bootMilliseconds()
        guard case .failure(let fault) = owner, fault.code == .tokenUnknown, now >= pollAgainAt else { return owner }
        // Reload so that a new token works at once. The rate is limited so that bad tokens cannot keep the disk busy.
        pollAgainAt = now + Self.pollAgainMilliseconds
        reloadTokens()
        return tokens.owner(of: token)
    }

    /// Whether `Host` could be a public domain name: it contains a dot and is not an IP address.
    static func isPublicName(_ host: String) -> Bool {
        if host.hasPrefix("[") { return false }
        let name = host.split(separator: ":", omittingEmptySubsequences: false)[0]
        return name.contains(".") && !name.utf8.allSatisfy { $0 == UInt8(ascii: ".") || (0x30...0x39).contains($0) }
    }

    /// Adds one request and its announced body size to the caller's `Account`, or refuses the request if that exceeds a
    /// limit.
    private func open(_ exchange: HTTPExchange, _ call: APIRequest, _ owner: AccessTokens.Owner) -> HTTPOpening {
        if let refusal = overspent(owner.name) { return .refuse(refusal) }
        if case .bytes(1...) = exchange.bodyLength, let refusal = call.refusalOfBody { return .refuse(refusal) }
        var size = call.bodyBytesMax
        if case .bytes(let announced) = exchange.bodyLength { size = min(announced, size) }
        // A bulk upload of unknown size is charged as it arrives, because most are far below the route's body limit.
        if call.takesRecords, exchange.bodyLength == .untold || size == call.bodyBytesMax { size = 0 }
        let usual: Int? = exchange.bodyLength == .untold ? call.usualBodyBytes : nil
        size = usual ?? size
        if let refusal = charge(owner.name, requests: 1, bytes: size) { return .refuse(refusal) }
        let work = APICall(call, owner, bytes: size)
        exchange.isCharged = true
        exchange.note = work
        if call.takesRecords || usual != nil {
            exchange.reserve = { [unowned self] in reserve($0, for: work) }
        }
        return .read(bytesMax: call.bodyBytesMax)
    }

    /// Raises the body bytes charged to the caller for `work` to `size`. Returns a refusal if that exceeds a limit.
    private func reserve(_ size: Int, for work: APICall) -> HTTPResponse? {
        guard size > work.bytes, let name = work.owner?.name else { return nil }
        if let refusal = charge(name, requests: 0, bytes: size - work.bytes) { return refusal }
        work.bytes = size
        return nil
    }

    private func charge(_ name: String, requests: Int, bytes size: Int) -> HTTPResponse? {
        var account = accounts[name] ?? Account()
        account.connections += requests
        account.bytes += size
        if let limit = node.limitReached(name, requests == 0 ? 0 : account.connections, account.bytes) {
            return HTTPResponse(refusing: limit.code, limit.detail, field: limit.place, retryMilliseconds: 1000)
        }
        guard bytes + size <= Self.bytesMax else {
            let text = "The node has reached the fixed limit of \(Self.bytesMax >> 20) MiB of request bodies"
            return HTTPResponse(refusing: .overloaded, text, retryMilliseconds: 1000)
        }
        if account.bytes > FrameEnvelope.bytesMax, (bytes + size) >> 20 != bytes >> 20,
            let used = ProcessMemory.resident, used + 2 * account.bytes > ProcessMemory.limit
        {
            let text: String = "The node has no memory for \(account.bytes >> 20) MiB of bodies; send smaller ones"
            return HTTPResponse(
                refusing: .memoryLimit, text, retryMilliseconds: ProducerProtocol.capacityRetryMilliseconds)
        }
        accounts[name] = account
        bytes += size
        return nil
    }

    /// Returns a refusal, and counts it in the metrics, if the caller has used up its share of the web loop's time
    /// (`WorkBudget`). Otherwise nil.
    private func overspent(_ name: String) -> HTTPResponse? {
        guard let refusal = budget.refusal(for: name, now: arrivals.turnBegan) else { return nil }
        node.workRefused(name)
        return refusal
    }

    func handle(_ exchange: HTTPExchange) -> HTTPResponse? {
        if let visit = exchange.note as? ConsoleSite.Visit {
            let fault = recheck(exchange.password, of: visit.owner, exchange)
            if let refusal = fault.map({ HTTPResponse(page: $0) }) ?? overspent(visit.owner.name) { return refusal }
            budget.chargePage(to: visit.owner.name, now: arrivals.turnBegan)
            return console.handle(exchange, visit)
        }
        guard let work = exchange.note as? APICall else { return HTTPResponse(refusing: .internalTrouble) }
        if let owner = work.owner, let fault = recheck(exchange.bearerToken, of: owner, exchange) {
            return HTTPResponse(unauthorised: fault)
        }
        // Check the `WorkBudget` again, because many requests may have begun while it still had room.
        if let name = work.owner?.name, let refusal = overspent(name) { return refusal }
        if work.call.hasLines, let name = work.owner?.name, let refusal = batches.refusal(for: name) {
            if refusal.status == Code.producerLimit.httpStatus { node.batchRefused(name) }
            return refusal
        }
        if let refusal = decodeBody(of: exchange, work) { return refusal }
        if work.call.takesRecords {
            let type = exchange.field("content-type") ?? ""
            work.upload = BulkUpload(work.call, body: exchange.request.body, contentType: type)
            if work.upload != nil { return advanceUpload(exchange, work) }
        }
        let now = Clock.wallMilliseconds()
        let order = work.call.order(exchange.request, first: lastNumber + 1, nowMilliseconds: now)
        // An admin's `POST /v1/requests` is exempt from the `WorkBudget`, which would throttle the CLI's bulk uploads.
        if let name = work.owner?.name, !(work.call.hasEnvelope && work.owner?.role == "admin") {
            budget.charge(order, of: work.call, bytes: exchange.request.body.count, to: name, now: arrivals.turnBegan)
        }
        switch order {
        case .failure(let refused):
            work.refusedSubject = refused.subject
            return refused.response
        case .success(.response(let response)): return response
        case .success(.receipts(let after)):
            // Receipts reveal what was published under the caller's name, which readers may not see.
            guard work.owner?.role != "reader" else { return HTTPResponse(refusing: .notAllowed) }
            follow(exchange, work, after: after)
            return nil
        case .success(.changes(let target, let after)):
            guard let owner = work.owner else { return HTTPResponse(refusing: .internalTrouble) }
            changes.follow(exchange, target, as: owner, after: after)
            return nil
        case .success(.lint(let target)):
            guard let owner = work.owner else { return HTTPResponse(refusing: .internalTrouble) }
            switch node.linter(owner, target) {
            case .failure(let fault): return HTTPResponse(refusing: fault.code, fault.detail, field: fault.place)
            case .success(let linter):
                return HTTPResponse(linting: exchange.request.body, for: target, linter, nowMilliseconds: now)
            }
        case .success(.schema): return schemas.handle(exchange)
        case .success(.budget): return collect(.budget, exchange, work)
        case .success(.log(let query)): return collect(.log(query), exchange, work)
        case .success(.ask(let items)): return ask(items, exchange, work)
        }
    }

    /// Serves a report through `ConsoleSite`, which queries all nodes and has limits of its own.
    private func collect(_ report: ClusterReport, _ exchange: HTTPExchange, _ work: APICall) -> HTTPResponse? {
        guard let owner = work.owner else { return HTTPResponse(refusing: .internalTrouble) }
        end(exchange)
        budget.chargePage(to: owner.name, now: arrivals.turnBegan)
        return console.serve(report, exchange, to: owner)
    }

    /// Decodes the body and charges its growth to the caller's account. Returns the refusal if that fails.
    private func decodeBody(of exchange: HTTPExchange, _ work: APICall) -> HTTPResponse? {
        guard let name = work.owner?.name else { return nil }
        do throws(Fault) {
            try exchange.decodeBody(isText: !work.call.hasEnvelope)
        } catch {
            budget.chargeUndecodable(bytes: min(work.call.bodyBytesMax, 4 << 20), to: name, now: arrivals.turnBegan)
            return HTTPResponse(refusing: error.code, error.detail)
        }
        if work.call.takesRecords, let refusal = reserve(exchange.request.body.count, for: work) {
            budget.chargeFailedUpload(bytes: exchange.request.body.count, to: name, now: arrivals.turnBegan)
            return refusal
        }
        let growth = exchange.request.body.count - work.bytes
        guard growth > 0 else { return nil }
        work.bytes += growth
        bytes += growth
        accounts[name]?.bytes += growth
        return nil
    }

    /// Checks a token again when its request is complete: it may have expired, been revoked or been given another role
    /// while the body was arriving. Reports and returns the fault, if there is one.
    private func recheck(_ token: CredentialDigest?, of former: AccessTokens.Owner, _ exchange: HTTPExchange) -> Fault?
    {
        guard let tokens else { return nil }
        let fault: Fault
        switch token.map({ tokens.owner(of: $0) }) ?? .failure(Fault(.tokenUnknown)) {
        case .success(let current):
            if current == former { return nil }
            fault = Fault(.tokenUnknown, "The token's name or role changed during the request")
        case .failure(let found): fault = found
        }
        exchange.isKnown = false
        node.refused(fault, exchange.address)
        return fault
    }

    /// Passes a request's valid items to the core. Returns nil if the response follows later, or the response itself if
    /// no item is valid or the core's mailbox is full.
    private func ask(_ items: [APIRequest.Item], _ exchange: HTTPExchange, _ work: APICall) -> HTTPResponse? {
        guard let owner = work.owner else { return HTTPResponse(refusing: .internalTrouble) }
        let caller = HTTPCaller(owner: owner, address: exchange.address, sinceMilliseconds: arrivals.earliest)
        work.items = items
        work.caller = caller
        work.askedAt = arrivals.turnBegan
        if work.call.hasLines { batches.begin(lines: items.count, of: owner.name) }
        work.isWrapped = work.call.hasLines && BatchBody.isWrapped(exchange.request.body)
        work.preference = WaitPreference(exchange.request)
        work.first = lastNumber + 1
        lastNumber += Int64(items.count)
        var requests: [ListenerRequest] = []
        for item in items {
            switch item {
            case .success(let message):
                let isQueued = !held.isEmpty && mayHold(owner.name) && held.queue(message, now: work.askedAt)
                if !isQueued { requests.append(.message(message, caller)) }
                work.left += 1
                work.responses.append(nil)
            case .failure(let refused): work.responses.append(refused.response)
            }
        }
        guard work.left > 0 else { return work.response }
        guard node.asked.post(requests) else { return HTTPResponse(refusing: .overloaded, retryMilliseconds: 1000) }
        for (index, response) in work.responses.enumerated() where response == nil {
            waiting[work.first + Int64(index)] = exchange
        }
        return nil
    }

    /// Passes the next batches of a bulk upload to the core. Returns the HTTP response once it is finished, or else
    /// nil.
    private func advanceUpload(_ exchange: HTTPExchange, _ work: APICall) -> HTTPResponse? {
        guard let owner = work.owner else { return HTTPResponse(refusing: .internalTrouble) }
        let caller = HTTPCaller(owner: owner, address: exchange.address, sinceMilliseconds: arrivals.earliest)
        work.deadline = arrivals.turnBegan + APICall.timeoutMilliseconds
        while let message = work.upload?.next(sequence: lastNumber + 1, now: arrivals.turnBegan) {
            lastNumber += 1
            if node.asked.post([.message(message, caller)]) {
                waiting[lastNumber] = exchange
            } else {
                work.upload?.handle(
                    .nack(Nack(.overloaded, sequence: lastNumber, retryMilliseconds: 1000)), now: arrivals.turnBegan)
            }
        }
        guard work.upload?.isFinished == true else { return nil }
        let response = work.response
        if (400..<500).contains(response.status) {
            budget.chargeFailedUpload(bytes: work.bytes, to: owner.name, now: arrivals.turnBegan)
        }
        return response
    }

    func end(_ exchange: HTTPExchange) {
        if let visit = exchange.note as? ConsoleSite.Visit { console.end(exchange, visit) }
        guard let work = exchange.note as? APICall else { return }
        exchange.note = nil
        forget(work)
        changes.end(exchange)
        guard let name = work.owner?.name else { return }
        if work.call.hasLines { batches.end(lines: work.items.count, of: name) }
        bytes -= work.bytes
        if let index = accounts.index(forKey: name) {
            accounts.values[index].connections -= 1
            accounts.values[index].bytes -= work.bytes
            if accounts.values[index].connections == 0 { accounts.remove(at: index) }
        }
        guard exchange.stream != nil else { return }
        watchers[name]?.removeAll { $0.exchange === exchange }
        if watchers[name]?.isEmpty == true { watchers[name] = nil }
    }

    private func forget(_ work: APICall) {
        for number in work.upload?.awaited ?? [] { waiting[number] = nil }
        for index in work.responses.indices where work.left > 0 && work.responses[index] == nil {
            waiting[work.first + Int64(index)] = nil
        }
    }

    // MARK: Responses

    /// Routes a message from the core for the caller `name` to the request or receipt stream that awaits it. With
    /// `isFinal`, a refusal goes to the client instead of being held for a retry.
    func handle(_ message: GatewayMessage, for name: String, isFinal: Bool = false) {
        guard let number = message.sequence else {
            if case .receipt = message { keep(message, for: name) }
            return
        }
        if ConsoleSite.asked(number) { return console.handle(message, number) }
        if ChangesSite.asked(number) { return changes.handle(message, number) }
        if OutcomeSite.asked(number) { return outcomes.handle(message, number, now: arrivals.turnBegan) }
        guard let exchange = waiting.removeValue(forKey: number), let work = exchange.note as? APICall else { return }
        if work.upload != nil {
            work.upload?.handle(message, now: arrivals.turnBegan)
            if let response = advanceUpload(exchange, work) { exchange.respond(response) }
            return
        }
        var arrivedAt: Int64? { !isFinal && mayHold(name) ? work.askedAt : nil }
        if held.isAffected(by: message), let request = work.request(number),
            held.hold(request, after: message, arrivedAt: arrivedAt, now: arrivals.turnBegan)
        {
            waiting[number] = exchange
            return
        }
        work.record(message, number)
        if case .nack(let nack) = message {
            budget.charge(
                nack, bytes: exchange.request.body.count / work.items.count, to: name, now: arrivals.turnBegan)
        }
        work.left -= 1
        if work.left == 0 { outcomes.respond(exchange, work, now: arrivals.turnBegan) }
    }

    private func mayHold(_ name: String) -> Bool { accounts[name]?.connections ?? 0 <= Self.heldRequestsMax }

    /// Sends the requests in `held` whose retry is due to the core again, and refuses those that can wait no longer.
    func releaseHeld(now: Int64) {
        guard now >= held.nextDeadline ?? .max else { return }
        func call(_ number: Int64?) -> APICall? { number.flatMap { waiting[$0]?.note as? APICall } }
        let unanswered: [ProducerMessage] = waiting.keys.compactMap { call($0)?.request($0) }
        var (due, refused) = held.release(unanswered: unanswered, now: now)
        for number in due {
            guard let request = call(number)?.request(number), let caller = call(number)?.caller else { continue }
            if node.asked.post([.message(request, caller)]) { continue }
            refused.append(Nack(.overloaded, sequence: number, retryMilliseconds: 1000))
        }
        for nack in refused { handle(.nack(nack), for: call(nack.sequence)?.owner?.name ?? "", isFinal: true) }
    }

    // MARK: Receipts

    private func follow(_ exchange: HTTPExchange, _ work: APICall, after id: String) {
        let name = work.owner?.name ?? ""
        let memory = memories[name] ?? ReceiptMemory(run: run)
        let feed = watchers[name]?.first?.stream.feed ?? HTTPFeed(room: Self.receiptBytesMax)
        let stream = exchange.startStream(contentType: "text/event-stream", memory.beginning(after: id), feed: feed)
        watchers[name, default: []].append(Watcher(exchange: exchange, stream: stream, owner: work.owner))
    }

    private func keep(_ receipt: GatewayMessage, for name: String) {
        if memories[name] == nil, memories.count >= Self.memoriesMax {
            let idle = memories.keys.first { watchers[$0] == nil }
            if let idle { memories[idle] = nil }
        }
        let event = memories[name, default: ReceiptMemory(run: run)].add(receipt)
        write(event, to: watchers[name] ?? [])
    }

    private func write(_ bytes: [UInt8], to watchers: [Watcher]) {
        watchers.first?.stream.feed.write(bytes, to: watchers.lazy.map(\.stream))
    }

    // MARK: Time

    /// Tells the core which callers' tokens expire soon, if that has changed.
    private func checkEnds(now: Int64) {
        guard let tokens, now >= endsPollAt else { return }
        endsPollAt = now + Self.endsPollMilliseconds
        let wall = Clock.wallMilliseconds()
        let ending = tokens.table.ending(before: wall + Self.endsAheadMilliseconds, nowMilliseconds: wall)
        if ending != endingTokens, node.asked.post([.endingTokens(ending)]) { endingTokens = ending }
    }

    /// Times out unanswered requests, reloads changed tokens, and ends streams whose token is no longer valid.
    func check(now: Int64) {
        reloadTokens()
        checkEnds(now: now)
        console.check(now: now)
        budget.forgetSettled(now: now)
        let late = waiting.values.filter { exchange in
            (exchange.note as? APICall).map { $0.deadline < now } ?? true
        }
        for exchange in late {
            guard let work = exchange.note as? APICall else { continue }
            forget(work)
            exchange.respond(work.response)
        }
        let isPulse = now >= pulseAt
        if isPulse { pulseAt = now + Self.pulseMilliseconds }
        for own in watchers.values {
            for watcher in own where !isStill(watcher.owner, watcher.exchange) { watcher.stream.end() }
            if isPulse { write(ReceiptMemory.pulse, to: own) }
        }
        changes.check(now: now, isPulse: isPulse) { isStill($0, $1) }
    }

    /// Whether a stream may continue: its token must still be valid, with the same name and role.
    private func isStill(_ owner: AccessTokens.Owner?, _ exchange: HTTPExchange) -> Bool {
        guard let tokens else { return true }
        return exchange.bearerToken.flatMap { try? tokens.owner(of: $0).get() } == owner
    }
}
