/// Checks of a connection's idle time, its client certificate and a request's provider token.
extension SimulatedAPNs {
    private static let tokenAgeSecondsMax: Int64 = 3600

    func checkIdle(_ inquiry: Inquiry) throws(SimulatedRefusal) {
        guard rules.idleIsAnswered, let limit = rules.idleMilliseconds, inquiry.idleMilliseconds >= limit else {
            return
        }
        throw SimulatedRefusal(.idleTimeout)
    }

    func checkCertificate(_ inquiry: Inquiry) throws(SimulatedRefusal) {
        if let problem = inquiry.certificate?.problem(in: rules.environment) { throw SimulatedRefusal(problem) }
    }

    func checkProviderToken(_ inquiry: inout Inquiry) throws(SimulatedRefusal) {
        guard inquiry.certificate == nil else { return }
        switch inquiry.request.credential {
        case .missing: throw SimulatedRefusal(.missingProviderToken)
        case .malformed: throw SimulatedRefusal(.invalidProviderToken)
        case .token(let token):
            guard token.verdict == .good, let key = keys[token.keyID], key.teamID == token.teamID
            else { throw SimulatedRefusal(.invalidProviderToken) }
            inquiry.key = key
        }
    }

    func checkKeyScope(_ inquiry: Inquiry) throws(SimulatedRefusal) {
        guard let key = inquiry.key else { return }
        guard key.serves(rules.environment) else { throw SimulatedRefusal(.badEnvironmentKeyIDInToken) }
        guard let first = connections[inquiry.request.id.connection]?.firstKey else { return }
        guard key.mixes(with: first) else { throw SimulatedRefusal(.unrelatedKeyIDInToken) }
    }

    func checkTokenAge(_ inquiry: Inquiry) throws(SimulatedRefusal) {
        guard let token = inquiry.providerToken else { return }
        let age = inquiry.now / 1000 - token.issuedAtSeconds
        if age > Self.tokenAgeSecondsMax { throw SimulatedRefusal(.expiredProviderToken) }
        if age < -Self.tokenAgeSecondsMax { throw SimulatedRefusal(.invalidProviderToken) }
    }

    func checkTokenUpdates(_ inquiry: Inquiry) throws(SimulatedRefusal) {
        guard let token = inquiry.providerToken,
            let connection = connections[inquiry.request.id.connection], let serial = connection.tokenSerial,
            serial != token.serial
        else { return }
        if inquiry.now - connection.tokenSinceMilliseconds < rules.tokenUpdateMilliseconds {
            throw SimulatedRefusal(.tooManyProviderTokenUpdates)
        }
    }

    /// The token passed: the connection remembers it, and may have all its streams once this request is answered.
    mutating func acceptToken(_ inquiry: Inquiry) {
        guard let token = inquiry.providerToken else { return }
        let number = inquiry.request.id.connection
        if connections[number]?.tokenSerial != token.serial {
            connections[number]?.tokenSerial = token.serial
            connections[number]?.tokenSinceMilliseconds = inquiry.now
        }
        if connections[number]?.firstKey == nil { connections[number]?.firstKey = inquiry.key }
    }
}
