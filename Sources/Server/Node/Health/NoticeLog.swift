internal import CarillonActivityTypes
internal import CarillonCluster
internal import CarillonConfiguration
internal import CarillonCoordination
internal import CarillonCoreTypes
internal import CarillonDelivery
import CarillonPrimitives
internal import CarillonTelemetry
internal import Codes
internal import Loops
internal import Wire

/// Writes the core's notices about deliveries and the cluster to the log.
final class NoticeLog {
    private let core: NodeCore
    private let nodeName: String
    private let log: Logger
    private var settings: Settings
    /// A summary of the data that the node restored from disk at startup; nil until it serves some of that data.
    private(set) var recovery: RecoveryReport?

    init(core: NodeCore, nodeName: String, log: Logger, settings: Settings) {
        self.core = core
        self.nodeName = nodeName
        self.log = log
        self.settings = settings
    }

    func use(_ settings: Settings) { self.settings = settings }

    // MARK: Deliveries

    /// Logs a notice about events, starts, tokens or channels.
    func emit(_ notice: Notice) {
        switch notice {
        case .feedback: break
        case .storeFailed(let batch):
            log.error("events rejected: disk failing", stage: .replicate, ["batch": .count(batch)])
        case .rowLeftOut(let shard, let fault):
            log.error(
                "stored row skipped", stage: .replicate,
                ["shard": .count(shard), "code": .string(fault.code.id), "error": .text(fault)])
        case .plansLost(let count): noteLostPlans(count)
        case .channelCreated, .channelAdopted, .channelMayBeLeft, .channelLost, .channelReplaced, .channelFound,
            .channelRestored, .channelDeleted, .channelsUnknown, .channelProblem:
            noteChannel(notice)
        case .tokenGone, .tokenQuarantined, .tokensDied, .tokensRevived: noteToken(notice)
        case .startOverdue(let index, let waited):
            log.warning(
                "no update token after a start", stage: .settle, ["app": app(index), "waited_ms": .count(waited)])
        case .startLimited(let index):
            log.warning(
                "start not sent: device limit reached", stage: .admit,
                ["app": app(index), "starts_per_device_hour": .count(settings.limits.startsPerDeviceHour)])
        case .refused(let index, let status, let reason, .fcm):
            log.warning(
                "event rejected by FCM", stage: .settle,
                ["app": app(index), "fcm.status": .count(status), "fcm.reason": .string(reason)])
        case .refused(let index, let status, let reason, .apns):
            log.warning(
                "event rejected by APNs", stage: .settle,
                ["app": app(index), "apns.status": .count(status), "apns.reason": .string(reason)])
        }
    }

    private func app(_ index: UInt16) -> LogValue { .string(settings.apps[Int(index)].name) }

    private func noteChannel(_ notice: Notice) {
        switch notice {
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
        case .channelDeleted(let key, let cause):
            log.notice(
                "channel deleted", stage: .settle,
                ["app": .string(key.app), "channel": .string(key.name), "reason": .string(cause.rawValue)])
        case .channelsUnknown(let index, let count):
            log.warning("APNs has unknown channels", stage: .settle, ["app": app(index), "count": .count(count)])
        case .channelProblem(let index, let reason):
            log.warning(
                "channel operation failed", stage: .dispatch, ["app": app(index), "apns.reason": .string(reason)])
        default: break
        }
    }

    private func noteLostPlans(_ count: Int) {
        let text: LogValue = "list them with carillon activity list --status lost, and publish them again"
        log.warning("scheduled events lost", stage: .replicate, ["count": .count(count), "text": text])
    }

