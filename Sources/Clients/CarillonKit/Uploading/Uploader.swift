import Foundation

/// Sends the outbox one request at a time, so that an old token cannot overtake a new one, and retries with backoff.
@MainActor final class Uploader {
    private static let delayMax: TimeInterval = 300
    /// After so many intercepted rounds the delay grows further, since a relay that refuses with a page never relents.
    private static let usualInterceptedRounds: Int = 10
    private static let interceptedDelayMax: TimeInterval = 3600
    /// Failures that say nothing about the request.
    private static let offlineCodes: [URLError.Code] = [.notConnectedToInternet, .cannotFindHost, .cannotConnectToHost]
    private let transport: Transport
    /// Whether the transport leads to the phone listener. A relay checks and forwards only single reports.
    private let isDirect: Bool
    private let phone: any Phone
    private let store: Store
    private let refresh: @MainActor () -> Void
    private let onResponse: @MainActor (Report, CarillonResponse) async -> Void
    private let onError: @MainActor (any Error) -> Void
    private var task: Task<Void, Never>?
    /// The user whose request is under way.
    private var sender: String?
    private var backoff: TimeInterval = 1
    private var interceptedRounds: Int = 0
    private var latestRetry: Int = 0
    private var isThrottled: Bool = false
    /// Whether a combined request was rejected, so that reports go singly until the outbox is empty.
    private var isCautious: Bool = false

    /// `refresh` brings the outbox up to date and saves it. It is called before and after each request.
    /// `onResponse` gets the final responses to the reports of the current user.
    init(
        transport: @escaping Transport, isDirect: Bool, phone: any Phone, store: Store,
        refresh: @escaping @MainActor () -> Void,
        onResponse: @escaping @MainActor (Report, CarillonResponse) async -> Void,
        onError: @escaping @MainActor (any Error) -> Void
    ) {
        self.isDirect = isDirect
        self.phone = phone
        self.store = store
        self.transport = transport
        self.refresh = refresh
        self.onResponse = onResponse
        self.onError = onError
    }

    /// Whether reports that are queued together will share a request.
    var combines: Bool { isDirect && !isCautious }

    /// Whether a request of the current user is under way.
    var awaitsResponse: Bool { sender != nil && sender == store.state.user }

    /// Sends at once, even during a backoff, because the app may soon be suspended. `Retry-After` defers all but a new
    /// update token.
    func begin() {
        guard task == nil, !isThrottled || nextParcel() != nil else { return }
        task = Task {
            repeat { refresh() } while await sendNext()
            task = nil
            // Remove the cards that arrived during a request which has failed, since they may be the former user's.
            if store.state.isSignedOut { refresh() }
        }
    }

    /// Waits until the outbox is empty or the rest must be retried later.
    func finish() async { await task?.value }

    private func nextParcel() -> Parcel? {
        let open: [Outbox.Entry] = store.state.sendable.filter { $0.isPassed != true }
        if isThrottled { return Parcel.tokens(among: open).first(where: \.isUntriedToken).map(Parcel.init(single:)) }
        return combines ? Parcel(combining: open) : open.first.map(Parcel.init(single:))
    }

    /// Returns whether to look for another request at once.
    private func sendNext() async -> Bool {
        if store.state.sendable.isEmpty { isCautious = false }
        guard let parcel = nextParcel(), let user = parcel.first.report.formerUser ?? store.state.user else {
            if !store.state.sendable.isEmpty, !isThrottled { endRound(after: nil) }
            return false
        }
        let order: [Outbox.Entry] = store.state.sendable
        let response: CarillonResponse
        do {
            sender = user
            defer { sender = nil }
            response = try await transport(parcel.request(user: user, device: store.state.device))
        } catch {
            return goesOn(afterFailureOf: parcel.first, user: user, nil, error) || isThrottled
        }
        if parcel.mayBeTooMuch(for: response) {
            isCautious = true
            return true
        }
        // In the outbox's order, or a start token would make it repeat the update token that has passed it.
        let results: [UUID: CarillonResponse] = parcel.results(in: response)
        let answered: [(entry: Outbox.Entry, result: CarillonResponse)] = order.compactMap { entry in
            results[entry.id].map { (entry, $0) }
        }
        for (entry, result) in answered where result.outcome == .accepted {
            store.state.outbox.settle(entry.id, isAccepted: true, now: phone.now)
            backoff = 1
            interceptedRounds = 0
            await pass(result, to: entry.report, of: user)
        }
        guard let (entry, result) = answered.first(where: { $0.result.outcome != .accepted }) else { return true }
        do { try result.check(method: "POST", path: entry.report.path) } catch {
            guard goesOn(afterFailureOf: entry, user: user, result, error) else { return isThrottled }
        }
        if result.outcome == .refused { await pass(result, to: entry.report, of: user) }
        return true
    }

    private func pass(_ response: CarillonResponse, to report: Report, of user: String) async {
        if report.formerUser == nil, user == store.state.user { await onResponse(report, response) }
    }

    /// Reports a failure, drops the report if that is final, and returns whether the next one can be sent at once.
    private func goesOn(
        afterFailureOf entry: Outbox.Entry, user: String, _ response: CarillonResponse?, _ error: any Error
    ) -> Bool {
        onError((error as? DirectConnection.MissingToken)?.cause ?? error)
        guard response?.outcome == .refused || lacksCredentials(ofFormer: user, response, error) else {
            return continues(after: entry, response, error)
        }
        store.state.outbox.settle(entry.id, isAccepted: false, now: phone.now)
        return true
    }

    /// The app cannot speak for a former user any more. Registering the start token again signs that user out.
    private func lacksCredentials(ofFormer user: String, _ response: CarillonResponse?, _ error: any Error) -> Bool {
        guard user != (store.state.user ?? user) else { return false }
        guard let response else { return error is DirectConnection.MissingToken }
        return response.status == 401 && response.outcome == .unavailable
    }

    /// Notes a failure that is not final, and returns whether the next report can be sent at once.
    private func continues(after entry: Outbox.Entry, _ response: CarillonResponse?, _ error: any Error) -> Bool {
        let isOffline: Bool = (error as? URLError).map { Self.offlineCodes.contains($0.code) } ?? false
        guard !isOffline, store.state.outbox.noteFailure(of: entry.id, response?.outcome, now: phone.now),
            store.state.sendable.contains(where: { $0.isPassed != true })
        else {
            endRound(after: response)
            return false
        }
        guard let retryAfter = response?.retryAfter else { return true }
        scheduleRetry(notBefore: retryAfter)
        return false
    }

    private func endRound(after response: CarillonResponse?) {
        let hasTriedAll: Bool = store.state.sendable.allSatisfy { $0.isPassed == true }
        interceptedRounds = hasTriedAll && response?.outcome == .intercepted ? interceptedRounds + 1 : 0
        store.state.outbox.beginRound()
        scheduleRetry(notBefore: response?.retryAfter)
    }

    private func scheduleRetry(notBefore retryAfter: TimeInterval?) {
        let limit = interceptedRounds > Self.usualInterceptedRounds ? Self.interceptedDelayMax : Self.delayMax
        let delay = min(limit, max(backoff, retryAfter ?? 0)) * phone.random(in: 1...1.5)
        backoff = min(limit, backoff) * 2
        isThrottled = retryAfter != nil
        latestRetry += 1
        phone.after(delay) { [weak self, retry = latestRetry] in
            guard let self, retry == latestRetry else { return }
            isThrottled = false
            begin()
        }
    }
}
