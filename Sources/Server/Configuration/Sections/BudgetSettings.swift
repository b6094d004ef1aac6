/// `[budget.…]`: one rate limit on pushes, implemented as a token bucket.
package struct BudgetSettings: Sendable, Hashable {
    /// The sustained number of requests per second from each node: the token bucket's refill rate.
    package var perSecond = 1.0
    /// The most requests that can be sent at once after an idle period: the token bucket's capacity.
    package var burst = 10.0
    /// Share of the burst, in percent, that only `end` and important events may use; the same for all budgets.
    package var reservePercent = 20
    /// The most requests per second of each app from all nodes together; 0 for no ceiling.
    package var clusterPerSecond: Double = 0
    /// The priority-10 events that a key may send per hour before its plain updates drop to priority 5; 0: no limit.
    package var priority10PerHour: Int = 60
    package var repeatsPriority5: Bool = true

    /// Creates the default settings.
    package init() {}

    init(perSecond: Double, burst: Double, reservePercent: Int) {
        self.perSecond = perSecond
        self.burst = burst
        self.reservePercent = reservePercent
    }
}

extension BudgetSettings: SettingsSection {
    static let fields: [Field<Self>] = [
        .number(
            "per_second", \.perSecond, 0.001...1_000_000,
            "Sustained requests per second from each node. Apple does not publish its limit (Docs/APNs.md 5)."),
        .number("burst", \.burst, 1...1_000_000, "Maximum requests in a burst after an idle period."),
        .integer(
            "reserve_percent", \.reservePercent, 0...90,
            "Share of every app and channel budget that is reserved for `end` and important events."),
        .number(
            "cluster_per_second", \.clusterPerSecond, 0...100_000_000,
            """
            Ceiling on the pushes per second of each app from all nodes together, retries included. Nodes share it by \
            demand. 0 turns it off. `[app.NAME]` can override it, and a reload applies it. It omits Android.
            """),
        .integer(
            "priority_10_per_hour", \.priority10PerHour, 0...1_000_000,
            """
            Events of priority 10 that a channel or activity may send in an hour. Beyond that, plain updates go at \
            priority 5. Alerts, important events, starts and ends are never demoted. Devices with frequent updates off \
            get a quarter of it. A new owner counts from zero. 0 turns demotion off.
            """),
        .boolean(
            "repeat_priority_5", \.repeatsPriority5,
            """
            Repeat a state of priority 5 at priority 10 to channels and to a phone's only card, because a locked \
            iPhone may hold it back. That is up to 27 times an hour, and less often for phones that may have \
            frequent updates off. A new owner counts from zero.
            """),
    ]

    /// The settings of a `[budget.channel_…]` section. It has no `reserve_percent`, and uses that of `[budget.app]`.
    static let channelFields = fields.filter { $0.name == "per_second" || $0.name == "burst" }
}

extension Settings {
    /// The most pushes per second that all nodes together may send for `app`; 0 if there is no such limit.
    package func clusterPerSecond(of app: AppSettings) -> Double {
        app.clusterPerSecond > 0 ? app.clusterPerSecond : budgets.app.clusterPerSecond
    }
}

/// The three kinds of rate limit on pushes. A request is sent only if every budget that applies to it has room.
package struct Budgets: Sendable, Hashable {
    /// The rate limit for all pushes of one app.
    package var app = BudgetSettings(perSecond: 1_000_000, burst: 10_000, reservePercent: 20)
    /// The rate limit for the broadcasts of one channel whose most recent message APNs stores.
    package var channelStored = BudgetSettings(perSecond: 1, burst: 10, reservePercent: 20)
    /// The rate limit for the broadcasts of one channel whose messages APNs does not store.
    package var channelUnstored = BudgetSettings(perSecond: 2, burst: 20, reservePercent: 20)

    /// Creates the default settings.
    package init() {}
}
