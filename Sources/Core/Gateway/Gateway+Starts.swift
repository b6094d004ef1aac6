import CarillonActivityTypes
import CarillonCluster
import CarillonCoreTypes
import CarillonDelivery
import CarillonOwner
import CarillonPrimitives
import Codes
import LiveActivity
import Wire

/// Checks whom a start may reach, and converts its audience for the owner.
extension Gateway {
    /// Refuses a start that names no audience, or names a user or topic for which the session may not start activities.
    func refusal(ofStart publish: Publish, _ app: UInt16, _ session: Session) -> Nack? {
        guard publish.hasAudience else {
            let detail: String = "A start needs a topic, a user or a device (over ZeroMQ: `topics`, `user`, `device`)"
            return Nack(.badField, sequence: publish.sequence, detail: detail, field: "user")
        }
        let access = settings.access
        let app = settings.apps[Int(app)]
        for user in publish.recipients.map(\.user)
        where !access.allows(user: session.user, role: session.role, app: app, startsFor: user) {
            let name = String(decoding: user, as: UTF8.self)
            let detail = "\(session.user) may not start activities for the user '\(name)': add its prefix to `starts`"
            return Nack(.notAllowed, sequence: publish.sequence, detail: detail, field: "user")
        }
        for topic in publish.audience?.topics ?? []
        where !access.allows(user: session.user, role: session.role, app: app, startsTopic: Array(topic.utf8)) {
            let detail = "\(session.user) may not start the topic '\(topic)': add its prefix to `topics`"
            return Nack(.notAllowed, sequence: publish.sequence, detail: detail, field: "topics")
        }
        return nil
    }

    /// The warning for a start that names users or devices which this node's copy of the registry lacks; else nil.
    func warning(ofStart publish: Publish, _ app: UInt16, _ core: NodeCore) -> WireFinding? {
        let unknown: [StartTargets.Recipient] = publish.recipients.filter {
            !core.owner.hasDevices(matching: DeviceName(app: app, user: $0.user, device: $0.device))
        }
        guard core.owner.knowsDevices, let first = unknown.first else { return nil }
        let names: [String] = [first.user, first.device].map { String(decoding: $0, as: UTF8.self) }
        let device: String = first.device.isEmpty ? "device" : "device '\(names[1])'"
        let others: String = unknown.count > 1 ? " Other recipients without one: \(unknown.count - 1)." : ""
        var warning = WireFinding(warning: .noDevices, at: "user")
        warning.text = "No \(device) is registered for the user '\(names[0])'.\(others)"
        return warning
    }

    /// Whether the caller named `user` may start activities for every user and topic of a start that another node has
    /// forwarded. False if the start is for a channel or names no audience.
    func allowsStart(_ publish: Publish, _ user: String) -> Bool {
        guard publish.target.name.kind == .activity, publish.hasAudience else { return false }
        let access = settings.access
        let app = publish.target.name.app
        let topics: [String] = publish.audience?.topics ?? []
        return publish.recipients.allSatisfy { access.allowsForwarded(user: user, app: app, startsFor: $0.user) }
            && topics.allSatisfy { access.allowsForwarded(user: user, app: app, startsTopic: Array($0.utf8)) }
    }
}

extension Publish {
    /// The users and devices of a start, in whichever field they are named.
    fileprivate var recipients: [StartTargets.Recipient] {
        var all: [StartTargets.Recipient] = []
        func add(_ user: String, _ device: String) {
            all.append(StartTargets.Recipient(user: Array(user.utf8), device: Array(device.utf8)))
        }
        if !user.isEmpty || !device.isEmpty { add(user, device) }
        for user in audience?.users ?? [] { add(user, "") }
        for entry in audience?.devices ?? [] { add(entry.user, entry.device) }
        return all
    }
}

extension StartTargets {
    /// A start's topics, recipients and localized alerts; nil if it has neither `audience` nor localized alerts.
    init?(of publish: Publish, _ inspection: Inspection) {
        guard publish.audience != nil || !inspection.alerts.isEmpty else { return nil }
        self.init(topics: (publish.audience?.topics ?? []).map { Array($0.utf8) }, recipients: publish.recipients)
        alerts = inspection.alerts.map { Alert(language: Array($0.language.utf8), json: $0.json) }
        channelStorage = publish.audience?.channelStorage ?? .mostRecent
    }
}

extension StartAudience {
    /// It names a user or device only if that is the start's whole audience.
    init(_ publish: Publish, _ inspection: Inspection, _ targets: StartTargets?) {
        let recipients: [StartTargets.Recipient] = targets?.recipients ?? publish.recipients
        let single: StartTargets.Recipient? =
            recipients.count == 1 && targets?.topics.isEmpty != false ? recipients.first : nil
        self.init(
            user: single?.user ?? [], device: single?.device ?? [], attributesType: inspection.attributesType,
            followsChannel: inspection.followsChannel, fallback: publish.fallback)
    }
}

/// Hides the users and topics of a start from callers that have no right to them.
extension Gateway {
    /// Returns the reply without the users and topics that the caller may neither start activities for nor manage. Only
    /// activity listings and activity reports are changed.
    func hidingAudiences(in reply: Reply, from request: PendingRequest) -> Reply {
        switch (reply, request.kind) {
        case (.activities(var part), .listing(let app)):
            for index in part.items.indices {
                hide(in: &part.items[index].entry.scheduled, from: request, app: settings.apps[Int(app)])
            }
            return .activities(part)
        case (.activity(var report), _):
            let user = String(decoding: request.user, as: UTF8.self)
            let app: String = report.key.app
            hide(in: &report.scheduled, from: request, app: app)
            report.funnel?.topics.removeAll { !settings.access.shows(topic: $0, to: user, app: app) }
            return .activity(report)
        default: return reply
        }
    }

    private func hide(in starts: inout [ScheduledStartView], from request: PendingRequest, app: String) {
        let user = String(decoding: request.user, as: UTF8.self)
        for index in starts.indices {
            starts[index].keep(
                users: { settings.access.shows(user: $0, to: user, app: app) },
                topics: { settings.access.shows(topic: Array($0.utf8), to: user, app: app) })
        }
    }
}
