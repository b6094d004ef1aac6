internal import CarillonAPI

/// Adds `/ready` to the API or the phone listener, for platforms that probe only the port that has the traffic.
///
/// Threads: the web loop's.
final class ReadySite: HTTPHandler {
    private let probes: ProbeSite
    private let others: any HTTPHandler

    init(_ probes: ProbeSite, beside others: any HTTPHandler) {
        self.probes = probes
        self.others = others
    }

    func begin(_ exchange: HTTPExchange) -> HTTPOpening { site(exchange).begin(exchange) }
    func handle(_ exchange: HTTPExchange) -> HTTPResponse? { site(exchange).handle(exchange) }
    func end(_ exchange: HTTPExchange) { site(exchange).end(exchange) }

    func willSend(_ response: HTTPResponse, for exchange: HTTPExchange) {
        site(exchange).willSend(response, for: exchange)
    }

    private func site(_ exchange: HTTPExchange) -> any HTTPHandler {
        let target: String = exchange.request.target
        return target.utf8.starts(with: Probe.ready.rawValue.utf8) && Probe(target: target) == .ready ? probes : others
    }
}
