/// The certificate that a client showed in the handshake, as far as APNs judges it (Docs/APNs.md 2.3). Signature and
/// dates are checked outside, because that needs cryptography.
package struct ClientCertificate: Hashable, Sendable {
    /// Whether it was issued by the authority that APNs trusts, is in force, and lists topics.
    package var isValid: Bool
    /// Environments it is for.
    package var environments: [Environment]
    /// Topics it lists, which are all it can send to.
    package var topics: [String]

    /// Describes a checked certificate.
    package init(isValid: Bool, environments: [Environment], topics: [String]) {
        self.isValid = isValid
        self.environments = environments
        self.topics = topics
    }

    /// Why APNs rejects the certificate in `environment`; nil if it is accepted.
    func problem(in environment: Environment) -> SimulatedReason? {
        guard isValid else { return .badCertificate }
        return environments.contains(environment) ? nil : .badCertificateEnvironment
    }
}
