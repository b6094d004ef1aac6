import Foundation

/// One POST to the server. A newer report with the same subject makes it obsolete.
struct Report: Codable, Equatable {
    struct Card: Codable, Equatable {
        let activity: String
        let instance: Int
        let generation: Int
        var status: CardLedger.Status?
    }

    /// The fields of all routes; those that are nil are not sent.
    struct Body: Codable, Equatable {
        var user, device, osVersion, language: String?
        var activitiesEnabled, frequentUpdates, end, muted: Bool?
        var startToken, attributesType, ordinaryToken, token, reason: String?
        var environment: PushEnvironment?
        var instance, generation: Int?
        var addTopics, removeTopics, endTopics, muteTopics, unmuteTopics: [String]?
        var cards: [Card]?
        var then: [Follower]?
    }

    /// A report in another one's request.
    struct Follower: Codable, Equatable {
        let path: String
        let body: Body
    }

    static let signOutPath: String = "devices/remove"

    let subject: String
    var path: String = "devices"
    let body: Body
    /// In a check, the ID of its card.
    var checkedID: String?

    /// Whether it carries a choice of the user, which cannot be derived from the phone again.
    var isChoice: Bool { ["topic/", "mute", "restart/"].contains(where: subject.hasPrefix) }
    /// Whether later reports may pass it while its activity or feature is unavailable.
    var mayWait: Bool {
        body.token != nil || checkedID != nil || body.endTopics != nil
            || ["mute", "restart/"].contains(where: subject.hasPrefix)
    }

    /// Whether it has a token by which the server knows the phone under any device ID.
    var identifiesPhone: Bool { body.startToken != nil || body.ordinaryToken != nil }
    /// Whether it can change whose device it is, and with that the device's topics and cards.
    var decidesOwner: Bool { formerUser != nil || identifiesPhone }
    var preparesSignOut: Bool { formerUser != nil && identifiesPhone }
    var isRepeatable: Bool { formerUser == nil && checkedID == nil && !isRestart }
    var isRestart: Bool { subject.hasPrefix("restart/") }

    /// For a choice about a topic or alerts, the report that restores the default.
    var reversal: Report? {
        if let topic = (body.addTopics ?? body.removeTopics ?? body.endTopics)?.first { return .endTopic(topic) }
        return subject.hasPrefix("mute") ? .mute((body.muteTopics ?? body.unmuteTopics)?.first, isMuted: false) : nil
    }

    /// Set only in a sign-out and its preparation. All other reports are sent for the current user.
    var formerUser: String? { body.user }

    static func profile(_ settings: PhoneSettings) -> Report {
        let body = Body(
            osVersion: settings.osVersion, language: settings.language, activitiesEnabled: settings.activitiesEnabled,
            frequentUpdates: settings.frequentUpdates)
        return Report(subject: "profile", body: body)
    }

    static func startToken(_ token: String, type: String, in environment: PushEnvironment) -> Report {
        Report(subject: "start/\(type)", body: Body(startToken: token, attributesType: type, environment: environment))
    }

    static func notificationToken(_ token: String, in environment: PushEnvironment) -> Report {
        Report(subject: "notifications", body: Body(ordinaryToken: token, environment: environment))
    }

    static func topic(_ name: String, isFollowed: Bool) -> Report {
        Report(subject: "topic/\(name)", body: isFollowed ? Body(addTopics: [name]) : Body(removeTopics: [name]))
    }

    static func endTopic(_ name: String) -> Report { Report(subject: "topic/\(name)", body: Body(endTopics: [name])) }

    /// Without a topic, it is for the whole device.
    static func mute(_ topic: String?, isMuted: Bool) -> Report {
        guard let topic else { return Report(subject: "mute", body: Body(muted: isMuted)) }
        return Report(subject: "mute/\(topic)", body: isMuted ? Body(muteTopics: [topic]) : Body(unmuteTopics: [topic]))
    }

    static func cards(_ entries: [CardLedger.Entry]) -> Report {
        let list: [Card] = entries.map { entry in
            let status: CardLedger.Status = entry.status == .replaced ? .removed : entry.status
            return Card(
                activity: entry.card.activity, instance: entry.card.instance ?? 1, generation: entry.card.generation,
                status: status)
        }
        return Report(subject: "cards", body: Body(cards: list))
    }

    static func check(_ entry: CardLedger.Entry) -> Report {
        Report(
            subject: "check/\(entry.id)", path: "activities/\(entry.card.activity.pathSegment)/cards/check",
            body: Body(instance: entry.card.instance, generation: entry.card.generation), checkedID: entry.id)
    }

    static func restart(_ name: String) -> Report {
        Report(subject: "restart/\(name)", path: "activities/\(name.pathSegment)/cards/restart", body: Body())
    }

    static func signOut(_ user: String) -> Report {
        Report(subject: "sign-out/\(user)", path: signOutPath, body: Body(user: user, end: true))
    }

    /// Turns the report of a token into one that moves an earlier installation's record to this device ID, where the
    /// sign-out finds it. Live Activities count as off, so that no card is started in between.
    func preparingSignOut(of user: String) -> Report {
        var body: Body = body
        body.user = user
        body.activitiesEnabled = false
        return Report(subject: "before-sign-out/\(user)", body: body)
    }

    static func subject(of card: CarillonCard) -> String { "activity/\(card.activity)" }

    /// The registration of a running card's token or the removal of a stopped card, if there is one to send.
    static func activity(_ entry: CardLedger.Entry, in environment: PushEnvironment) -> Report? {
        let card = entry.card
        guard card.isKnownToServer else { return nil }
        var path = "activities/\(card.activity.pathSegment)/tokens"
        var body = Body(instance: card.instance, generation: card.generation)
        if entry.status == .running {
            guard !card.channel, let token = entry.token else { return nil }
            body.token = token
            body.environment = environment
        } else {
            path += "/remove"
            body.reason = entry.status == .dismissed ? "dismissed" : "ended"
        }
        return Report(subject: subject(of: card), path: path, body: body)
    }

    func request(user: String, device: String, then followers: [Report] = []) throws -> CarillonRequest {
        var body = body
        body.user = user.isEmpty ? nil : user
        body.device = device
        if !followers.isEmpty { body.then = followers.map { Follower(path: $0.path, body: $0.body) } }
        let encoder = JSONEncoder()
        encoder.outputFormatting = [.sortedKeys, .withoutEscapingSlashes]
        encoder.keyEncodingStrategy = .convertToSnakeCase
        return CarillonRequest(method: "POST", path: path, body: try encoder.encode(body), user: user, device: device)
    }
}

extension String {
    var pathSegment: String {
        let plain = "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789-_".utf8
        return utf8.map { plain.contains($0) ? String(UnicodeScalar($0)) : "%" + Data([$0]).hexadecimal.uppercased() }
            .joined()
    }
}
