import CarillonActivityTypes
import CarillonCluster
import CarillonCoordination
import CarillonCoreTypes
import CarillonOwner
import CarillonPrimitives
import Codes
import LiveActivity
import Wire

/// Asks one node whether it has update tokens of a user or device that is signing out. It is needed when the device
/// registry does not know that user or device.
struct SignOutSearch {
    /// The first frame, which distinguishes a search from a caller's request, whose first frame names its protocol.
    private static let marker: [UInt8] = Array("CRLS".utf8)

    var sequence: Int64 = 0
    var app: String = ""
    var user: [UInt8] = []
    var device: [UInt8] = []

    var frames: [[UInt8]] {
        var search: SignOutSearch = self
        return [Self.marker, Coder.encode { search.code(&$0) }]
    }

    private mutating func code(_ coder: inout Coder) {
        coder.field(&sequence)
        coder.text(&app, limit: Int(UInt16.max))
        coder.bytes(&user, limit: Int(UInt16.max))
        coder.bytes(&device, limit: Int(UInt16.max))
    }

    /// Decodes a search from forwarded frames; nil if they are not a valid `SignOutSearch`.
    static func decode(_ frames: [[UInt8]]) -> SignOutSearch? {
        guard frames.count == 2, frames[0] == marker else { return nil }
        var search = SignOutSearch()
        return Coder.decode(frames[1], { search.code(&$0) }) ? search : nil
    }
}

/// Combines the device registry's response to a sign-out with the results of the `SignOutSearch` on all nodes.
private final class SignOutCall {
    var response: GatewayMessage?
    var findsTokens: Bool?
    private var isAnswered: Bool = false

    /// Returns the caller's response the first time that it is complete, and otherwise nil. It waits for the search
    /// only if the registry changed nothing.
    func takeResponse(sequence: Int64) -> GatewayMessage? {
        guard !isAnswered, var response else { return nil }
        if var removed = response.devicesDocument.map(RemovedDevices.init), !removed.changed {
            guard let findsTokens else { return nil }
            removed.changed = findsTokens
            response = GatewayMessage(devices: removed.json, sequence: sequence)
        }
        isAnswered = true
        return response
    }
}

extension Gateway {
    /// Handles a backend's sign-out of a user or device that the registry does not know; returns false for other
    /// requests.
    ///
    /// It asks every node for update tokens, to tell the caller whether anything changed. The search is sent first and
    /// the sign-out does not wait for it, so the caller's requests stay in order. A node that does not respond counts
    /// as having tokens.
    mutating func takeUnregisteredSignOut(
        _ request: DeviceRequest, _ app: UInt16, _ call: Call, _ core: NodeCore, now: Moment
    ) -> Bool {
        guard case .remove = request.action, case .session = call.caller, !call.user.isOfPhones else { return false }
        let name = DeviceName(app: app, user: Array(request.user.utf8), device: Array(request.device.utf8))
        guard !core.owner.hasDevices(matching: name) else { return false }
        let state = SignOutCall()
        let whole: PendingRequest = pending(request.sequence, .activity, call)
        func step(awaiting count: Int, _ onResponses: @escaping ([GatewayMessage]) -> Void) -> Call {
            let step = Step(awaiting: count) { gateway, responses, _, _ in
                onResponses(responses)
                if let response = state.takeResponse(sequence: whole.sequence) { gateway.finish(whole, response) }
            }
            return Call(caller: .step(step), user: call.user)
        }
        let others: [Member] = core.members.filter {
            $0.state != .dead && $0.state != .left && $0.member.id != core.id
        }.map(\.member)
        let searching: Call = step(awaiting: others.count + 1) { responses in
            state.findsTokens = responses.contains { $0.devicesDocument?["found"]?.bool != false }
        }
        let search = SignOutSearch(sequence: request.sequence, app: request.app, user: name.user, device: name.device)
        answer(search, searching, core)
        for member in others { handOn(OutgoingRequest(search), searching, to: member, core, now: now) }
        carry(devices: request, app, step(awaiting: 1) { state.response = $0[0] }, core, now: now)
        takeSteps(core, now: now)
        return true
    }

    mutating func answer(_ search: SignOutSearch, _ call: Call, _ core: NodeCore) {
        let request: PendingRequest = pending(search.sequence, .activity, call)
        // Refuse a search that came here to be relayed, because it does not say which node it is meant for.
        guard let app = appIndex(Array(search.app.utf8)[...]), !call.isOnDetour else {
            return refuse(request, Fault(.noAnswer))
        }
        let name = DeviceName(app: app, user: search.user, device: search.device)
        let found: Bool = core.owner.hasUpdateTokens(matching: name)
        finish(request, GatewayMessage(devices: ["found": .bool(found)], sequence: search.sequence))
    }
}
