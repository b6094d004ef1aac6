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
        direct(.devices(request), .devices(state), call, way, core, now: now) { .request(state.input(origin: $0)) }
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
