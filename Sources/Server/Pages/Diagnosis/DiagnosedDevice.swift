internal import CarillonAPI
internal import Wire

/// Judges and words one device.
struct DiagnosedDevice {
    let details: ProfileReport
    private(set) var platform: Platform

    init(_ details: ProfileReport) {
        self.details = details
        platform = Platform(reported: details.platform)
    }

    init(_ holder: RecipientReport, app: String, platform: Platform = .ios) {
        var details = ProfileReport()
        details.app = app
        details.holder = holder
        self.details = details
        self.platform = platform
    }

    init(listed entry: DeviceList.Entry, app: String) {
        var details = ProfileReport()
        details.app = app
        details.holder = RecipientReport(user: entry.user, device: entry.device)
        details.platform = entry.platform
        details.osVersion = entry.osVersion
        self.init(details)
    }

    /// Returns a copy whose platform, if unknown, is inferred from the device's search results. They are the only clue
    /// once a device has lost its token.
    func identified(by rows: [SearchReport.Match]) -> DiagnosedDevice {
        guard platform == .either else { return self }
        let signs: [Platform] = rows.compactMap { row in
            if let token = row.token { return token.isFCMToken ? .android : .ios }
            guard let start = row.start, start.state != "no-start-token" else { return nil }
            if ["pending", "overdue", "channel"].contains(start.state) { return .ios }
            let audience: Platform? =
                start.state == "joined" ? row.key.map { Platform(reported: $0.details.platform) } : nil
            return Platform(ofReason: start.reason) ?? audience
        }
        var copy: DiagnosedDevice = self
        copy.platform = signs.first { $0 != .either } ?? .either
        return copy
    }

    var app: String { details.app }
    var user: String { details.holder.user }
    var name: String { details.holder.device }
    var id: [String] { [app, user, name] }
    var isOff: Bool { details.activitiesEnabled == false }
    var lacksStartToken: Bool { details.hasStartToken == false }
    var signedOutAt: Int64? { details.signedOutAt }
    var osVersion: String { details.osVersion }

    /// Whether the device has reported an iOS version below 17.2, on which a push cannot start a card.
    var predatesPushToStart: Bool {
        let parts: [Int] = osVersion.split(separator: ".").compactMap { Int($0) }
        return !parts.isEmpty && parts != [17] && parts.lexicographicallyPrecedes([17, 2])
    }

    /// The device's name for display, such as `user ann, device phone`.
    var label: String {
        let parts: [String] = (user.isEmpty ? [] : ["user \(user)"]) + (name.isEmpty ? [] : ["device \(name)"])
        return parts.isEmpty ? "Unnamed device" : parts.joined(separator: ", ")
    }

    /// A link to the Devices page of this device's user, because only users are indexed. Without a user it searches for
    /// the device's name.
    var link: HTML {
        guard !user.isEmpty || !name.isEmpty else { return "\(label)" }
        let address = Link(Frame.Place.devices.address, ("phone", user.isEmpty ? name : user))
        return "<a href=\"\(address.text)\"><bdi>\(label)</bdi></a>"
    }

    func topics(atMost most: Int = 8) -> HTML {
        let names: [HTML] = (details.topics ?? []).map {
            "\(.topic($0.name))\($0.isMuted ? " [muted]" : "")"
        }
        return names.isEmpty ? "no topic" : Format.list(names, atMost: most, of: details.topicCount)
    }

    var title: HTML {
        var facts: HTML = "app \(app)"
        if !osVersion.isEmpty {
            facts += "; \(platform.name) \(osVersion)"
        } else if platform == .android {
            facts += "; \(platform.name)"
        }
        if details.isMuted { facts += "; muted" }
        if details.frequentUpdates == false { facts += "; frequent updates off" }
        if details.topicCount > 0 { facts += "; follows \(topics())" }
        return "\(link)<small>\(facts)</small>"
    }
}
