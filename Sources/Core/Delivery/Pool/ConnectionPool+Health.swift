import CarillonPrimitives

/// Judges connections by their responses, and replaces degraded ones.
extension ConnectionPool {
    // MARK: Responses

    func consider(_ verdict: Verdict, _ at: Int, _ now: Moment) {
        let id = connections[at].id
        if let trusted = connections[at].weigh(verdict, penaltyMax: settings.penaltyMax) {
            effects.append(.report(trusted ? .trusted(id) : .distrusted(id)))
        }
        if verdict.provesCredentials {
            connections[at].isProven = true
            failures = 0
            if circuit.noteAccepted() { effects.append(.report(.credentialsAccepted)) }
        }
        if verdict.isServed {
            noteServed(at, now)
        } else if verdict.pace == .serverError {
            blame(at, .serverErrors, verdict.response, now)
        } else {
            connections[at].health.end(now, settings)
        }
        if verdict.reaction == .signAgain {
            noteProblem("APNs refuses the provider token: \(verdict.response.text)", now)
        }
        if verdict.closesConnection, connections[at].isOpen { drain(at, now) }
        if case .configuration(let reach) = verdict.reaction {
            noteProblem("APNs refuses: \(verdict.response.text)", now)
            if reach == .credentials { refuse(verdict.response.text, now, atOnce: false) }
        }
    }

    /// Stops sending if the reason in a GOAWAY blames the credentials. APNs may report a bad certificate only there
    /// (Docs/APNs.md 1.4).
    func considerGoAway(_ reason: Reason, _ now: Moment) {
        let verdict = ResponseClassifier.classify(.device, ProviderResponse(status: 400, reason: reason))
        guard case .configuration(.credentials) = verdict.reaction else { return }
        refuse(reason.text, now, atOnce: true)
    }

    func refuse(_ reason: String, _ now: Moment, atOnce: Bool) {
        guard let wait = circuit.refused(now, at: atOnce, settings: settings, random: &random) else { return }
        counters.refusals += 1
        effects.append(.report(.credentialsRefused(reason: reason, retryInMilliseconds: wait)))
        noteProblem("APNs refuses the credentials: \(reason)", now)
        // Test the credentials on a new connection, but back off so as not to reconnect every few seconds for days.
        guard now.bootMilliseconds >= replaceNotBefore else { return }
        pauseReplacement(now)
        drainAll(now)
    }

    // MARK: Degraded connections

    private func noteServed(_ at: Int, _ now: Moment) {
        guard connections[at].serve(now, settings) else { return }
        if replacementsSinceHealthy > 0, connections[at].health.servedInARow >= settings.proofOfHealth {
            replacementsSinceHealthy = 0
            replaceNotBefore = .min
        }
        servedAt = now.bootMilliseconds
        if problem != nil { problem = nil }
    }

    /// Refunds a connection to the rate limit on new ones (`churn`) if it has served `proofOfHealth` requests, because
    /// only unused connections look like an attack to APNs.
    func refundOpening(_ at: Int, _ now: Moment) {
        guard connections[at].claimRefund(settings), now.bootMilliseconds >= nextRefundAt else { return }
        nextRefundAt = now.bootMilliseconds + settings.refundIntervalMilliseconds
        churn.refill(bootMilliseconds: now.bootMilliseconds)
        churn.give()
    }

    /// Counts a failed request against the connection at index `at`, and replaces the connection if it is degraded.
    func blame(_ at: Int, _ degradation: Degradation, _ response: ProviderResponse?, _ now: Moment) {
        // A draining or closing connection needs no diagnosis.
        guard connections[at].isOpen else { return connections[at].health.end(now, settings) }
        connections[at].health.fail(degradation, now, settings)
        noteProblem(response.map { "APNs answers \($0.named(now: now))" } ?? degradation.problem, now)
        examine(at, response?.text, now)
    }

    func noteProblem(_ reason: String, _ now: Moment, metRequests: Bool = true) {
        let former = problem.flatMap { $0.isRecent(bootMilliseconds: now.bootMilliseconds) ? $0 : nil }
        problem = PoolProblem(
            sinceBootMilliseconds: former?.sinceBootMilliseconds ?? now.bootMilliseconds, reason: reason,
            lastBootMilliseconds: now.bootMilliseconds, metRequests: metRequests || former?.metRequests == true)
    }

    /// Checks whether an open connection is degraded, and replaces it if another may be opened now.
    func examine(_ at: Int, _ response: String?, _ now: Moment) {
        guard connections[at].isOpen, !circuit.isOpen, !isShuttingDown else { return }
        guard let degradation = connections[at].diagnose(now, settings) else { return }
        noteProblem(problem?.reason ?? degradation.problem, now)
        refundOpening(at, now)
        churn.refill(bootMilliseconds: now.bootMilliseconds)
        guard mayReplaceAt <= now.bootMilliseconds else { return }
        pauseReplacement(now)
        counters.replaced[Int(degradation.rawValue)] += 1
        effects.append(.report(.replaced(connections[at].id, degradation, response: response)))
        connections[at].givenUpAt = now.bootMilliseconds
        drain(at, now)
        closeIfDrained(connections[at].id)
    }

    private func pauseReplacement(_ now: Moment) {
        replacementsSinceHealthy = min(replacementsSinceHealthy + 1, 64)
        replaceNotBefore =
            now.bootMilliseconds + settings.replacement.delay(failures: replacementsSinceHealthy, random: &random)
    }

    /// When a degraded connection may be replaced. A poor connection is better than none, so the rate limit must allow
    /// two new connections: the replacement and one more.
    private var mayReplaceAt: Int64 { max(replaceNotBefore, connectNotBefore, churn.nextAt(2)) }

    func healthDeadline(_ connection: PooledConnection) -> Int64? {
        guard !circuit.isOpen, !isShuttingDown else { return nil }
        return connection.degradation == nil ? connection.health.deadline(settings) : mayReplaceAt
    }

    /// When to close a replaced connection so that its remaining requests are retried; nil until another connection has
    /// served a request.
    func takeBackDeadline(_ connection: PooledConnection) -> Int64? {
        guard let givenUpAt = connection.givenUpAt, servedAt > givenUpAt else { return nil }
        return givenUpAt + settings.takeBackAfterMilliseconds
    }
}
