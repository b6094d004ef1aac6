internal import Cluster
internal import Codes
internal import Configuration
internal import Coordination
internal import CoreTypes
internal import Loops
internal import Telemetry
internal import Wire

/// Logs the core's notices about the cluster.
extension CoreLoop {
    /// Writes what an operator should know of the cluster.
    func note(_ notice: ClusterNotice) {
        switch notice {
        case .chartered(let cluster, let voters):
            log.notice("cluster bootstrapped", ["cluster_uuid": .string("\(cluster)"), "voters": .count(voters)])
            noteFounding()
        case .joined(let cluster): log.notice("cluster joined", ["cluster_uuid": .string("\(cluster)")])
        case .refused(let reason, let detail): noteRefusal(reason, detail)
        case .twin(let name, let goesOn, let waits):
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
        case .tookOver(let shards, let milliseconds): noteTakeOver(shards, milliseconds)
        case .letGo(let shards): log.notice("shards released", stage: .route, ["shards": .count(shards)])
        case .digestsDiffer(let shard, let member):
            log.error(
                "replicas differ", stage: .replicate,
                ["shard": .count(shard), "member": .string(name(of: member))])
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

    private func noteRefusal(_ reason: RefusalReason, _ detail: String) {
        let isTwin = reason == .running || reason == .nameTaken
        let text = isTwin ? "\(detail). \(Code.nodeDoubled.action)" : detail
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

    private func noteTakeOver(_ shards: Int, _ milliseconds: Int64) {
        log.notice(
            "shards acquired", stage: .route, ["shards": .count(shards), "duration_ms": .integer(milliseconds)])
        guard recovery == nil else { return }
        let report = RecoveryReport(core.adopted, channels: core.state.channelCount, milliseconds: milliseconds)
        recovery = report
        log.notice("recovered", stage: .replicate, report.fields)
    }
}
