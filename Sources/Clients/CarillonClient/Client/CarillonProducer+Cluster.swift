package import Wire

/// Requests of the command line that concern the whole cluster.
extension CarillonProducer {
    /// Sends a request whose response is a JSON document, and returns that. `make` gets the sequence number.
    package func requestDocument(_ make: @escaping @Sendable (Int64) -> ProducerMessage) async throws(Refusal)
        -> [UInt8]
    {
        let response: GatewayMessage = try await ask(make)
        guard case .nodeStatus(_, let document) = response else { throw unexpected(response) }
        return document
    }

    /// A document with the apps that the caller may use.
    package func apps() async throws(Refusal) -> [UInt8] {
        try await requestDocument {
            var query = DocumentQuery(sequence: $0)
            query.wantsApps = true
            return .nodeStatus(query)
        }
    }

    /// A client for the requests about one member, `document` and `reload`, which this client's node relays to it.
    package func relaying(to node: String) -> CarillonProducer {
        CarillonProducer(transport: { [self] message throws(Refusal) in
            try await ask { sequence in
                switch message {
                case .nodeStatus(var query):
                    query.sequence = sequence
                    query.node = query.node ?? node
                    return .nodeStatus(query)
                case .reload(var reload):
                    reload.sequence = sequence
                    reload.node = node
                    return .reload(reload)
                default: preconditionFailure("only documents and reloads can be relayed to a member")
                }
            }
        })
    }
}
