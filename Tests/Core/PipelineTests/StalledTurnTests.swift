import CarillonActivityTypes
import CarillonDevices
import CarillonPipeline
import CarillonPrimitives
import Testing
import Wire

@testable import CarillonCluster
@testable import CarillonGateway
@testable import CarillonOwner

/// A turn may read a request long after it began, and must not date it before it was sent.
@Suite struct StalledTurnTests {
    private let node: LoneNode = LoneNode {
        $0.access = AccessControl(
            producers: ["all": .init(apps: ["shop"], prefixes: [], devices: [""], starts: [""])], admins: [:],
            insecure: false)
    }

    private func deliver(_ request: ProducerMessage, to pipeline: Pipeline, now: Moment) {
        let (caller, connection) = (Principal(user: "all", credential: "all", role: .producer), Connection(number: 2))
        _ = pipeline.gateway.greet(caller, on: connection, client: "test", sequence: 0, now: now)
        pipeline.gateway.receive(.success(request), from: connection, core: pipeline.core, now: now) { caller }
    }

    @Test(arguments: [false, true]) func aSignOutIsDatedWhenItWasRead(isForwarded: Bool) throws {
        let text = #"{"command":"devices","seq":1,"app":"shop","action":"remove","user":"ann"}"#
        let request = try ProducerMessage.decode([Array("CRL1".utf8), Array(text.utf8)]).get()
        let forward = Forward(
            request: 1, hops: 0, user: Array("all".utf8), session: 1, content: .frames(request.frames()))
        let record = try #require(node.core.identity)
        let cluster = try #require(node.core.bootstrapConfig).cluster
        let header = MeshHeader(
            cluster: cluster, sender: record.id, generation: record.generation, target: record.id,
            targetGeneration: record.generation)
        let pipeline = Pipeline(core: node.core, gateway: node.gateway, gatherMilliseconds: 0)
        let began = node.now
        var io = ScriptedIO(pipeline: pipeline)
        io.now = began
        (io.requests, io.frames) = isForwarded ? (0, 1) : (1, 0)
        io.whileReading = { reader in
            reader.now = began.advanced(byMilliseconds: 500)
            if isForwarded {
                pipeline.receive(.forward(forward), header, now: began)
            } else {
                deliver(request, to: pipeline, now: began)
            }
        }
        _ = pipeline.turn(&io, now: began)
        let ann = DeviceName(app: 0, user: Array("ann".utf8), device: [])
        let signOut = try #require(node.core.owner.registry.signOuts.covering(ann))
        #expect(signOut.endsUpTo.milliseconds == began.wall.milliseconds + 500)
    }
}
