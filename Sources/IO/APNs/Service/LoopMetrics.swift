internal import CarillonDelivery
internal import CarillonTelemetry
internal import Codes

/// What a loop counts for one app.
struct AppMetrics: Sendable {
    private struct Refusal: Hashable {
        var status: UInt16
        var reason: String
    }

    /// The most distinct refusals counted separately. A bound is needed because the peer chooses the reasons.
    private static let refusalsMax = 64

    var requests: UInt64 = 0
    var accepted: UInt64 = 0
    var unprocessed: UInt64 = 0
    var responsesLost: UInt64 = 0
    var timeouts: UInt64 = 0
    var heldBack: UInt64 = 0
    var latency = LatencyHistogram()
    private var refused: [Refusal: UInt64] = [:]

    mutating func countRefusal(_ response: ProviderResponse) {
        var refusal = Refusal(status: response.status, reason: response.reason?.text ?? "")
        if refused[refusal] == nil, refused.count >= Self.refusalsMax { refusal = Refusal(status: 0, reason: "other") }
        refused[refusal, default: 0] += 1
    }

    mutating func merge(_ other: AppMetrics) {
        requests += other.requests
        accepted += other.accepted
        unprocessed += other.unprocessed
        responsesLost += other.responsesLost
        timeouts += other.timeouts
        heldBack += other.heldBack
        latency.merge(other.latency)
        refused.merge(other.refused, uniquingKeysWith: +)
    }

    /// The refusals by status and reason.
    var refusals: [ProviderStatistics.ResponseCount] {
        refused.map { ProviderStatistics.ResponseCount(status: $0.key.status, reason: $0.key.reason, count: $0.value) }
            .sorted { ($0.status, $0.reason) < ($1.status, $1.reason) }
    }
}

/// A loop's metrics as it last published them.
struct LoopMetrics: Sendable {
    struct App: Sendable {
        var index: UInt16
        var metrics: AppMetrics
        var pool: PoolCounters
        var connections: [ProviderStatistics.Connection]
        var problem: PoolProblem?
        var lastReplaced: ProviderStatistics.Replacement?
        var broadcasts = RefusalRecord()
        var pushes = RefusalRecord()
        var connectFault: Fault?
        var otherEnvironment: EnvironmentWatch?
        var yielding = Yielding()
    }

    /// One entry for each route, at the same index as in `Sender.routes`.
    var apps: [App] = []
    var lanes = 0
    var counters = LaneCounters()
    var inFlight = 0
    /// See `Sender.pacedUntil`.
    var pacedUntil: [UInt64: Int64] = [:]
}
