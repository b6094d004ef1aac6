import CarillonActivityTypes
import Wire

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
