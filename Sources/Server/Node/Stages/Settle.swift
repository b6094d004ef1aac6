internal import Activities
internal import Cluster
internal import Codes
internal import Configuration
internal import Delivery
internal import Gateway
internal import Loops
internal import Messaging
internal import Telemetry
internal import Wire

/// Settle: passes lane reports to the core, answers to their callers, and the core's notices to the log.
extension CoreLoop {
    /// Gives the core what the lanes report.
    func takeReports(now: Moment) {
        reports.take(into: &reportBatch)
        for report in reportBatch.joined() where report.outcome == .accepted {
            sentStates.taken(ticket: report.ticket, sequence: report.sequence)
        }
        for batch in reportBatch { core.handle(.report(batch), now: now) }
    }

    /// Answers a request. Replies that are JSON documents are rendered here.
    func reply(_ origin: UInt64, _ reply: Reply, now: Moment) {
        switch reply {
        case .lossAccepted(let stuck): return gateway.finish(origin, document: document(of: stuck))
        case .memberRemoved(let name): return gateway.finish(origin, document: document(ofRemoved: name))
        case .acknowledged(let ack): trace.note(ack, at: now.wallMilliseconds)
        case .acknowledgedBoth(let channel, let activity):
            for ack in [channel, activity] { trace.note(ack, at: now.wallMilliseconds) }
        default: break
        }
        gateway.reply(origin, reply)
    }

    /// Writes what the core found worth logging.
    func note(_ notice: Notice) {
        func app(_ index: UInt16) -> LogValue { .string(settings.apps[Int(index)].name) }
        switch notice {
        case .storeFailed(let batch):
            log.error("events rejected: disk failing", stage: .replicate, ["batch": .count(batch)])
        case .rowLeftOut(let shard, let fault):
            log.error(
                "stored row skipped", stage: .replicate,
                ["shard": .count(shard), "code": .string(fault.code.id), "error": .text(fault)])
        case .channelCreated(let index): log.notice("channel created", stage: .settle, ["app": app(index)])
        case .channelAdopted(let index): log.warning("channel adopted", stage: .settle, ["app": app(index)])
        case .channelMayBeLeft(let index):
            log.warning(
                "channel creation not confirmed", stage: .settle,
                [
                    "app": app(index),
                    "text": "APNs may now have an orphaned channel; run carillon channel reconcile --app APP",
                ])
        case .channelLost(let index): log.error("channel missing at APNs", stage: .settle, ["app": app(index)])
        case .channelReplaced(let key):
            log.error(
                "channel replaced", stage: .settle,
                [
                    "app": .string(key.app), "channel": .string(key.name),
                    "text": "missing at APNs; apps must subscribe to the new ID: carillon channel show NAME --app APP",
                ])
        case .channelFound(let key), .channelRestored(let key):
            let isRestored = notice == .channelRestored(key)
            log.notice(
                isRestored ? "previous channel restored" : "previous channel found", stage: .settle,
                [
                    "app": .string(key.app), "channel": .string(key.name),
                    "text": .string(
                        isRestored ? "it is the current channel again" : "events are sent to both channels"),
                ])
        case .channelsUnknown(let index, let count):
            log.warning("APNs has unknown channels", stage: .settle, ["app": app(index), "count": .count(count)])
        case .channelTrouble(let index, let reason):
            log.warning(
                "channel operation failed", stage: .dispatch, ["app": app(index), "apns.reason": .string(reason)])
        case .tokenGone, .tokenQuarantined, .tokensDied, .tokensRevived: noteToken(notice)
        case .startOverdue(let index, let waited):
            log.warning(
                "no update token after a start", stage: .settle, ["app": app(index), "waited_ms": .count(waited)])
        case .startLimited(let index):
            log.warning(
                "start not sent: device limit reached", stage: .admit,
                ["app": app(index), "starts_per_device_hour": .count(settings.limits.startsPerDeviceHour)])
        case .refused(let index, let status, let reason):
            log.warning(
                "event rejected by APNs", stage: .settle,
                ["app": app(index), "apns.status": .count(status), "apns.reason": .string(reason)])
        }
    }

    /// Writes what became of tokens.
    private func noteToken(_ notice: Notice) {
        func app(_ index: UInt16) -> LogValue { .string(settings.apps[Int(index)].name) }
        switch notice {
        case .tokenGone(let index, let status, let reason):
            log.info(
                "token removed", stage: .settle,
                ["app": app(index), "apns.status": .count(status), "apns.reason": .string(reason)])
        case .tokenQuarantined(let index, let fault, let reason):
            let environment = settings.apps[Int(index)].environment
            log.warning(
                "token quarantined", stage: .settle,
                [
                    "app": app(index), "reason": .string(fault.name), "apns.reason": .string(reason),
                    "text": .string(
                        fault == .wrongEnvironment
                            ? "the token is not valid in the \(environment.rawValue) environment: "
                                + "\(environment.tokenOrigin)"
                            : "the token does not belong to bundle_id \(settings.apps[Int(index)].bundleID)"),
                ])
        case .tokensDied(let index):
            log.error(
                "mass token rejection", stage: .settle,
                [
                    "app": app(index),
                    "text": "APNs rejected most previously valid tokens; keeping them and retrying a sample",
                ])
        case .tokensRevived(let index):
            log.notice(
                "rejected tokens accepted again", stage: .settle,
                ["app": app(index), "text": "restoring the remaining tokens"])
        default: break
        }
    }
}

extension PushEnvironment {
    /// A hint for the log: which builds yield tokens of this environment and which do not (Docs/APNs.md 1.1).
    fileprivate var tokenOrigin: String {
        switch self {
        case .production:
            "TestFlight and App Store builds use production tokens; debug builds use sandbox tokens"
        case .sandbox:
            "debug builds use sandbox tokens; TestFlight and App Store builds use production tokens"
        case .simulator: "this simulator did not issue it, or it is marked for another environment"
        }
    }
}
