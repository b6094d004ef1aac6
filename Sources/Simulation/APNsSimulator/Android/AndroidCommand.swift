internal import CarillonSimulatedFCM
internal import Codes
internal import LiveActivity

/// A control command for FCM or an Android phone.
enum AndroidCommand {
    /// Commands whose only field is a phone's token.
    enum Action: String {
        case read = "android-phone"
        case takeMessages = "android-messages"
        case online = "android-online"
        case offline = "android-offline"
        case uninstall = "android-uninstall"
        case rotateToken = "android-rotate-token"
    }

    case add(count: Int, fid: Bool, online: Bool, otherProject: Bool)
    case phone(Action, token: String)
    case swipe(token: String, activity: String)
    case state
    case rules(clears: Bool, [FCMRule: Int])
    case fault(clears: Bool, FCMFault.Endpoint, FCMFault?)
    case revoke
    case counters

    /// Returns nil if the name is not one of these commands.
    init?(_ name: String, _ members: ControlMembers) throws(Fault) {
        switch name {
        case "android-add":
            try members.allow(["count", "fid", "online", "other_project"])
            self = .add(
                count: try members.count("count", default: 1), fid: try members.bool("fid", default: false),
                online: try members.bool("online", default: true),
                otherProject: try members.bool("other_project", default: false))
        case "android-swipe":
            self = .swipe(token: try members.string("token"), activity: try members.string("activity"))
        case "android-state": self = .state
        case "fcm-rules":
            try members.allow(FCMRule.allCases.map(\.rawValue) + ["clear"])
            var values: [FCMRule: Int] = [:]
            for rule in FCMRule.allCases { values[rule] = try members.optionalCount(rule.rawValue) }
            self = .rules(clears: try members.bool("clear", default: false), values)
        case "fcm-fault": self = try Self.fault(members)
        case "fcm-revoke": self = .revoke
        case "fcm-counters": self = .counters
        default:
            guard let action = Action(rawValue: name) else { return nil }
            self = .phone(action, token: try members.string("token"))
        }
    }

    private static func fault(_ members: ControlMembers) throws(Fault) -> AndroidCommand {
        try members.allow(["endpoint", "status", "error", "quota", "retry_after_s", "delay_ms", "count", "clear"])
        guard let endpoint = FCMFault.Endpoint(rawValue: try members.optionalString("endpoint") ?? "send") else {
            throw Fault(.simulatorCommand, "must be send or token", at: "endpoint")
        }
        guard let quota = FCMFault.Quota(rawValue: try members.optionalString("quota") ?? "project") else {
            throw Fault(.simulatorCommand, "must be project or device", at: "quota")
        }
        let fault = FCMFault(
            status: try members.optionalCount("status"), error: try members.optionalString("error"), quota: quota,
            retryAfterSeconds: try members.optionalCount("retry_after_s"),
            delayMilliseconds: try members.count("delay_ms", default: 0), count: try members.optionalCount("count"))
        guard fault.status.map((400...599).contains) ?? (fault.error == nil) else {
            throw Fault(.simulatorCommand, "must be a number from 400 to 599", at: "status")
        }
        let isEmpty: Bool = fault.status == nil && fault.delayMilliseconds == 0
        return .fault(clears: try members.bool("clear", default: false), endpoint, isEmpty ? nil : fault)
    }

    /// Runs the command and returns the fields of its response.
    func run(in fcm: inout SimulatedFCM, now: Int64) throws(Fault) -> [JSONValue.Member] {
        fcm.advance(to: now)
        do throws(FleetError) { return try response(&fcm, now).object ?? [] } catch {
            switch error {
            case .unknownToken: throw Fault(.simulatorUnknown, "no such Android phone", at: "token")
            case .notInShade: throw Fault(.simulatorUnknown, "the phone does not show this activity", at: "activity")
            case .uninstalled: throw Fault(.simulatorCommand, "the app was uninstalled", at: "token")
            case .full: throw Fault(.simulatorFull)
            }
        }
    }

    private func response(_ fcm: inout SimulatedFCM, _ now: Int64) throws(FleetError) -> JSONValue {
        switch self {
        case .add(let count, let fid, let online, let otherProject):
            let tokens: [String] = try fcm.addPhones(count, fid: fid, online: online, otherProject: otherProject)
            return ["tokens": .array(tokens.map { .string($0) })]
        case .phone(.read, let token): return AndroidReport.phone(try fcm.installation(token), now: now)
        case .phone(.takeMessages, let token):
            return ["messages": .array(try fcm.takeDeliveries(token).map(AndroidReport.delivery))]
        case .phone(.online, let token): try fcm.setOnline(true, token, at: now)
        case .phone(.offline, let token): try fcm.setOnline(false, token, at: now)
        case .phone(.uninstall, let token): try fcm.uninstall(token)
        case .phone(.rotateToken, let token): return ["token": .string(try fcm.rotateToken(token))]
        case .swipe(let token, let activity): try fcm.swipe(activity, token, at: now)
        case .state: return AndroidReport.state(fcm.installations, now: now)
        case .rules(let clears, let values):
            if clears { fcm.rules = FCMRules() }
            for (rule, value) in values { fcm.rules[keyPath: rule.path] = value }
            return .object(FCMRule.allCases.map { .init($0.rawValue, .count(fcm.rules[keyPath: $0.path])) })
        case .fault(let clears, let endpoint, let fault):
            if clears { fcm.faults = [:] }
            fcm.faults[endpoint] = fault
        case .revoke: fcm.revokeAccessTokens()
        case .counters: return AndroidReport.counters(fcm.counters)
        }
        return [:]
    }
}

extension ControlMembers {
    fileprivate func allow(_ names: [String]) throws(Fault) {
        for member in value.object ?? [] where member.name != "command" && !names.contains(member.name) {
            throw Fault(.simulatorCommand, "unknown field", at: String(member.name.prefix(40)))
        }
    }

    fileprivate func optionalCount(_ name: String) throws(Fault) -> Int? { value[name] == nil ? nil : try count(name) }

    fileprivate func optionalString(_ name: String) throws(Fault) -> String? {
        value[name] == nil ? nil : try string(name)
    }
}
