internal import CarillonGateway
internal import CarillonTelemetry
internal import Wire

/// The audit log's fields for callers and their commands.
extension AuditedCommand {
    func fields(result: String?) -> LogFields {
        let (what, about) = request.whatAndAbout
        return who.fields + ["what": .string(what), "about": .string(about), "result": .result(result)]
    }

    /// The command, its caller and `result` as one string, which is equal for all attempts of a retried command.
    func attempt(result: String) -> String {
        let (what, about) = request.whatAndAbout
        return [what, about, who.user, who.shortKey, who.address, who.through, result].filter { !$0.isEmpty }
            .joined(separator: " ")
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

extension ProducerMessage {
    /// The command's name on the command line, and its target. Never includes payloads, whole tokens or user IDs.
    fileprivate var whatAndAbout: (what: String, about: String) {
        switch self {
        case .hello, .ping, .bye, .batch: ("session", "")
        case .publish(let publish): ("publish", publish.target.text)
        case .get(let get): ("get", get.target.text)
        case .status(let query): ("event show", query.target.text)
        case .activity(let query): ("activity show", query.target.text)
        case .register(let registration): ("register", registration.text)
        case .unregister(let registration): ("unregister", registration.text)
        case .devices(let request): (request.command, request.target?.text ?? request.app)
        case .forget(let forget): ("forget", forget.target.text)
        case .channel(let request):
            ("channel \(request.action.rawValue)", "\(request.app)/channel/\(request.channel)\(request.channelID)")
        case .nodeStatus: ("status", "")
        case .placement(let request): request.whatAndAbout
        case .recover(let recovery): ("shard recover", recovery.shard.map { "shard \($0)" } ?? "all stuck shards")
        case .remove(let removal): ("node remove", removal.node)
        case .reload(let reload): ("reload", reload.isTrial ? "check" : "")
        }
    }
}

extension PlacementRequest {
    fileprivate var whatAndAbout: (what: String, about: String) {
        let names = nodes.joined(separator: " ")
        return switch action {
        case .status: ("rebalance", "")
        case .drain: ("node drain", names)
        case .resume: ("node resume", names)
        case .weight, .resetWeight: ("node weight", "\(names) \(weight?.description ?? "default")")
        case .pauseRebalancing: ("rebalance pause", "")
        case .resumeRebalancing: ("rebalance resume", "")
        }
    }
}

extension Target {
    /// The key in the form that `carillon shards --key` accepts.
    fileprivate var text: String { "\(name.app)/\(name.kind.name)/\(name.name)" }
}

extension DeviceRequest {
    fileprivate var command: String {
        switch action {
        case .transfer: isReadOnly ? "export" : "import"
        case .update: "device add"
        case .tokens: "register"
        case .remove: "device remove"
        case .erase: "user erase"
        case .list: "device list"
        case .topic: "topic show"
        case .listActivities: "activity list"
        case .operate(_, .restartCards): "card restart"
        case .operate(_, .endCards): "card end"
        case .operate(_, .checkCard): "card check"
        case .operate(_, .moveStarts): "schedule move"
        case .operate(_, .cancelStarts): "schedule cancel"
        case .removeUpdateTokens, .removeDeviceTokens: "unregister"
        }
    }
}

extension Registration {
    fileprivate var text: String { "\(target?.text ?? app), \(kind.rawValue) token \(Redacted(token.digits))" }
}
