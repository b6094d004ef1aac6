import CarillonCluster
import CarillonCoreTypes
import CarillonDelivery
import CarillonPrimitives
import Codes
import Wire

/// Routes requests about devices, topics and batches of update tokens. A batch is forwarded as one request.
extension Gateway {
    mutating func carry(devices request: DeviceRequest, _ app: UInt16, _ call: Call, _ core: NodeCore, now: Moment) {
        if let transfer = request.transfer { return carry(transfer, in: request, call, core, now: now) }
        var request = request
        if case .session(let serial) = call.caller { request.isFromAdmin = sessions[serial]?.role == .admin }
        if case .operate(let target, let operation) = request.action {
            return carry(operation, on: target, in: request, app, call, core, now: now)
        }
        if let listing = request.listing { return carry(listing, in: request, app, call, core, now: now) }
        if takeUnregisteredSignOut(request, app, call, core, now: now) { return }
        let rights = settings.access.deviceRights(
            user: String(decoding: call.user, as: UTF8.self), isAdmin: request.isFromAdmin, app: request.app)
        let state = DeviceCall(request, app: app, rights, limits(of: call.user))
        let way = request.target.map { core.route($0.name, now: now) } ?? core.routeRegistry(now: now)
        // An owner of an older release would respond with `unknownCommand`, so give the real reason here.
        if case .node = way, !core.featureLevel.supports(.deviceProfiles) {
            let nack = Nack(.upgradeIncomplete, sequence: request.sequence)
            return finish(pending(request.sequence, .devices(state), call), .nack(nack))
        }
        if !core.featureLevel.supports(.cardControl), let fault = Self.refusal(beforeCardControl: request) {
            return refuseBeforeUpgrade(request, fault, call, way)
        }
        if !core.featureLevel.supports(.tokenRuns), Self.namesRun(request) {
            return refuseBeforeUpgrade(request, .tokenRunsNeedUpgrade, call, way)
        }
        direct(.devices(request), .devices(state), call, way, core, now: now) { .request(state.input(origin: $0)) }
    }

    private static func namesRun(_ request: DeviceRequest) -> Bool {
        guard case .tokens(_, let lines) = request.action else { return false }
        return (0..<lines.count).contains { lines[$0].flatMap { try? TokenLine($0) }?.run.isEmpty == false }
    }

    /// Returns a fault if a device update uses a feature that a node of 0.3 lacks; else nil. A card's `status` gets the
    /// same error as from such a node, after which CarillonKit sends its list of cards without statuses.
    private static func refusal(beforeCardControl request: DeviceRequest) -> Fault? {
        guard case .update(let lines) = request.action else { return nil }
        for index in 0..<lines.count {
            guard let bytes = lines[index], let line = try? DeviceLine(bytes) else { continue }
            if line.isAndroid {
                return Fault(.upgradeIncomplete, "Android devices need every node to be newer than 0.3")
            }
            if line.controlsCards {
                return Fault(.upgradeIncomplete, "Muting and `end_topics` need every node to be newer than 0.3")
            }
            if line.cards?.contains(where: { $0.status != nil }) == true {
                return Fault(.badField, "Omit `status` in `cards` until every node is newer than 0.3", at: "status")
            }
        }
        return nil
    }

    /// Why a session may not make this request; nil if it may.
    func refusal(ofDevices request: DeviceRequest, _ session: Session) -> Nack? {
        if settings.access.isReadersExport(.devices(request), user: session.user, role: session.role) { return nil }
        if request.transfer != nil { return refusal(ofTransferBy: session.user, sequence: request.sequence) }
        guard let app = appIndex(Array(request.app.utf8)[...]) else {
            return Nack(unknownApp: request.app, sequence: request.sequence)
        }
        if let fault = refusal(ofActivities: request, by: session.user, isAdmin: session.role == .admin) {
            return Nack(fault.code, sequence: request.sequence, detail: fault.detail, field: fault.place)
        }
        if request.listing != nil { return nil }
        if let target = request.target { return refusal(of: target.name, app, session, request.sequence) }
        let rights = settings.access.deviceRights(user: session.user, isAdmin: session.role == .admin, app: request.app)
        return rights.refusal(of: request).map {
            Nack($0.code, sequence: request.sequence, detail: $0.detail, field: $0.place)
        }
    }
}

extension Fault {
    static let tokenRunsNeedUpgrade = Fault(.upgradeIncomplete, "a token's `run` needs every node to be newer than 0.9")
}
