import CarillonClient
import CarillonLocalCluster
import Codes
import LiveActivity
import Loops
import Testing
import Wire

/// A rolling upgrade. The nodes begin with the previous minor version of the mesh protocol, in which they have to skip
/// a part of every forwarded event from those that were upgraded.
extension FaultScenario {
    static let meshProtocol = "CARILLON_CLUSTER_MESH_PROTOCOL"

    func upgrade(_ run: FaultRun) async throws {
        var upgraded: [String] = []
        for name in run.cluster.nodes.map(\.name) {
            #expect(run.cluster.endNode(name) == .exited(0))
            run.cluster.set(Self.meshProtocol, to: "current", for: name)
            try run.cluster.startNode(name)
            upgraded.append(name)
            try run.waitUntilHealthy()
            run.ledger.mark()
            try run.waitUntilServed()
            for node in run.cluster.nodes { try await checkView(of: node.name, upgraded: upgraded, run) }
        }
    }

    /// A node knows the protocol version and release of each member, and has refused no frame.
    private func checkView(of name: String, upgraded: [String], _ run: FaultRun) async throws {
        let admin = try CarillonProducer(run.cluster.clientSettings(admin: true, nodes: [name]))
        let expected: [[String?]] = run.cluster.nodes.map { member in
            let minor = upgraded.contains(member.name) ? MeshHeader.minor : MeshHeader.previousMinor
            return ["2.\(minor)", ProgramVersion.current.description]
        }
        var status = JSONValue.null
        var seen: [[String?]] = []
        _ = try await eventually(within: 20_000) {
            let bytes = try await admin.nodeStatus()
            status = try JSONValue(parsing: bytes.span, limits: JSONLimits(bytesMax: 1 << 20))
            seen = (status["members"]?.array ?? []).map { [$0["mesh_protocol"]?.string, $0["version"]?.string] }
            return seen == expected
        }
        await admin.close()
        #expect(seen == expected, "\(name) after \(upgraded)")
        #expect(status["mesh"]?["undecodable"]?.integer == 0, "\(name) after \(upgraded)")
    }
}
