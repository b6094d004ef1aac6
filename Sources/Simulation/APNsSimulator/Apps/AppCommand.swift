internal import Codes
internal import LiveActivity

/// A control command for the phones that run an app with the kit.
enum AppCommand {
    /// A phone to be added.
    struct Order {
        static let fields: [String] = [
            "app", "user", "topics", "platform", "device_id", "attributes_type", "url", "token", "kit",
        ]

        let app: String?
        let user: String
        let topics: [String]
        let isAndroid: Bool
        let deviceID: String?
        let attributesType: String?
        let url: String?
        let token: String?
        let hasKit: Bool

        fileprivate init(_ members: ControlMembers) throws(Fault) {
            let platform: String = try members.stringIfGiven("platform") ?? "ios"
            guard ["ios", "android"].contains(platform) else {
                throw Fault(.simulatorCommand, "must be ios or android", at: "platform")
            }
            let listed: JSONValue = members.value["topics"] ?? []
            topics = listed.array?.compactMap(\.string) ?? []
            guard topics.count == listed.array?.count else {
                throw Fault(.simulatorCommand, "must be a list of strings", at: "topics")
            }
            isAndroid = platform == "android"
            app = try members.stringIfGiven("app")
            user = try members.string("user")
            deviceID = try members.stringIfGiven("device_id")
            attributesType = try members.stringIfGiven("attributes_type")
            url = try members.stringIfGiven("url")
            token = try members.stringIfGiven("token")
            hasKit = try members.boolIfGiven("kit") ?? true
            guard hasKit || !isAndroid && topics.isEmpty else {
                throw Fault(.simulatorCommand, "can be false only for an iPhone without topics", at: "kit")
            }
        }
    }

    /// The settings that a command names.
    struct Change {
        private static let iPhoneFields: [String] =
            ["start_wakes_app", "channel_start_wakes_app", "swipe_wakes_app", "gives_update_tokens"]
            + ProfileChange.fields
        static let fields: [String] = ["online"] + iPhoneFields

        let isOnline: Bool?
        let profile: ProfileChange
        private let startWakesApp: Bool?
        private let channelStartWakesApp: Bool?
        private let swipeWakesApp: Bool?
        private let givesUpdateTokens: Bool?
        private let iPhoneField: String?

        fileprivate init(_ members: ControlMembers) throws(Fault) {
            isOnline = try members.boolIfGiven("online")
            profile = try ProfileChange(members)
            startWakesApp = try members.boolIfGiven("start_wakes_app")
            channelStartWakesApp = try members.boolIfGiven("channel_start_wakes_app")
            swipeWakesApp = try members.boolIfGiven("swipe_wakes_app")
            givesUpdateTokens = try members.boolIfGiven("gives_update_tokens")
            iPhoneField = Self.iPhoneFields.first(where: members.has)
        }

        func apply(to behavior: inout IPhoneKit.Behavior) {
            behavior.startWakesApp = startWakesApp ?? behavior.startWakesApp
            behavior.channelStartWakesApp = channelStartWakesApp ?? behavior.channelStartWakesApp
            behavior.swipeWakesApp = swipeWakesApp ?? behavior.swipeWakesApp
            behavior.givesUpdateTokens = givesUpdateTokens ?? behavior.givesUpdateTokens
        }

        func checkForAndroid() throws(Fault) {
            if let iPhoneField { throw Fault(.simulatorCommand, "only for iPhones", at: iPhoneField) }
        }
    }

    /// What the user does.
    enum Action {
        case open
        /// Removes the cards with this `card` or `activity`, by a swipe or in the app.
        case remove(field: String, value: String, isSwipe: Bool)
        case follow(String, Bool)
        case request(AppRequest)
        /// Without a topic, for the whole device.
        case mute(String?, Bool)
        case signOut(removesPhone: Bool)
    }

    case add(Order, Change)
    case list(phone: Int?, limit: Int)
    case set(phone: Int, Change)
    case use(phone: Int, Action)

    /// Returns nil if the name is not one of these commands.
    init?(_ name: String, _ members: ControlMembers) throws(Fault) {
        switch name {
        case "add-phone":
            try members.refuseOthers(than: Order.fields + Change.fields)
            self = .add(try Order(members), try Change(members))
        case "phones":
            try members.refuseOthers(than: ["phone", "limit"])
            let phone: Int? = members.has("phone") ? try members.count("phone") : nil
            self = .list(phone: phone, limit: try members.count("limit", default: AppPhones.countMax))
        case "set-phone":
            try members.refuseOthers(than: ["phone"] + Change.fields)
            self = .set(phone: try members.count("phone"), try Change(members))
        case "use-phone":
            try members.refuseOthers(than: ["phone", "action", "activity", "card", "topic"])
            self = .use(phone: try members.count("phone"), try Self.action(members))
        default: return nil
        }
    }

    private static func action(_ members: ControlMembers) throws(Fault) -> Action {
        let name: String = try members.string("action")
        switch name {
        case "open": return .open
        case "swipe", "end":
            let field: String = members.has("card") ? "card" : "activity"
            return .remove(field: field, value: try members.string(field), isSwipe: name == "swipe")
        case "restart": return .request(.restart(try members.string("activity")))
        case "follow", "unfollow": return .follow(try members.string("topic"), name == "follow")
        case "mute", "unmute": return .mute(try members.stringIfGiven("topic"), name == "mute")
        case "sign-out", "remove": return .signOut(removesPhone: name == "remove")
        default:
            let known: String = "open, swipe, end, restart, follow, unfollow, mute, unmute, sign-out or remove"
            throw Fault(.simulatorCommand, "must be \(known)", at: "action")
        }
    }
}
