package import Wire

/// A command to be written to the audit log once its result is known. It is a class to keep requests small, since most
/// have none.
package final class AuditedCommand: Sendable {
    /// The caller that gave the command.
    package let who: Who
    package let request: ProducerMessage

    init(_ request: ProducerMessage, of session: Session) {
        who = session.who
        self.request = request
    }

    /// A command that another node has forwarded.
    init(_ request: ProducerMessage, of user: String, through node: String) {
        who = Who(user: user, credential: "", role: "", address: "", through: node)
        self.request = request
    }
}

extension Session {
    /// The caller's identity and address, for the audit log.
    var who: Who { Who(user: user, credential: credential, role: role?.rawValue ?? "", address: address) }

    func audited(_ request: ProducerMessage) -> AuditedCommand? {
        request.traits.isAudited(ofAdmin: role == .admin) ? AuditedCommand(request, of: self) : nil
    }
}