    private func noteToken(_ notice: Notice) {
        switch notice {
        case .tokenGone(let index, let status, let reason, .fcm):
            log.info(
                "token removed", stage: .settle,
                ["app": app(index), "fcm.status": .count(status), "fcm.reason": .string(reason)])
        case .tokenQuarantined(let index, let fault, let reason, _, .fcm):
            log.warning(
                "token quarantined", stage: .settle,
                [
                    "app": app(index), "reason": .string(fault.name), "fcm.reason": .string(reason),
                    "text": "the token is not of an Android app in the Firebase project of fcm_key_file",
                ])
        case .tokenGone(let index, let status, let reason, .apns):
            log.info(
                "token removed", stage: .settle,
                ["app": app(index), "apns.status": .count(status), "apns.reason": .string(reason)])
        case .tokenQuarantined(let index, let fault, let reason, let isInOtherEnvironment, .apns):
            let own: AppSettings = settings.apps[Int(index)]
            let other: AppSettings? = isInOtherEnvironment ? settings.inOtherEnvironment(own) : nil
            let environment: PushEnvironment = (other ?? own).environment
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

    // MARK: The cluster

    /// Logs a notice about the cluster.
    func emit(_ notice: ClusterNotice) {
        switch notice {
        case .bootstrapped(let cluster, let voters):
            log.notice("cluster bootstrapped", ["cluster_uuid": .string("\(cluster)"), "voters": .count(voters)])
        case .joined(let cluster): log.notice("cluster joined", ["cluster_uuid": .string("\(cluster)")])
        case .refused(let reason, let detail): noteRefusal(reason, detail)
        case .duplicate(let name, let goesOn, let waits):
            let code = Code.nodeDoubled
            log.error(
                "duplicate node name",
                [
                    "code": .string(code.id), "member": .string(name), "goes_on": .string(goesOn),
                    "waits": .string(waits), "text": .string(code.action),
                ])
        case .member(let name, let state):
            log.notice("member state changed", ["member": .string(name), "state": .string(state.name)])
        case .coordinator(let name, let term):
            log.notice("coordinator changed", ["member": .string(name ?? ""), "term": .count(term)])
        case .lease(let isHeld):
            if isHeld {
                log.notice("lease acquired", stage: .dispatch)
            } else {
                log.warning("lease lost", stage: .dispatch)
            }
        case .failoverCompleted(let shards, let milliseconds): noteFailover(shards, milliseconds)
        case .letGo(let shards): log.notice("shards released", stage: .route, ["shards": .count(shards)])
        case .digestsDiffer(let shard, let member):
            log.error(
                "replicas differ", stage: .replicate,
                ["shard": .count(shard), "member": .string(core.displayName(of: member))])
        case .shardsClosed(let count):
            log.error("shards have too few replicas", stage: .replicate, ["shards": .count(count)])
        case .lossAccepted(let shards):
            log.warning(
                "data loss accepted", stage: .replicate,
                ["shards": .count(shards.count), "first_shard": .count(shards.first ?? 0)])
        case .memberRemoved(let name): log.warning("member removed", ["member": .string(name)])
        case .removed:
            let code = Code.nodeRemoved
            log.error(
                "join rejected", ["code": .string(code.id), "text": .string("\(code.meaning) \(code.action)")])
        case .replaced: noteReplacedVolume()
        case .gaveWay:
            let code = Code.dataGivenUp
            log.error(
                "Raft log discarded",
                ["code": .string(code.id), "text": .string("another node was also recovered. \(code.action)")])
        case .leftBehind:
            let code = Code.rowTooNew
            log.error("Raft log is from a newer version", ["code": .string(code.id), "text": .string(code.action)])
        case .flapping(let name, let milliseconds):
            log.warning("member flapping", ["member": .string(name), "owns_again_in_ms": .integer(milliseconds)])
        case .cutOff(true):
            log.error(
                "cannot connect to APNs", stage: .dispatch,
                ["text": .string("moving shards to other nodes if possible; run carillon status for the cause")])
        case .cutOff(false): log.notice("APNs connection restored", stage: .dispatch)
        case .stranded, .disk, .clockOff, .clockStepped, .clockAccepted: noteMachine(notice)
        }
    }

    private func noteReplacedVolume() {
        let code = Code.volumeReplaced
        log.warning("join deferred", ["code": .string(code.id), "text": .string(code.meaning)])
    }

    private func noteRefusal(_ reason: RefusalReason, _ detail: String) {
        let isDuplicate = reason == .running || reason == .nameTaken
        let text = isDuplicate ? "\(detail). \(Code.nodeDoubled.action)" : detail
        log.error("join rejected", ["reason": .string("\(reason)"), "text": .string(text)])
    }

    /// Logs notices about this machine's links, disk and clock.
    private func noteMachine(_ notice: ClusterNotice) {
        switch notice {
        case .stranded(true):
            let code = Code.nodeStranded
            log.error(
                "data connections down", stage: .replicate,
                ["code": .string(code.id), "text": .string("moving shards to other nodes if possible. \(code.action)")])
        case .stranded(false): log.notice("data connections restored", stage: .replicate)
        case .disk(.well): log.notice("disk writable again", stage: .replicate)
        case .disk(let state):
            log.error(
                "disk degraded", stage: .replicate,
                [
                    "disk": .string(state.name), "directory": .string(settings.node(nodeName)?.dataDirectory ?? ""),
                    "text": .string(state.advice),
                ])
        case .clockOff(let name, let milliseconds):
            log.warning("clock skew detected", ["member": .string(name), "offset_ms": .integer(milliseconds)])
        case .clockStepped(let milliseconds):
            log.error(
                "system clock jumped",
                [
                    "by_ms": .integer(milliseconds),
                    "text": .string(
                        "sending is paused until the coordinator has verified this node's clock; if this persists, "
                            + "check NTP on this host"),
                ])
        case .clockAccepted(let milliseconds):
            log.notice("clock verified", ["was_set_by_ms": .integer(milliseconds)])
        default: break
        }
    }

    private func noteFailover(_ shards: Int, _ milliseconds: Int64) {
        log.notice(
            "shards acquired", stage: .route, ["shards": .count(shards), "duration_ms": .integer(milliseconds)])
        guard recovery == nil else { return }
        let report = RecoveryReport(core.adopted, channels: core.state.channelCount, milliseconds: milliseconds)
        recovery = report
        log.notice("recovered", stage: .replicate, report.fields)
    }

    /// Logs which admin has asked for `shard recover` or `node remove`, which can lose data, even if the command fails.
    func emit(_ word: ProducerMessage, by user: [UInt8]) {
        let admin = LogValue.string(String(decoding: user, as: UTF8.self))
        switch word {
        case .recover(let recovery):
            let shard = recovery.shard.map { "\($0)" } ?? "all stuck shards"
            log.warning("shard recovery requested", stage: .replicate, ["admin": admin, "shard": .string(shard)])
        case .remove(let removal):
            log.warning("member removal requested", ["admin": admin, "member": .string(removal.node)])
        default: break
        }
    }

    func noteOutdatedDirectory() {
        let fault = Fault(.storageOutdated, at: settings.node(nodeName)?.dataDirectory ?? nodeName)
        log.error(
            "data directory outdated", stage: .replicate, ["code": .string(fault.code.id), "error": .text(fault)])
    }

    /// Logs that another process has run under this node's identity.
    func noteSuperseded() {
        log.error(
            "superseded by a duplicate node",
            [
                "code": .string(Code.nodeDoubled.id),
                "text": .string("another process ran as \(nodeName); restarting to rejoin the cluster"),
            ])
    }
}

extension PushEnvironment {
    /// A hint for the log when APNs refuses a token in this environment: which app builds have which tokens
    /// (Docs/APNs.md 1.1).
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
