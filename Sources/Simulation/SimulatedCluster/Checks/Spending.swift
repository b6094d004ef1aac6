internal import CarillonDelivery
internal import LiveActivity

/// I27: how much a run of a node has released for each app and channel, to compare with what their budgets allow.
struct Spending: Sendable {
    /// A channel during one epoch of its shard. Counts are per epoch because a new owner does not know what the
    /// previous one sent.
    private struct Channel: Hashable, Sendable {
        var place: Destination
        var epoch: UInt64
    }

    /// When all budgets were full, in milliseconds since boot.
    private let from: Int64
    private let budgets: AdmissionSettings
    private var apps: [UInt16: Int] = [:]
    private var requests: [UInt16: Int] = [:]
    private var channels: [Channel: Int] = [:]

    /// What a single release may take beyond a budget: the largest audience of a name.
    private static let overdraft = 2

    init(from: Int64 = 0, budgets: AdmissionSettings = AdmissionSettings()) {
        self.from = from
        self.budgets = budgets
    }

    /// Counts released requests and checks them against the budgets. A delay between debit and release only lowers the
    /// sum, so it causes no false alarm.
    mutating func released(
        _ item: PushItem, to places: [Destination], epoch: UInt64, at bootMilliseconds: Int64
    ) -> Checks.Problem? {
        guard let place = places.first else { return nil }
        // A start counts as one request here, because the user's devices are only counted when its turn comes.
        apps[place.app, default: 0] += item.event == .start ? 1 : budgets.cost(ofAudience: places.count, app: place.app)
        let sum = apps[place.app] ?? 0
        let most = allowed(budgets.app(place.app), bootMilliseconds)
        guard sum <= most else {
            return (.budgetsHold, "it has released \(sum) requests of app \(place.app), whose budget allows \(most)")
        }
        guard place.kind == .channel else { return nil }
        let count = (channels[Channel(place: place, epoch: epoch)] ?? 0) + 1
        channels[Channel(place: place, epoch: epoch)] = count
        let mostOfChannel = max(
            allowed(budgets.channelStored, bootMilliseconds), allowed(budgets.channelUnstored, bootMilliseconds))
        guard count > mostOfChannel else { return nil }
        return (.budgetsHold, "it has released \(count) broadcasts on a channel, whose budget allows \(mostOfChannel)")
    }

    /// Counts a request that leaves the node, whatever caused it, and checks `per_second`.
    mutating func sent(app: UInt16, at bootMilliseconds: Int64) -> Checks.Problem? {
        let sum = requests[app, default: 0] + 1
        let most = allowed(budgets.app(app), bootMilliseconds)
        requests[app] = sum
        guard sum > most else { return nil }
        return (.budgetsHold, "it has sent \(sum) requests of app \(app), whose budget allows \(most)")
    }

    private func allowed(_ budget: Budget, _ now: Int64) -> Int {
        let back = Int64(budget.refillMillitokensPerSecond) * max(0, now - from) / 1_000_000
        return budget.capacity + Int(back) + 1 + Self.overdraft
    }
}

/// I27: in every period, APNs gets no more of an app's requests than its cluster ceiling plus 10 % and the burst.
struct ClusterSpending: Sendable {
    static let perSecond: Double = 1
    /// The network may hold requests for this long and then deliver them together.
    private static let transitSeconds: Double = 3

    /// The requests beyond the rate, in the worst period that ends now.
    private var excess: Double = 0
    private var lastArrival: Int64 = 0

    mutating func arrived(nodes: Int, at time: Int64) -> Checks.Problem? {
        excess = max(0, excess - 1.1 * Self.perSecond * Double(time - lastArrival) / 1000) + 1
        lastArrival = time
        // The burst is one second of the rate, and at least one request for each node.
        guard excess > Double(nodes) + (1 + Self.transitSeconds) * Self.perSecond else { return nil }
        return (.budgetsHold, "APNs has got \(Int(excess)) requests more than the cluster ceiling allows")
    }
}
