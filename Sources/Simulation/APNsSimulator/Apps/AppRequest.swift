internal import Codes
internal import LiveActivity

/// One POST of a phone's app (Docs/Protocol/Phones.md). A newer request with the same subject makes it obsolete.
struct AppRequest: Equatable, Sendable {
    let subject: String
    /// Below `/v1/apps/APP`.
    var path: String = "devices"
    let fields: JSONValue
    /// Whether later requests may pass it while it fails.
    var mayWait: Bool = false
    /// In a check, the simulator's index of the card.
    var checkedCard: Int?

    /// Null fields are left out, and so is a guest's empty user.
    func body(user: String, device: String) -> JSONValue {
        let sender: JSONValue = ["user": user.isEmpty ? .null : .string(user), "device": .string(device)]
        return .object(((sender.object ?? []) + (fields.object ?? [])).filter { $0.value != JSONValue.null })
    }

    static func topic(_ name: String, isFollowed: Bool) -> AppRequest {
        AppRequest(subject: "topic/\(name)", fields: [isFollowed ? "add_topics" : "remove_topics": [.string(name)]])
    }

    /// Without a topic, it is for the whole device.
    static func mute(_ topic: String?, isMuted: Bool) -> AppRequest {
        guard let topic else { return AppRequest(subject: "mute", fields: ["muted": .bool(isMuted)]) }
        let field: String = isMuted ? "mute_topics" : "unmute_topics"
        return AppRequest(subject: "mute/\(topic)", fields: [field: [.string(topic)]])
    }

    static func cards(_ list: [JSONValue]) -> AppRequest {
        AppRequest(subject: "cards", fields: ["cards": .array(list)])
    }

    static func restart(_ name: String) -> AppRequest {
        AppRequest(subject: "restart/\(name)", path: path(name, "cards/restart"), fields: [:], mayWait: true)
    }

    static let signOut = AppRequest(subject: "sign-out", path: "devices/remove", fields: ["end": true])

    /// Drops the topics and tokens of an earlier phone with the same ID. The kit's IDs are random, so it needs none.
    static let removePredecessor = AppRequest(subject: "predecessor", path: "devices/remove", fields: ["end": false])

    static func path(_ activity: String, _ route: String) -> String {
        // A name such as `..` would otherwise be resolved as a part of the path.
        let name: String = PercentCoding.encode(Array(activity.utf8)) {
            PercentCoding.isUnreserved($0) && $0 != UInt8(ascii: ".")
        }
        return "activities/\(name)/\(route)"
    }
}
