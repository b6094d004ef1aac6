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
            log.error("events refused, disk failing", stage: .replicate, ["batch": .count(batch)])
        case .rowLeftOut(let shard, let fault):
            log.error(
                "row left out", stage: .replicate,
                ["shard": .count(shard), "code": .string(fault.code.id), "error": .text(fault)])
        case .channelCreated(let index): log.notice("channel created", stage: .settle, ["app": app(index)])
        case .channelAdopted(let index): log.warning("channel adopted", stage: .settle, ["app": app(index)])
        case .channelMayBeLeft(let index):
            log.warning(
                "a create got no answer or a faulty one", stage: .settle,
                [
                    "app": app(index),
                    "text": "APNs may have a channel now that no name has: see carillon channel reconcile --app APP",
                ])
        case .channelLost(let index): log.error("channel gone at APNs", stage: .settle, ["app": app(index)])
        case .channelReplaced(let key):
            log.error(
                "channel replaced", stage: .settle,
                [
                    "app": .string(key.app), "channel": .string(key.name),
                    "text": "APNs had lost it; apps must follow the new ID: see carillon channel show NAME --app APP",
                ])
        case .channelFound(let key), .channelRestored(let key):
            let isRestored = notice == .channelRestored(key)
            log.notice(
                isRestored ? "former channel restored" : "former channel found", stage: .settle,
                [
                    "app": .string(key.app), "channel": .string(key.name),
                    "text": .string(isRestored ? "apps follow it again" : "it gets every event beside the one of now"),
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
                "start not sent", stage: .admit,
                ["app": app(index), "starts_per_device_hour": .count(settings.limits.startsPerDeviceHour)])
        case .refused(let index, let status, let reason):
            log.warning(
                "event refused by APNs", stage: .settle,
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
                            ? "no token of the environment \(environment.rawValue): \(environment.tokenOrigin)"
                            : "a token of another app than bundle_id \(settings.apps[Int(index)].bundleID)"),
                ])
        case .tokensDied(let index):
            log.error(
                "tokens died at once", stage: .settle,
                [
                    "app": app(index),
                    "text": "APNs calls most dead that it had served; they are kept, and some are tried again soon",
                ])
        case .tokensRevived(let index):
            log.notice(
                "refused tokens served again", stage: .settle, ["app": app(index), "text": "the others follow"])
        default: break
        }
    }
}

extension PushEnvironment {
    /// A hint for the log: which builds yield tokens of this environment and which do not (Docs/APNs.md 1.1).
    fileprivate var tokenOrigin: String {
        switch self {
        case .production:
            "builds from TestFlight and the App Store bring production tokens; one of a debug build is of sandbox"
        case .sandbox:
            "debug builds bring sandbox tokens; one from TestFlight or the App Store is of production"
        case .simulator: "it was not made by this simulator, or is marked as of another environment"
        }
    }
}
