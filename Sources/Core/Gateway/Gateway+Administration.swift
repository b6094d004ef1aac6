import CarillonActivityTypes
import CarillonCluster
import CarillonCoordination
import CarillonCoreTypes
import CarillonDelivery
import CarillonOwner
import CarillonPrimitives
import Codes
import Wire

/// Routes placement requests to the coordinator, and reloads to the node that they name.
extension Gateway {
    mutating func carry(placement request: PlacementRequest, _ call: Call, _ core: NodeCore, now: Moment) {
        let kind: PendingRequest.Kind = request.isReadOnly ? .document : .recovery
        if request.action.isAboutApp, let fault = refusal(toPause: request.app, core) {
            return refuse(pending(request.sequence, kind, call), fault)
        }
        direct(.placement(request), kind, call, core.routeCoordinator(), core, now: now) { origin in
            .placement(origin: origin, request)
        }
    }

    mutating func carry(reload: Reload, _ call: Call, _ core: NodeCore, now: Moment) {
        if let node = reload.node, node != settings.node, core.member(named: node) == nil {
            let fault = Fault(.unknownMember, "\(settings.node) has not heard from a node named \(node)")
            return refuse(pending(reload.sequence, .reload, call), fault)
        }
        switch way(toNode: reload.node, core) {
        case .here:
            effects.append(
                .reload(origin: remember(reload.sequence, kind: .reload, call: call), isTrial: reload.isTrial))
        case .node(let member):
            handOn(OutgoingRequest(.reload(reload), .reload, shard: nil), call, to: member, core, now: now)
        case .nowhere(let fault): refuse(pending(reload.sequence, .reload, call), fault)
        }
    }

    private func refusal(toPause app: String, _ core: NodeCore) -> Fault? {
        // An app that was removed while it was paused can still be resumed.
        let isKnown: Bool = core.owner.settings.apps.contains(app) || core.state.pause(of: app).isPaused
        return isKnown ? nil : Fault(.unknownApp, at: "app")
    }
}

extension WireFinding {
    static let pushesPaused = WireFinding(warning: .pushesPaused, at: "app")
}

extension ProducerMessage {
    /// These are exempt from `Allowance.commandsPerSecond`, at which 100,000 wrong cards would stay for 17 minutes.
    var isIncidentCommand: Bool {
        guard case .devices(let request) = self, case .operate(_, let operation) = request.action else { return false }
        return operation.isIncidentCommand
    }
}
