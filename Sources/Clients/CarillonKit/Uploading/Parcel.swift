import Foundation

/// The reports that travel in one request. The server takes them in order, and stops at the first that fails.
struct Parcel {
    private static let reportsMax: Int = 17
    /// A report that has failed so often travels alone, so that it and the others are not blamed for each other.
    private static let sharedFailuresMax: Int = 2

    let first: Outbox.Entry
    let followers: [Outbox.Entry]

    init(single entry: Outbox.Entry) {
        first = entry
        followers = []
    }

    /// Takes as many of `entries` as may share a request, with update tokens first. Nil if there are none.
    init?(combining entries: [Outbox.Entry]) {
        let tokens: [Outbox.Entry] = Self.tokens(among: entries)
        let ordered: [Outbox.Entry] = tokens + entries.filter { !tokens.contains($0) }
        guard let first = ordered.first else { return nil }
        let shared: ArraySlice<Outbox.Entry> = ordered.prefix(Self.reportsMax).prefix {
            $0.report.formerUser == nil && $0.failures ?? 0 < Self.sharedFailuresMax
        }
        self.first = first
        followers = Array(shared.dropFirst())
    }

    /// The update tokens, apart from those behind a sign-out or a choice, on which they may depend.
    static func tokens(among entries: [Outbox.Entry]) -> [Outbox.Entry] {
        entries.prefix { $0.report.formerUser == nil && !$0.report.isChoice }.filter { $0.report.body.token != nil }
    }

    func request(user: String, device: String) throws -> CarillonRequest {
        try first.report.request(user: user, device: device, then: followers.map(\.report))
    }

    /// Whether the server, or something in front of it, may have rejected the request only for having followers.
    func mayBeTooMuch(for response: CarillonResponse) -> Bool {
        !followers.isEmpty && (response.outcome == .intercepted || [400, 413].contains(response.status))
    }

    /// Each report's own response, by its ID. A follower that the JWT does not permit has none, so that it is sent
    /// again with a new JWT.
    func results(in response: CarillonResponse) -> [UUID: CarillonResponse] {
        var results: [UUID: CarillonResponse] = [first.id: response]
        guard response.outcome == .accepted else { return results }
        for (entry, result) in zip(followers, response.followers) where result.status != 403 {
            results[entry.id] = result
        }
        return results
    }
}
