package import CarillonOverview
package import CarillonWeb
package import Codes
package import Messaging

/// What a container's node knows about credentials besides its key files. It outlasts restarts within the process.
package struct NodeCredentials: Sendable {
    /// A credential that an empty volume has derived from the cluster secret, and that may have been revoked before.
    package struct Unconfirmed: Sendable {
        let variable: String
        let kind: CredentialReport.Kind
        let digest: CredentialDigest
        /// Its counterpart from the next secret, which shares its verdict.
        let next: CredentialDigest?
        /// Stores the verdict on the volume.
        let record: @Sendable (_ isConfirmed: Bool) throws(Fault) -> Void

        package init(
            variable: String, kind: CredentialReport.Kind, digest: CredentialDigest, next: CredentialDigest?,
            record: @escaping @Sendable (Bool) throws(Fault) -> Void
        ) {
            (self.variable, self.kind, self.digest, self.next) = (variable, kind, digest, next)
            self.record = record
        }
    }

    let gate: CredentialGate
    /// The second CURVE keys of producers and nodes.
    let nextKeys: [Certificate]
    private let derived: [Unconfirmed]

    package init(gate: CredentialGate = CredentialGate(), nextKeys: [Certificate] = [], unconfirmed: [Unconfirmed] = [])
    {
        (self.gate, self.nextKeys, derived) = (gate, nextKeys, unconfirmed)
        for credential in unconfirmed { set(.unconfirmed, on: credential) }
    }

    var unconfirmed: [Unconfirmed] { derived.filter { gate[$0.digest] == .unconfirmed } }

    func set(_ hold: CredentialGate.Hold?, on credential: Unconfirmed) {
        gate[credential.digest] = hold
        if let next = credential.next { gate[next] = hold }
    }

    func objection(to certificate: Certificate) -> Code? { gate[certificate.digest]?.code(unknown: .keyUnknown) }
}

extension Certificate {
    package var digest: CredentialDigest { CredentialDigest(of: publicKey.description) }
}
