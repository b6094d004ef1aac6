internal import CarillonGateway
internal import CarillonTelemetry
internal import Wire

/// The audit log's fields for callers and their commands.
extension AuditedCommand {
    func fields(result: String?) -> LogFields {
        let (what, about) = auditText
        return who.fields + ["what": .string(what), "about": .string(about), "result": .result(result)]
    }

    /// The command, its caller and `result` as one string, which is equal for all attempts of a retried command.
    func attempt(result: String) -> String {
        let (what, about) = auditText
        return [what, about, who.user, who.shortKey, who.address, who.through, result].filter { !$0.isEmpty }
            .joined(separator: " ")
    }

    private var auditText: (what: String, about: String) {
        let traits: RequestTraits = request.traits
        return (traits.command, traits.auditSubject { Redacted($0).description })
    }
}

extension Who {
    /// The log fields with the caller's identity and address. They include only 8 characters of its credential.
    var fields: LogFields {
        [
            "who": .string(user), "key": .string(shortKey), "role": .string(role), "from": .string(address),
            "through": .string(through),
        ]
    }

    fileprivate var shortKey: String { String(credential.dropFirst(user.utf8.count + 1).prefix(8)) }
}
