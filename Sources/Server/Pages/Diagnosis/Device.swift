internal import LiveActivity

/// One device, parsed from a node's document. Nodes before release 0.4 give only its name.
struct Device {
    let app: String
    let user: String
    let name: String
    let details: JSONValue
    private(set) var platform: Platform

    init(_ document: JSONValue, app: String) {
        (self.app, user, name, details) = (app, document.text("user"), document.text("device"), document)
        platform = document.isFCMToken ? .android : Platform(of: document)
    }

    /// Returns a copy whose platform, if unknown, is inferred from the device's search results. They are the only clue
    /// once a device has lost its token.
    func identified(by rows: [JSONValue]) -> Device {
        guard platform == .either else { return self }
        let signs: [Platform] = rows.compactMap { row in
            if let token = row["token"] { return token.isFCMToken ? .android : .ios }
            guard let start = row["start"], start.text("state") != "no-start-token" else { return nil }
            if ["pending", "overdue", "channel"].contains(start.text("state")) { return .ios }
            let audience: Platform? = start.text("state") == "joined" ? row["name"].map(Platform.init(of:)) : nil
            return Platform(ofReason: start.text("reason")) ?? audience
        }
        var copy: Device = self
        copy.platform = signs.first { $0 != .either } ?? .either
        return copy
    }

    var id: [String] { [app, user, name] }
    var isOff: Bool { details["activities_enabled"]?.bool == false }
    var lacksStartToken: Bool { details["has_start_token"]?.bool == false }
    var signedOutAt: Int64? { details["signed_out_at_ms"]?.integer }
    var osVersion: String { details.text("os_version") }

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
        let address: Link = Link(Frame.Place.devices.address, ("phone", user.isEmpty ? name : user))
        return "<a href=\"\(address.text)\"><bdi>\(label)</bdi></a>"
    }

    func topics(atMost most: Int = 8) -> HTML {
        let names: [HTML] = (details["topics"]?.array ?? []).map {
            "\(.topic($0.text("topic")))\($0["muted"]?.bool == true ? " [muted]" : "")"
        }
        return names.isEmpty ? "no topic" : Format.list(names, atMost: most, of: details.metric("topic_count"))
    }

    var title: HTML {
        var facts: HTML = "app \(app)"
        if !osVersion.isEmpty {
            facts += "; \(platform.name) \(osVersion)"
        } else if platform == .android {
            facts += "; \(platform.name)"
        }
        if details["muted"]?.bool == true { facts += "; muted" }
        if details["frequent_updates"]?.bool == false { facts += "; frequent updates off" }
        if details.metric("topic_count") > 0 { facts += "; follows \(topics())" }
        return "\(link)<small>\(facts)</small>"
    }
}
