import Wire

extension ProducerMessage {
    /// How many publishes this request counts as in the rate limit, by its cost on the core thread. Admins' requests
    /// are not weighted, since admins need them when something is wrong.
    var weight: Int {
        switch self {
        case .nodeStatus(let query): query.wantsApps ? 1 : query.weight
        // A channel request is expensive, because the coordinator looks through all channels of the app.
        case .channel: 500
        case .placement: 2_500
        case .activity: 10
        case .publish(let publish): 1 + (publish.audience?.count ?? 0) / 10 + (publish.timeline?.count ?? 0)
        case .devices(let request) where request.listing != nil: 1_000
        case .devices(let request):
            if case .list(_, _, let limit) = request.action { 1 + limit / 10 } else { 1 + lineCount / 25 }
        default: 1
        }
    }
}

extension DocumentQuery {
    fileprivate var weight: Int {
        switch subject {
        // Listing thousands of shards or scanning all tokens takes milliseconds.
        case .status, .shards, .phone: 2_500
        // Scanning all waiting records or the latest steps of all events also takes milliseconds.
        case .names, .waiting, .trace: 1_000
        case .keys, .name: 100
        }
    }
}
