import CarillonPrimitives

/// A connection pool to one host, together with the class of an app's lanes that uses it.
///
/// Bad tokens and stuck requests break connections, so they do not share them with lanes that are known to be good.
public final class PoolRoute {
    /// The index of the app in the node's configuration.
    public let app: UInt16
    /// Whether the route leads to a host that the app uses only for broadcasts.
    public let isBroadcastHost: Bool
    /// The class of lanes that this route serves, such as those with proven tokens or with new ones.
    public let trust: LaneGroup.Trust
    /// The groups of lanes whose requests use this route's pool.
    public let laneGroups: [LaneGroup]
    /// The connections. The shell reports their events to the pool directly, except that finished requests and closed
    /// connections go through `Sender`.
    public let pool: ConnectionPool
    /// Limits the requests for large audiences while they delay small pushes.
    var window: BulkWindow
    /// When APNs last accepted a request.
    var acceptedAt = BootTime.distantPast
    /// Selects which of `laneGroups` is served first. It advances with every dispatch, so that they take turns.
    var turn = 0
    /// When to ask the budget again; nil unless lanes wait for it.
    var budgetRetryAt: BootTime?
    /// Limits how long pushes wait for this route; nil unless it leads to the app's other APNs environment.
    package internal(set) var watch: EnvironmentWatch?
    /// Whether the pool was last told that lanes wait. If not, it opens no connection for them.
    private(set) var knowsOfNeed = false
    /// The pool's reach when `Sender` last looked.
    var knownReach: Reach = .idle
    /// The indices of the routes that were added together with this one, for the same app and environment.
    var siblings: Range<Int> = 0..<0

    /// Whether a dispatch would change nothing, provided that no lane is ready.
    var isAtRest: Bool { budgetRetryAt == nil && window.size == nil && watch?.deadline == nil && pool.isAtRest }

    /// Whether the route carries likely bad tokens or stuck requests. These may break its connections, so failures are
    /// not blamed on APNs.
    public var isDoubtful: Bool { trust == .doubtful || trust == .stuck }

    /// The state of `window`. Routes share their `ResponseDelay`, so only those for proven tokens report it.
    package var yielding: Yielding {
        var yielding = Yielding()
        yielding.window = window.size ?? 0
        guard trust == .proven else { return yielding }
        yielding.usualMilliseconds = Int(window.delay.usualMilliseconds)
        yielding.latePushes = window.delay.lateCount
        return yielding
    }

    /// How many more requests for large audiences may start now.
    var bulkRoom: Int { min(pool.bulkRoom, window.room) }

    init(
        _ laneGroups: [LaneGroup], isBroadcastHost: Bool, settings: PoolSettings, delay: ResponseDelay, seed: UInt64,
        now: Moment
    ) {
        window = BulkWindow(floor: settings.bulkWindowMin, delay: delay)
        self.laneGroups = laneGroups
        self.isBroadcastHost = isBroadcastHost
        app = laneGroups[0].app
        trust = laneGroups[0].trust
        if trust == .otherEnvironment { watch = EnvironmentWatch() }
        var settings = settings
        settings.narrow(for: trust)
        pool = ConnectionPool(settings: settings, seed: seed, now: now)
    }

    func need(waiting: Int, now: Moment) {
        knowsOfNeed = waiting > 0
        pool.need(waiting: waiting, now: now)
    }

    func noteResponse(to flight: FlightTable.Flight, now: BootTime) {
        if flight.isBulk { window.noteEnd(now: now) }
        window.delay.noteResponse(departedAt: flight.departedAt, isSmall: !flight.isBulk, now: now)
        if flight.isBulk { window.noteResponse(departedAt: flight.departedAt, now: now) }
    }

    /// Whether to pass a pool's report on to the operator. False for changes of a connection's stream limit, and for
    /// problems that this route's own bad tokens or stuck requests may have caused.
    func isWorthTelling(_ report: PoolReport) -> Bool {
        switch report {
        case .replaced: trust != .stuck
        case .churnLimited: !isDoubtful
        case .credentialsRefused, .credentialsAccepted: true
        case .distrusted, .trusted: false
        }
    }
}
