import Codes
import Wire

/// What one caller may do with the devices and topics of one app.
struct DeviceRights {
    let caller: String
    /// The caller may manage the devices of users whose ID begins with one of these prefixes.
    let users: [[UInt8]]
    /// The caller may use the topics that begin with one of these prefixes.
    let topics: [[UInt8]]

    func covers(topic: [UInt8]) -> Bool { topics.contains { topic.starts(with: $0) } }

    /// Why the caller may not make this request to the device registry; nil if it may. The lines of a batch are checked
    /// separately, when they are parsed.
    func refusal(of request: DeviceRequest) -> Fault? {
        let user = Array(request.user.utf8)
        switch request.action {
        case .transfer: return Fault(.notAllowed, "export and import need an admin")
        case .update: return users.isEmpty ? refusal(user: []) : nil
        case .topic(let topic): return refusal(topic: Array(topic.utf8), field: "topic")
        case .list(let topic, _, _) where !topic.isEmpty:
            // A whole topic may be listed with a right to any user: the registry omits other users' devices.
            let isWholeTopic = user.isEmpty && request.device.isEmpty && !users.isEmpty
            return refusal(topic: Array(topic.utf8), field: "topic") ?? (isWholeTopic ? nil : refusal(user: user))
        case .list, .remove, .erase, .removeDeviceTokens, .tokens, .removeUpdateTokens, .operate, .listActivities:
            return refusal(user: user)
        }
    }

    func refusal(of line: DeviceLine) -> Fault? {
        refusal(user: line.user)
            ?? line.firstTopic(failing: covers).flatMap { refusal(topic: $0.topic, field: $0.field) }
    }

    private func refusal(user: [UInt8]) -> Fault? {
        if users.contains(where: { user.starts(with: $0) }) { return nil }
        let whose = user.isEmpty ? "all users" : "this user"
        return Fault(
            .notAllowed, "\(caller) may not manage the devices of \(whose): check `devices` and `apps`", at: "user")
    }

    private func refusal(topic: [UInt8], field: String) -> Fault? {
        if covers(topic: topic) { return nil }
        let name = String(decoding: topic, as: UTF8.self)
        return Fault(.notAllowed, "\(caller) may not use the topic \(name): check `topics` and `apps`", at: field)
    }
}
