import CarillonClient
import Codes
import Loops
import Messaging
import Testing
import Wire

@Suite struct HostNameTests {
    private func port(of node: FakeNode) -> String { String(node.endpoint.split(separator: ":").last ?? "") }

    /// Returns why a publish fails at a node whose name is resolved by `lookUp`.
    private func fault(_ lookUp: @escaping NameResolver.LookUp, answerMilliseconds: Int64) async throws -> Fault? {
        var settings = settings("tcp://node.test:1")
        settings.lookUp = lookUp
        settings.absentMilliseconds = 0
        settings.answerMilliseconds = answerMilliseconds
        let producer = try CarillonProducer(settings)
        let refusal = await #expect(throws: Refusal.self) { try await producer.publish(try event(1)) }
        await producer.close(flushMilliseconds: 0)
        return refusal?.fault
    }

    @Test func aNameThatHangsHoldsUpNeitherOtherNodesNorTheEnd() async throws {
        let node = try FakeNode(script: FakeNode.willing)
        let release = Wakeup()
        var settings = settings("tcp://gone.test:1", "tcp://well.test:\(port(of: node))")
        settings.answerMilliseconds = 60_000
        settings.lookUp = { host in
            if host == "gone.test" { release.wait() }
            return ["127.0.0.1"]
        }
        let producer = try CarillonProducer(settings)
        #expect(try await producer.publish(try event(1)).copies == 1)
        await producer.close()
        release.signal()
        node.stop()
    }

    @Test func everyAddressOfANameIsTriedBeforeTheNodeCountsAsAbsent() async throws {
        let node = try FakeNode(script: FakeNode.willing)
        var settings = settings("tcp://node.test:\(port(of: node))")
        settings.lookUp = { _ in ["127.0.0.2", "127.0.0.3", "127.0.0.1"] }
        settings.absentMilliseconds = 0
        (settings.connectMilliseconds, settings.answerMilliseconds) = (60_000, 60_000)
        let producer = try CarillonProducer(settings)
        #expect(try await producer.publish(try event(1)).copies == 1)
        await producer.close()
        node.stop()
    }

    @Test func aFailedLookUpIsToldAsSuch() async throws {
        let unknown = try await fault({ _ in [] }, answerMilliseconds: 60_000)
        #expect(unknown == Fault(.noAnswer, "the host name node.test is unknown"))
        let failed = try await fault(
            { (_) throws(Fault) in throw Fault(.resolveFailed, "try again") }, answerMilliseconds: 60_000)
        #expect(failed == Fault(.noAnswer, "the DNS lookup of node.test failed: try again"))
    }

    @Test func aLookUpThatOutlastsTheCallIsToldAsSuch() async throws {
        let release = Wakeup()
        defer { release.signal() }
        let fault = try await fault({ _ in release.wait() ? [] : ["127.0.0.1"] }, answerMilliseconds: 1)
        #expect(fault == Refusal.lookUpPending.fault)
    }
}
