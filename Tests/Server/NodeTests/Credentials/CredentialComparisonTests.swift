import CarillonAPI
import CarillonOverview
import CarillonWeb
import Codes
import LiveActivity
import Testing

@testable import CarillonNode

@Suite struct CredentialComparisonTests {
    /// Each letter is a token's mark, and a capital is unconfirmed. Nil is a node of 0.7.
    private func report(_ marks: String?) -> CredentialReport {
        let entries: [CredentialReport.Entry]? = marks.map { letters in
            letters.map { .init(owner: "producer.server", mark: $0.lowercased(), isUnconfirmed: $0.isUppercase) }
        }
        return CredentialReport(entries.map { [.token: $0] } ?? [:])
    }

    private func status(_ marks: String?) throws -> JSONValue {
        var status = StatusReport()
        status.credentials = report(marks).byKind
        return try NodeResponse.read(status.bytes).get()
    }

    private func warnings(_ nodes: String?...) throws -> [String] {
        let responses: [NodeResponse] = try nodes.enumerated().map {
            NodeResponse(name: "n\($0 + 1)", result: .success(try status($1)))
        }
        return ClusterHealth(responses).warnings
    }

    @Test func thePeersDecideOnADerivedCredential() throws {
        let rows: [(peers: [String?], isEveryMember: Bool, verdict: CredentialVerdict)] = [
            (["a", "ab"], true, .confirmed), (["a", "A"], false, .confirmed), (["b", ""], true, .revoked),
            (["b", "A"], true, .revoked), (["b", nil], true, .revoked), (["a", "b"], true, .open), ([], false, .open),
            (["A"], false, .open), (["A", "A"], true, .confirmed), ([nil], false, .provisional),
            ([nil, nil], true, .provisional), (["A", nil], true, .provisional), (["a", nil], false, .confirmed),
        ]
        for row in rows {
            let reports: [CredentialReport] = try row.peers.map {
                CredentialReport(status: .init(json: try status($0)))
            }
            #expect(
                CredentialVerdict(of: "a", .token, reports: reports, isEveryMember: row.isEveryMember) == row.verdict,
                "\(row)")
        }
    }

    @Test func aProvisionalCredentialWorksUntilAPeerRefusesIt() {
        let digest = CredentialDigest(of: "a")
        let credentials = NodeCredentials(unconfirmed: [
            NodeCredentials.Unconfirmed(advice: "", kind: .token, digest: digest) { _ in }
        ])
        for verdict in [CredentialVerdict.provisional, .open] {
            credentials.apply(verdict, to: digest)
            #expect(credentials.gate[digest] == nil && credentials.unconfirmed.count == 1)
        }
        credentials.apply(.revoked, to: digest)
        #expect(credentials.gate[digest] == .revoked && credentials.unconfirmed.isEmpty)
    }

    /// Nil is a node of 0.9, and an empty mark a node without the app.
    @Test(arguments: [(CredentialReport.Kind.apnsKey, "APNs"), (.fcmKey, "FCM")])
    func onlyNodesThatReportAProviderKeyAreCompared(kind: CredentialReport.Kind, provider: String) throws {
        func conditions(_ marks: String?...) throws -> [HealthCondition] {
            let responses: [NodeResponse] = try marks.enumerated().map { index, mark in
                var status = StatusReport()
                let entries: [CredentialReport.Entry]? = mark.map {
                    $0.isEmpty ? [] : [.init(owner: "app.a", mark: $0)]
                }
                status.credentials = CredentialReport(entries.map { [kind: $0] } ?? [:]).byKind
                return NodeResponse(name: "n\(index + 1)", result: .success(try NodeResponse.read(status.bytes).get()))
            }
            return ClusterHealth(responses).conditions.filter { $0.about.hasPrefix("app.a") }
        }
        #expect(try conditions("x", "x", nil, "").isEmpty)
        let found: [HealthCondition] = try conditions("x", "x", "y", nil)
        #expect(found.map(\.code) == [.providerKeysDiffer] && !Code.providerKeysDiffer.isUnhealthy)
        #expect(
            found.first?.text == "the nodes use different \(provider) keys for [app.a]: one on n1, n2; another on n3")
    }

    @Test func aDifferenceIsAWarningThatNamesTheNodes() throws {
        #expect(try warnings("ab", "bA", nil) == [])
        #expect(try warnings("a", "a", "") == ["the HTTP token of [producer.server] is missing on n3"])
        #expect(try warnings("ab", "a", "a") == ["the HTTP token of [producer.server] differs between n1 and n2, n3"])
    }
}
