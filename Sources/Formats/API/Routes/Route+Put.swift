internal import Wire

/// The routes with which a backend states what an activity shows. `PutBody` checks their bodies.
extension Route {
    private static let activity: String = "/v1/apps/{app}/activities/{activity}"

    static let put = Route(
        .put, activity, "State what an activity shows now", .put("put"), body: .put, success: 202,
        backend: .activities("putActivity"))
    static let end = Route(
        .post, activity + "/end", "End an activity's run; a repeat succeeds", .put("end"), body: .put, success: 202,
        backend: .activities("endActivity"))

    /// Served like a batch of events. It has a path of its own, because the released type `Event` requires a payload.
    static let putBatch = Route(
        .post, "/v1/apps/{app}/batch", "Make many calls of put and end", .events, body: .lines, success: 202,
        backend: .activities("putBatch"))
}
