package import Wire

/// The route that reads the event log.
extension Route {
    static let log = Route(
        .get, "/v1/log", "Get the event log of all nodes", .log,
        query: [
            .time("since_ms", "The start of the period, in milliseconds since 1970."),
            .time("until_ms", "The end of the period, in milliseconds since 1970."),
            .flag("failed", "Only refused requests, and failed and expired pushes."),
            .word("kind", LogQuery.Kind.allCases.map(\.rawValue), "Only entries of this kind."),
            .text("app", Key.nameBytesMax, "Leaves out the entries of other apps."),
            .text("producer", Key.nameBytesMax, "Only entries of this producer or admin."),
            .text("prefix", Key.nameBytesMax, "Only activities and channels whose names start with this."),
            .text("user", Key.nameBytesMax, "Only entries that name this user."),
            .text("reason", Key.nameBytesMax, "Only entries with this reason."),
            .text("cursor", LogQuery.cursorBytesMax, "The `cursor` of an earlier response, to get only newer entries."),
            .integer("limit", 1...Int64(LogQuery.limitMax), "How many of the latest entries to return; 50 by default."),
        ])
}

extension APIRequest {
    /// What the path and the query say about a request whose body could not be decoded.
    package var subject: RequestSubject {
        let event: String? = route.takesEventID || hasLines ? RequestSubject.publish : nil
        let call: String? = !route.takesPut ? nil : route.method == .put ? "put" : "end"
        let app: String = members.first { $0.name == "app" }?.value ?? ""
        let users: [String] = query.filter { $0.name == "user" }.map(\.value)
        let hasOneUser: Bool = users.count == 1 && users[0].utf8.count <= ProducerProtocol.subjectBytesMax
        return RequestSubject(
            command: call ?? event ?? "\(route.method.rawValue) \(route.path)",
            app: app.utf8.count <= Key.appBytesMax ? app : "", key: try? target.get().name,
            user: hasOneUser ? users[0] : "", isReport: hasEnvelope || route.method == .get && app.isEmpty)
    }
}

extension LoggedEvent {
    /// The fields and limits that an entry may name. Any other field is the caller's text, perhaps from a payload.
    private static let knownFields = Set<String>(
        (Route.all.flatMap(\.query) + Route.lineMembers).map(\.name) + PutBody.putFields + PutBody.endFields
            + ["Idempotency-Key", "role", "token", "state", "requests_per_second", "connections"])

    /// The entry for a refusal. It omits the texts of `nack` and the paths of its findings, which may quote a payload.
    package init(_ nack: Nack, of subject: RequestSubject, by producer: String, at time: Int64) {
        self.init(.refused, of: subject, by: producer, at: time)
        let rule: String? = nack.findings.first { $0.severity == .error }?.rule
        let field = String(nack.field.prefix { $0 != "." && $0 != "[" })
        cause.reason = nack.slug
        cause.detail = rule ?? (Self.knownFields.contains(field) ? field : "")
    }
}
