internal import Codes
package import Wire

/// What entries of the event log have in common when they count as similar. It names no activity and no user.
package struct LogCause: TypedReport, Hashable {
    /// Refusals that a correct backend or app provokes. A phone learns from the last one that its JWT has expired.
    private static let routine: Set<String> = [Code.superseded.slug, Code.ended.slug, Code.phoneTokenInvalid.slug]

    package var kind: LogQuery.Kind = .accepted
    package var producer: String = ""
    package var app: String = ""
    /// The command, or the kind of push.
    package var request: String = ""
    /// The slug of an error code, or the reason of APNs or FCM.
    package var reason: String = ""
    /// The lint rule, the field or the push service.
    package var detail: String = ""

    package init() {}

    /// Whether `why`, the Overview and the alert rule report it.
    package var needsAttention: Bool { kind == .refused && !Self.routine.contains(reason) && !isLookupOfUnknownName }

    private var isLookupOfUnknownName: Bool {
        [Code.unknownKey.slug, Code.unknownChannel.slug].contains(reason)
            && (request == "get" || request.hasSuffix(" show") || request.hasPrefix("GET "))
    }

    /// The reason with its detail, as in `bad-field (priority)`.
    package var fullReason: String { detail.isEmpty ? reason : "\(reason) (\(detail))" }

    package mutating func code(_ fields: inout ReportCoder) {
        fields.field("kind", &kind)
        fields.field("producer", &producer, omitting: "")
        fields.field("app", &app, omitting: "")
        fields.field("request", &request, omitting: "")
        fields.field("reason", &reason, omitting: "")
        fields.field("detail", &detail, omitting: "")
    }
}

/// An entry of the event log: one occurrence, which also stands for similar ones that were only counted.
package struct LoggedEvent: TypedReport, Hashable {
    /// Where a refused event stood among the accepted ones that its caller sent for the same name at the same time.
    package enum Order: String, ReportValue {
        case beforeAccepted = "before-accepted"
        case afterAccepted = "after-accepted"
    }

    /// When it happened, in milliseconds since 1970.
    package var time: Int64 = 0
    package var node: String = ""
    /// Rises with each entry of a node.
    package var number: Int64 = 0
    package var cause = LogCause()
    /// The occurrences that the entry stands for, including itself. The others may have had other names and users.
    package var count: Int64 = 1
    package var activity: String = ""
    package var channel: String = ""
    package var user: String = ""
    /// The target of an admin action, or the name of an app that is not configured.
    package var about: String = ""
    /// Nil if no such event is known. Only the latest refusal of each name, which `why` asks for, has it.
    package var order: Order?

    package init() {}

    package init(_ kind: LogQuery.Kind, of subject: RequestSubject, by producer: String, at time: Int64) {
        cause.kind = kind
        cause.producer = producer
        cause.app = subject.app
        cause.request = subject.command
        self.time = time
        user = subject.user
        guard let key = subject.key else { return }
        if key.kind == .channel { channel = key.name } else { activity = key.name }
    }

    package var name: String { activity.isEmpty ? channel : activity }

    /// Whether it has text that could identify a person. An action on the cluster names only nodes and apps.
    package var hasNames: Bool {
        let isAboutCluster: Bool = cause.kind == .admin && cause.app.isEmpty
        return !name.isEmpty || !user.isEmpty || !about.isEmpty && !isAboutCluster
    }

    package mutating func removeNames() {
        activity = ""
        channel = ""
        user = ""
        about = ""
    }

    package mutating func code(_ fields: inout ReportCoder) {
        fields.clamped("at_ms", &time)
        fields.field("node", &node, omitting: "")
        fields.clamped("number", &number)
        cause.code(&fields)
        fields.clamped("count", &count)
        fields.field("activity", &activity, omitting: "")
        fields.field("channel", &channel, omitting: "")
        fields.field("user", &user, omitting: "")
        fields.field("about", &about, omitting: "")
        fields.field("order", &order)
    }
}

extension [LoggedEvent] {
    /// The latest entry of each `group`, with the count of the whole group. The highest count comes first.
    package func merged<Group: Hashable>(by group: (LoggedEvent) -> Group) -> [LoggedEvent] {
        let groups: [Group: LoggedEvent] = Dictionary(map { (group($0), $0) }) { first, second in
            var latest: LoggedEvent = first.time > second.time ? first : second
            latest.count = first.count + second.count
            return latest
        }
        return groups.values.sorted { ($0.count, $0.time, $0.number) > ($1.count, $1.time, $1.number) }
    }
}

extension LogQuery.Kind: ReportValue {}
