internal import LiveActivity

/// One device, parsed from a node's document. Nodes before release 0.4 give only its name.
struct Device {
    let app: String
    let user: String
    let name: String
    let details: JSONValue

    init(_ document: JSONValue, app: String) {
        (self.app, user, name, details) = (app, document.text("user"), document.text("device"), document)
    }

    var id: [String] { [app, user, name] }
    var isOff: Bool { details["activities_enabled"]?.bool == false }
    var lacksStartToken: Bool { details["has_start_token"]?.bool == false }
    var signedOutAt: Int64? { details["signed_out_at_ms"]?.integer }
    var osVersion: String { details.text("os_version") }

    /// Whether it has reported a version before iOS 17.2, the first that a push can start a card on.
    var predatesPushToStart: Bool {
        let parts: [Int] = osVersion.split(separator: ".").compactMap { Int($0) }
        return !parts.isEmpty && parts != [17] && parts.lexicographicallyPrecedes([17, 2])
    }

    /// `user ann, device phone`.
    var label: String {
        let parts: [String] = (user.isEmpty ? [] : ["user \(user)"]) + (name.isEmpty ? [] : ["device \(name)"])
        return parts.isEmpty ? "Unnamed device" : parts.joined(separator: ", ")
    }

    /// Leads to all devices of its user, since only users are indexed.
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
        if !osVersion.isEmpty { facts += "; iOS \(osVersion)" }
        if details["muted"]?.bool == true { facts += "; muted" }
        if details["frequent_updates"]?.bool == false { facts += "; frequent updates off" }
        if details.metric("topic_count") > 0 { facts += "; follows \(topics())" }
        return "\(link)<small>\(facts)</small>"
    }
}
