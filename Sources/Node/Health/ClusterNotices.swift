internal import Cluster
internal import Codes
internal import Configuration
internal import Loops
internal import Telemetry
internal import Wire

/// Logs the core's notices about the cluster.
extension CoreLoop {
    /// Writes what an operator should know of the cluster.
    func note(_ notice: ClusterNotice) {
        switch notice {
        case .chartered(let cluster, let voters):
            log.notice("cluster made", ["cluster_uuid": .string("\(cluster)"), "voters": .count(voters)])
            noteFounding()
        case .joined(let cluster): log.notice("cluster joined", ["cluster_uuid": .string("\(cluster)")])
        case .refused(let reason, let detail): noteRefusal(reason, detail)
        case .twin(let name, let goesOn, let waits):
            let code = Code.nodeDoubled
            log.error(
                "two processes under one name",
                [
                    "code": .string(code.id), "member": .string(name), "goes_on": .string(goesOn),
                    "waits": .string(waits), "text": .string(code.action),
                ])
        case .member(let name, let state):
            log.notice("member", ["member": .string(name), "state": .string(state.name)])
        case .coordinator(let name, let term):
            log.notice("coordinator", ["member": .string(name ?? ""), "term": .count(term)])
        case .lease(let isHeld):
            if isHeld {
                log.notice("lease held", stage: .dispatch)
            } else {
                log.warning("lease ended", stage: .dispatch)
            }
        case .tookOver(let shards, let milliseconds): noteTakeOver(shards, milliseconds)
        case .letGo(let shards): log.notice("shards let go", stage: .route, ["shards": .count(shards)])
        case .digestsDiffer(let shard, let member):
            log.error(
                "replicas differ", stage: .replicate,
                ["shard": .count(shard), "member": .string(name(of: member))])
        case .shardsClosed(let count):
            log.error("shards without enough copies", stage: .replicate, ["shards": .count(count)])
        case .lossAccepted(let shards):
            log.warning(
                "loss accepted", stage: .replicate,
                ["shards": .count(shards.count), "first_shard": .count(shards.first ?? 0)])
        case .memberRemoved(let name): log.warning("member removed", ["member": .string(name)])
        case .removed:
            let code = Code.nodeRemoved
            log.error(
                "not let in", ["code": .string(code.id), "text": .string("\(code.meaning) \(code.action)")])
        case .gaveWay:
            let code = Code.dataGivenUp
            log.error(
                "log given up",
                ["code": .string(code.id), "text": .string("another node was recovered as well. \(code.action)")])
        case .leftBehind:
            let code = Code.rowTooNew
            log.error("log not understood", ["code": .string(code.id), "text": .string(code.action)])
        case .flapping(let name, let milliseconds):
            log.warning("member flaps", ["member": .string(name), "owns_again_in_ms": .integer(milliseconds)])
        case .cutOff(true):
            log.error("APNs out of reach", stage: .dispatch, ["text": .string("other nodes are to own its keys")])
        case .cutOff(false): log.notice("APNs reached again", stage: .dispatch)
        case .stranded, .disk, .clockOff, .clockStepped, .clockAccepted: noteMachine(notice)
        }
    }

    private func noteRefusal(_ reason: RefusalReason, _ detail: String) {
        let isTwin = reason == .running || reason == .nameTaken
        let text = isTwin ? "\(detail). \(Code.nodeDoubled.action)" : detail
        log.error("not let in", ["reason": .string("\(reason)"), "text": .string(text)])
    }

    /// Logs notices about this machine's links, disk and clock.
    private func noteMachine(_ notice: ClusterNotice) {
        switch notice {
        case .stranded(true):
            let code = Code.nodeStranded
            log.error(
                "data ports do not answer", stage: .replicate,
                ["code": .string(code.id), "text": .string("other nodes are to own its keys. \(code.action)")])
        case .stranded(false): log.notice("data ports answer again", stage: .replicate)
        case .disk(.well): log.notice("disk takes writes again", stage: .replicate)
        case .disk(let state):
            log.error(
                "disk sick", stage: .replicate,
                [
                    "disk": .string(state.name), "directory": .string(settings.node(nodeName)?.dataDirectory ?? ""),
                    "text": .string(state.advice),
                ])
        case .clockOff(let name, let milliseconds):
            log.warning("clock off", ["member": .string(name), "offset_ms": .integer(milliseconds)])
        case .clockStepped(let milliseconds):
            log.error(
                "clock was set",
                [
                    "by_ms": .integer(milliseconds),
                    "text": .string(
                        "the node sends nothing until the coordinator has compared its clock with those of the others;"
                            + " when that takes long, put right how this machine gets its time"),
                ])
        case .clockAccepted(let milliseconds):
            log.notice("clock is right again", ["was_set_by_ms": .integer(milliseconds)])
        default: break
        }
    }

    private func noteTakeOver(_ shards: Int, _ milliseconds: Int64) {
        log.notice(
            "shards taken over", stage: .route, ["shards": .count(shards), "duration_ms": .integer(milliseconds)])
        guard recovery == nil else { return }
        let report = RecoveryReport(core.adopted, channels: core.state.channels.count, milliseconds: milliseconds)
        recovery = report
        log.notice("recovered", stage: .replicate, report.fields)
    }
}
