internal import CarillonSimulatedAPNs
internal import Codes
internal import LiveActivity

/// A control command that acts as the app, the user or iOS on one phone.
enum PhoneCommand {
    case setDevice(Int, ProfileChange)
    case startToken(device: Int, bundleID: String, attributesType: String)
    case start(device: Int, bundleID: String, CardAttributes, state: [UInt8], channel: String?)
    case end(activity: Int, CardLifetime.Cause, immediately: Bool)
    case rotateToken(activity: Int)

    init(_ name: String, _ members: ControlMembers) throws(Fault) {
        switch name {
        case "set-device":
            try members.refuseOthers(than: ["device"] + ProfileChange.fields)
            self = .setDevice(try members.count("device"), try ProfileChange(members))
        case "start-token":
            self = .startToken(
                device: try members.count("device"), bundleID: try members.string("app"),
                attributesType: try members.string("attributes_type"))
        case "start-activity":
            self = .start(
                device: try members.count("device"), bundleID: try members.string("app"),
                CardAttributes(type: try members.string("attributes_type"), json: try members.object("attributes")),
                state: try members.object("state"),
                channel: members.has("channel") ? try members.string("channel") : nil)
        case "end-activity":
            self = .end(
                activity: try members.count("activity"), .app,
                immediately: try members.bool("immediately", default: false))
        case "swipe": self = .end(activity: try members.count("activity"), .user, immediately: true)
        case "rotate-token": self = .rotateToken(activity: try members.count("activity"))
        default: throw Fault(.simulatorCommand, "unknown command '\(name.prefix(40))'", at: "command")
        }
    }

    /// Runs the command and returns the fields of its response.
    func run(in world: inout SimulatedAPNs, now: Int64) throws(PopulationFault) -> [JSONValue.Member] {
        switch self {
        case .setDevice(let device, let change):
            try change.apply(to: device, in: &world, now: now)
            return []
        case .startToken(let device, let bundleID, let type):
            let token = try world.rotateStartToken(bundleID: bundleID, device: device, attributesType: type)
            return [JSONValue.Member("token", .string(token))]
        case .start(let device, let bundleID, let attributes, let state, let channel):
            let index = try world.startActivity(
                attributes, state: state, channel: channel, bundleID: bundleID, device: device, now: now)
            let token: String? = world.report(ofActivity: index)?.token
            return [JSONValue.Member("activity", .count(index)), ControlReport.text("token", token)]
        case .end(let activity, let cause, let immediately):
            try world.endActivity(activity, by: cause, immediately: immediately, now: now)
            return []
        case .rotateToken(let activity):
            return [JSONValue.Member("token", .string(try world.rotateToken(ofActivity: activity)))]
        }
    }
}

/// The parts of a phone's profile that a command names.
struct ProfileChange {
    static let fields: [String] = [
        "ios", "activities_enabled", "frequent_updates", "cards_max", "keeps_last_low_priority", "strict",
    ]

    private var ios: Int?
    private var activitiesEnabled: Bool?
    private var frequentUpdates: Bool?
    private var runningCardsMax: Int?
    private var keepsLastLowPriority: Bool?
    private var isStrict: Bool?

    init(_ members: ControlMembers) throws(Fault) {
        if members.has("ios") {
            guard let version = try? members.count("ios"), PhoneProfile.versions.contains(version) else {
                throw Fault(.simulatorCommand, "must be a major version from 16 to 99", at: "ios")
            }
            ios = version
        }
        activitiesEnabled = try members.boolIfGiven("activities_enabled")
        frequentUpdates = try members.boolIfGiven("frequent_updates")
        keepsLastLowPriority = try members.boolIfGiven("keeps_last_low_priority")
        isStrict = try members.boolIfGiven("strict")
        if members.has("cards_max") { runningCardsMax = try members.count("cards_max") }
    }

    func apply(to device: Int, in world: inout SimulatedAPNs, now: Int64) throws(PopulationFault) {
        guard var profile = world.device(device)?.profile else { throw .unknownDevice }
        profile.ios = ios ?? profile.ios
        profile.activitiesEnabled = activitiesEnabled ?? profile.activitiesEnabled
        profile.frequentUpdates = frequentUpdates ?? profile.frequentUpdates
        profile.runningCardsMax = runningCardsMax ?? profile.runningCardsMax
        profile.keepsLastLowPriority = keepsLastLowPriority ?? profile.keepsLastLowPriority
        profile.isStrict = isStrict ?? profile.isStrict
        try world.setProfile(profile, device: device, now: now)
    }
}

extension ControlMembers {
    func has(_ name: String) -> Bool { value[name].map { $0 != JSONValue.null } ?? false }

    func boolIfGiven(_ name: String) throws(Fault) -> Bool? { has(name) ? try bool(name) : nil }

    func stringIfGiven(_ name: String) throws(Fault) -> String? { has(name) ? try string(name) : nil }

    func refuseOthers(than known: [String]) throws(Fault) {
        guard let other = value.object?.first(where: { $0.name != "command" && !known.contains($0.name) }) else {
            return
        }
        throw Fault(.simulatorCommand, "unknown field", at: String(other.name.prefix(40)))
    }

    fileprivate func object(_ name: String) throws(Fault) -> [UInt8] {
        guard let members = value[name]?.object else { throw Fault(.simulatorCommand, "must be an object", at: name) }
        var writer = JSONWriter()
        writer.value(.object(members))
        return writer.bytes
    }
}
