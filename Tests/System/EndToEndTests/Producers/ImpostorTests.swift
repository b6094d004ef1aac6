import CarillonClient
import CarillonLocalCluster
import Codes
import LiveActivity
import Messaging
import Testing
import Wire

extension EndToEnd {
    /// A caller is identified by its certificate alone, whatever name it claims.
    @Suite struct ImpostorTests {
        /// The number with which libzmq's second ROUTER begins when nobody seeds `rand`: that of the producers' port.
        private static let unseeded: UInt32 = 3_829_176_425

        private static func identity(_ number: UInt32) -> [UInt8] {
            [0] + (0..<4).map { UInt8(truncatingIfNeeded: number >> (24 - 8 * $0)) }
        }

        @Test(.timeLimit(.minutes(1))) func aTakenIdentityBringsNoSession() throws {
            let trial = try Trial()
            defer { trial.end() }
            let query = ProducerMessage.nodeStatus(DocumentQuery(sequence: 2, .status))
            let identity = Array("ops".utf8)
            for _ in 0..<2 {
                let admin = try RawProducer(trial, admin: true, identity: identity)
                #expect(admin.open()?.role == "admin")
                admin.send(query)
                guard case .nodeStatus = admin.receive() else {
                    Issue.record("the admin is not answered")
                    return
                }
                admin.close()
                // While the node has not noticed yet that the admin is gone, the identity is taken: then nothing comes.
                var refusal: Code?
                #expect(
                    try eventually {
                        let impostor = try RawProducer(trial, identity: identity)
                        impostor.send(query)
                        guard case .nack(let nack) = impostor.receive(within: 500) else { return false }
                        refusal = nack.known
                        return true
                    })
                #expect(refusal == .helloRequired)
            }
        }

        @Test(.timeLimit(.minutes(1))) func whoClaimsTheIdentityThatComesNextEndsNoNode() async throws {
            let trial = try Trial()
            defer { trial.end() }
            let claims = try (0..<16).map { try RawProducer(trial, identity: Self.identity(Self.unseeded + $0)) }
            for _ in 0..<17 {
                let honest = try trial.client()
                try await honest.ping()
                await honest.close()
            }
            #expect(trial.cluster.nodeEnding() == nil)
            // One that speaks is known by its identity, and cut off.
            claims[0].send(.hello(Hello(sequence: 1, client: "claim")))
            #expect(claims[0].receive(within: 500) == nil)
            let admin = try trial.client(admin: true)
            #expect(
                try await eventually {
                    try await trial.status(admin)["stages"]?["ingest"]?["identity_claims"]?.integer ?? 0 > 0
                })
            await admin.close()
        }
    }
}
