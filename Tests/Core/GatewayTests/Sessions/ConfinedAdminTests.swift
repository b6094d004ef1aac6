import Testing
import Wire

@testable import CarillonGateway

/// An admin whose `apps` leave out `shop`.
@Suite struct ConfinedAdminTests {
    private func requests() throws -> [ProducerMessage] {
        let placements = PlacementRequest.Action.allCases.flatMap { action in
            let nodes = [.drain, .resume, .weight, .resetWeight].contains(action) ? ["n1"] : []
            return [false, true].map {
                PlacementRequest(
                    action, nodes: nodes, weight: action == .weight ? 1 : nil, app: action.isAboutApp ? "shop" : "",
                    isDryRun: $0)
            }
        }
        let others = [
            #""get","activity":"a""#, #""activity","activity":"a""#, #""forget","activity":"a""#,
            #""cards","action":"end-all","activity":"a""#, #""cards","action":"reset","activity":"a""#,
            #""register","activity":"a","token":"aabb""#, #""unregister","activity":"a","token":"aabb""#,
            #""status","activity":"a","id":"e""#, #""cards","action":"restart","activity":"a","user":"anna""#,
            #""channel","action":"list""#, #""channel","action":"reconcile""#,
            #""channel","action":"create","channel":"c""#, #""channel","action":"delete","channel":"c""#,
        ]
        let cluster = try SplitCluster()
        let devices = [DeviceRequest.Action.erase, .remove(ends: true), .list(topic: "", cursor: 0, limit: 1)]
        let ofCluster: [ProducerMessage] = [
            .reload(Reload()), .remove(MemberRemoval(node: "n1")), .recover(ShardRecovery(shard: nil)),
            .nodeStatus(DocumentQuery(sequence: 1)),
        ]
        let named: [ProducerMessage] = try placements.map { .placement($0) } + others.map { try cluster.request($0) }
        return ofCluster + named
            + devices.map {
                .devices(DeviceRequest(app: "shop", $0, user: "anna", device: $0 == devices[1] ? "d" : ""))
            }
    }

    @Test(arguments: ["shop", "other"]) func aRequestIsRefusedExactlyIfItsTraitsNameAnotherApp(app: String) throws {
        let node = LoneNode {
            let grant = AccessControl.Grant(apps: [app], prefixes: [""], devices: [""], starts: [""])
            $0.access = AccessControl(producers: [:], admins: ["ops": grant], insecure: false)
        }
        _ = node.greet(Principal(user: "ops", credential: "key", role: .admin))
        let session = try #require(node.gateway.sessions.newest(user: Array("ops".utf8)))
        for request in try requests() {
            let traits = request.traits
            let changesPause = traits.command.hasPrefix("app ") && traits.isAudited(ofAdmin: true)
            let isForeign = app != "shop" && (traits.app != nil || changesPause)
            #expect((node.gateway.refusal(of: request, session) != nil) == isForeign, "\(traits.command)")
        }
    }
}
