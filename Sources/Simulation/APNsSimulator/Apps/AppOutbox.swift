internal import LiveActivity

/// The requests that an app has yet to get through. They are sent one at a time, in order.
struct AppOutbox {
    private static let backoffMillisecondsMax: Int64 = 8_000

    private var pending: [AppRequest] = []
    /// For each subject, the last request with a final response, and when it was accepted.
    private var settled: [String: (request: AppRequest, acceptedAt: Int64?)] = [:]
    private var problems: [(subject: String, text: String)] = []
    private var isSending: Bool = false
    private var retryAt: Int64 = 0
    private var backoff: Int64 = 0

    var count: Int { pending.count }
    var lastAcceptedAt: Int64? { settled.values.compactMap(\.acceptedAt).max() }
    /// The latest failure that no later success has made up for.
    var problem: String? { problems.last?.text }

    mutating func put(_ request: AppRequest) {
        pending.removeAll { $0.subject == request.subject }
        pending.append(request)
    }

    mutating func putIfChanged(_ request: AppRequest) {
        if !contains(request) { put(request) }
    }

    /// Whether this is the latest request of its subject, be it pending or settled.
    func contains(_ request: AppRequest) -> Bool {
        (pending.first { $0.subject == request.subject } ?? settled[request.subject]?.request) == request
    }

    func hasPending(besides request: AppRequest?) -> Bool { pending.contains { $0 != request } }

    /// Whether another request of this subject is pending.
    func holdsOutdated(_ request: AppRequest) -> Bool {
        pending.contains { $0.subject == request.subject && $0 != request }
    }

    func acceptanceTime(of request: AppRequest) -> Int64? {
        settled[request.subject].flatMap { $0.request == request ? $0.acceptedAt : nil }
    }

    mutating func removeAll() {
        pending = []
        problems = []
    }

    /// Returns the request to send now, if any. Call `finish` with its response.
    mutating func begin(now: Int64) -> AppRequest? {
        guard !isSending, now >= retryAt, let request = pending.first else { return nil }
        isSending = true
        return request
    }

    mutating func finish(_ request: AppRequest, _ response: NodeLink.Response, now: Int64) {
        isSending = false
        problems.removeAll { $0.subject == request.subject }
        if !response.isAccepted { problems.append((request.subject, "POST \(request.path): \(response.problem)")) }
        guard response.isTemporary else {
            pending.removeAll { $0 == request }
            settled[request.subject] = (request, response.isAccepted ? now : nil)
            backoff = 0
            return
        }
        backoff = min(max(1_000, 2 * backoff), Self.backoffMillisecondsMax)
        retryAt = now + backoff
        if request.mayWait, pending.contains(request) { put(request) }
    }
}
