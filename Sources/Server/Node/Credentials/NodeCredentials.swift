package import CarillonConfiguration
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
            self.advice = advice
            self.kind = kind
            self.digest = digest
            self.record = record
        }
    }

    /// The second values of a rotation.
    package struct Seconds: Sendable {
        package var tokens: [CallerCredential] = []
        /// By the digest of the secret that they accompany.
        package var phoneKeys: [CredentialDigest: [PhoneKey]] = [:]
        /// The CURVE keys of producers and nodes.
        package var keys: [Certificate] = []

        package init() {}
    }

    /// The variables whose values have changed, and the files that could not take effect.
    package typealias Changes = (variables: [String], warnings: [Fault])

    /// Reads the credentials' files again. With a `node`, it also applies any changes and then calls `confirm`. If
    /// anything fails, they are undone.
    package typealias Reread =
        @Sendable (Settings, _ node: NodeCredentials?, _ confirm: () throws(Unconfirmed.Failure) -> Void)
        throws(Unconfirmed.Failure) -> Changes

    let gate: CredentialGate
    let reread: Reread
    /// The admins of the extra configuration, which is the same on every host. Others may be a host's own.
    let sharedAdmins: Set<String>
    private let curve: Lock<(next: [Certificate], callers: AllowList?)>
    private let pending: Lock<[Unconfirmed]>

    package init(
        seconds: Seconds = Seconds(), unconfirmed: [Unconfirmed] = [], sharedAdmins: Set<String> = [],
        reread: @escaping Reread = { _, _, _ in ([], []) }
    ) {
        gate = CredentialGate(nextTokens: seconds.tokens, nextPhoneKeys: seconds.phoneKeys)
        curve = Lock((seconds.keys, nil))
        self.reread = reread
        self.sharedAdmins = sharedAdmins
        pending = Lock(unconfirmed)
        for credential in unconfirmed { gate[credential.digest] = .unconfirmed }
    }

    var nextKeys: [Certificate] { curve.withLock { $0.next } }

    func attach(callers: AllowList) { curve.withLock { $0.callers = callers } }

    package func use(_ seconds: Seconds) throws(Fault) {
        gate.use(nextTokens: seconds.tokens, nextPhoneKeys: seconds.phoneKeys)
        let callers: AllowList? = curve.withLock {
            $0.next = seconds.keys
            return $0.callers
        }
        try callers?.use(extra: seconds.keys)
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
