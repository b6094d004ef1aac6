internal import CarillonDelivery
import CarillonPrimitives
internal import CarillonTelemetry
internal import Codes

/// Adds up what the sending loops have published about one app.
extension ProviderStatistics.App {
    init(sumOf parts: [LoopMetrics.App], among appCount: Int, _ boot: Int64) {
        var app = ProviderStatistics.App()
        var metrics = AppMetrics()
        for part in parts {
            metrics.merge(part.metrics)
            app.connections += part.connections
            app.yielding.add(part.yielding)
            app.connects += part.pool.connects
            app.failedConnects += part.pool.failedConnects
            app.goAways += part.pool.goAways
            if let watch = part.otherEnvironment {
                if let failure = watch.failure, boot - failure.at.milliseconds < Self.otherFailureMilliseconds {
                    app.otherEnvironmentFailure = part.connectFault?.description ?? failure.reason
                }
                continue
            }
            if part.connections.isEmpty { app.connectFault = app.connectFault ?? part.connectFault }
            if let last = part.lastReplaced, last.atMilliseconds > app.lastReplaced?.atMilliseconds ?? .distantPast {
                app.lastReplaced = last
            }
            if let problem = part.problem, problem.isRecent(bootMilliseconds: BootTime(milliseconds: boot)),
                problem.milliseconds > app.problem?.milliseconds ?? .min
            {
                app.problem = ProviderStatistics.Problem(milliseconds: problem.milliseconds, reason: problem.reason)
            }
        }
        app.refusals = Self.refusals(parts, boot)
        app.replaced = Degradation.allCases.map { degradation in
            (degradation.word, parts.reduce(0) { $0 + $1.pool.replaced[Int(degradation.rawValue)] })
        }
        app.requests = metrics.requests
        app.accepted = metrics.accepted
        app.refused = metrics.refusals
        app.unprocessed = metrics.unprocessed
        app.responsesLost = metrics.responsesLost
        app.timeouts = metrics.timeouts
        app.heldBack = metrics.heldBack
        app.latencyNanosecondsP50 = metrics.latency.percentile(0.5)
        app.latencyNanosecondsP99 = metrics.latency.percentile(0.99)
        app.latencyNanosecondCounts =
            appCount > Self.detailedAppsMax ? metrics.latency.coarseCounts : metrics.latency.counts
        self = app
    }

    /// With more apps, latencies are reported in wider buckets. A busy app's would otherwise take 4 KB of the status.
    private static let detailedAppsMax: Int = 256

    /// For how long a failure in an app's second APNs environment is reported if nothing more is sent there.
    private static let otherFailureMilliseconds: Int64 = 300_000

    /// For how long a run of refusals is reported after its last one. It exceeds a lane's longest backoff of 15
    /// minutes.
    private static let refusalMilliseconds: Int64 = 1_000_000

    /// The current run of refusals if APNs refuses all of an app's broadcasts or all its pushes, on all loops; else
    /// nil.
    private static func refusals(_ parts: [LoopMetrics.App], _ boot: Int64) -> ProviderStatistics.Refusals? {
        let found = [\LoopMetrics.App.broadcasts, \.pushes].compactMap { way -> ProviderStatistics.Refusals? in
            let record = parts.reduce(RefusalRecord()) { $0.merged(with: $1[keyPath: way]) }
            guard let streak = record.streak,
                let time = record.refusedMilliseconds(now: BootTime(milliseconds: boot), within: refusalMilliseconds)
            else { return nil }
            return ProviderStatistics.Refusals(milliseconds: time, reason: streak.reason, isWide: streak.isWide)
        }
        return found.max { ($0.isWide ? 1 : 0, $0.milliseconds) < ($1.isWide ? 1 : 0, $1.milliseconds) }
    }
}
