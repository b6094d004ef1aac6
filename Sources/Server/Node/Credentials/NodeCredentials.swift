package import CarillonOverview
package import CarillonWeb
package import Codes
internal import Loops
package import Messaging

/// What a container's node knows about credentials besides its key files. It outlasts restarts within the process.
package final class NodeCredentials: Sendable {
    /// A credential that an empty volume has derived from the cluster secret, and that may have been revoked before.
    package struct Unconfirmed: Sendable {
        /// The compiler does not count the error type of a closure as a use of its import.
        package typealias Failure = Fault

        /// What to log if the peers refuse it.
        let advice: String
        let kind: CredentialReport.Kind
        let digest: CredentialDigest
        /// Stores the verdict on the volume.
        let record: @Sendable (_ isConfirmed: Bool) throws(Failure) -> Void

        package init(
            advice: String, kind: CredentialReport.Kind, digest: CredentialDigest,
            record: @escaping @Sendable (Bool) throws(Failure) -> Void
        ) {
            (self.advice, self.kind, self.digest) = (advice, kind, digest)
            self.record = record
        }
    }

    let gate: CredentialGate
    /// The second CURVE keys of producers and nodes.
    let nextKeys: [Certificate]
    private let pending: Lock<[Unconfirmed]>

    package init(gate: CredentialGate = CredentialGate(), nextKeys: [Certificate] = [], unconfirmed: [Unconfirmed] = [])
    {
        (self.gate, self.nextKeys) = (gate, nextKeys)
        pending = Lock(unconfirmed)
        for credential in unconfirmed { gate[credential.digest] = .unconfirmed }
    }

    /// Includes those that are accepted provisionally.
    var unconfirmed: [Unconfirmed] { pending.withLock { $0 } }

    func apply(_ verdict: CredentialVerdict, to digest: CredentialDigest) {
        guard verdict != .open else { return }
        gate[digest] = verdict == .revoked ? .revoked : nil
        if verdict.isFinal { pending.withLock { $0.removeAll { $0.digest == digest } } }
    }

    func objection(to certificate: Certificate) -> Code? { gate[certificate.digest]?.code(unknown: .keyUnknown) }
}

extension Certificate {
    package var digest: CredentialDigest { CredentialDigest(of: publicKey.description) }
}
