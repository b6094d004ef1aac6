internal import CarillonAPI
internal import CarillonPages
internal import Codes
internal import Wire

/// Reports to the event log the refusals that HTTP callers get, whether the core or this thread has made them.
extension APISite {
    func willSend(_ response: HTTPResponse, for exchange: HTTPExchange) {
        guard let work = exchange.note as? APICall else { return reportEarly(response, exchange) }
        guard response.refusal != nil || work.call.hasLines || work.call.hasEnvelope, let owner = work.owner else {
            return
        }
        if work.items.isEmpty, let nack = response.refusal {
            node.requestRefused(nack, work.refusedSubject ?? work.call.subject, owner.name)
        }
        var latest: [Key: (line: Int, nack: Nack, subject: RequestSubject)] = [:]
        for (line, (item, own)) in zip(work.items, work.responses).enumerated() {
            let unanswered: Nack? = own == nil ? response.refusal ?? Nack(.noAnswer, sequence: nil) : nil
            guard let nack = own?.refusal ?? unanswered else { continue }
            let subject: RequestSubject =
                switch item {
                case .success(let request): RequestSubject.of(request)
                case .failure(let refused): refused.subject ?? work.call.subject
                }
            node.requestRefused(nack, subject, owner.name)
            if let key = subject.key { latest[key.base] = (line, nack, subject) }
        }
        guard !latest.isEmpty else { return }
        // The lines of a batch share their time, so only their order says which call was a name's last.
        for (line, (item, own)) in zip(work.items, work.responses).enumerated().reversed() {
            guard let own, own.refusal == nil, case .success(let request) = item, case .publish = request,
                let key = RequestSubject.of(request).key, let refusal = latest.removeValue(forKey: key.base)
            else { continue }
            node.refusalOrdered(refusal.nack, refusal.subject, owner.name, line > refusal.line)
        }
    }

    /// Reports a request that was refused for its header. Nothing that an unauthenticated caller wrote is recorded.
    private func reportEarly(_ response: HTTPResponse, _ exchange: HTTPExchange) {
        let request: HTTPRequest = exchange.request
        guard let nack = response.refusal, !Page.serves(request.target) else { return }
        let subject: RequestSubject? = try? APIRequest.find(method: request.method, target: request.target).get()
            .subject
        let name: String? = try? owner(of: exchange, exchange.bearerToken).get().name
        // Browsers and scanners ask for paths that do not exist.
        guard subject != nil || name?.isEmpty == false else { return }
        let anonymous = RequestSubject(command: subject?.command ?? "")
        node.requestRefused(nack, name == nil ? anonymous : subject ?? anonymous, name ?? "")
    }
}
