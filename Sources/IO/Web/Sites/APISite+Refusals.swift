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
        for (item, own) in zip(work.items, work.responses) {
            let unanswered: Nack? = own == nil ? response.refusal ?? Nack(.noAnswer, sequence: nil) : nil
            guard let nack = own?.refusal ?? unanswered else { continue }
            switch item {
            case .success(let request): node.requestRefused(nack, RequestSubject.of(request), owner.name)
            case .failure(let refused): node.requestRefused(nack, refused.subject ?? work.call.subject, owner.name)
            }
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
