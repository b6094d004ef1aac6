internal import Wire

/// The routes that drain nodes, set weights and control rebalancing.
extension Route {
    static let placement: [Route] = [
        Route(.get, "/v1/rebalance", "Get the progress of rebalancing", .command("placement", ["action": "status"])),
        change(.post, "/v1/rebalance/pause", "Pause rebalancing", .pauseRebalancing),
        change(.post, "/v1/rebalance/resume", "Resume rebalancing", .resumeRebalancing),
        change(.post, "/v1/members/{node}/drain", "Move all shards off a node", .drain),
        change(.post, "/v1/members/{node}/resume", "Let a drained node take shards again", .resume),
        change(.post, "/v1/members/{node}/weight", "Set a node's weight", .weight, query: [weight]),
        change(.delete, "/v1/members/{node}/weight", "Restore a node's configured weight", .resetWeight),
        Route(.post, "/v1/apps/{app}/pause", "Stop an app's pushes", .command("placement", ["action": "pause-app"])),
        Route(
            .post, "/v1/apps/{app}/resume", "Let a paused app send again",
            .command("placement", ["action": "resume-app"])),
    ]

    private static let weight = RouteMember(
        name: "weight", kind: .integer(PlacementRequest.weights), meaning: "The node's relative share of the shards.",
        isRequired: true)

    private static func change(
        _ method: Method, _ path: String, _ summary: String, _ action: PlacementRequest.Action,
        query: [RouteMember] = []
    ) -> Route {
        Route(
            method, path, summary, .command("placement", ["action": action.rawValue]),
            query: query + [.flag("dry_run", "Report the resulting moves without changing anything.")])
    }
}
