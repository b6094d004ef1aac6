import CarillonCluster
import CarillonOwner
import LiveActivity
import Testing
import Wire

/// A channel's deletion waits for its end, which nothing could send afterwards.
@Suite struct ChannelDeletionTests {
    private let poller: Poller
    private let key: Key

    init() throws {
        poller = try Poller()
        key = try #require(Key(app: "shop", kind: .channel, name: "match"))
        try poller.cluster.ask(#""channel","action":"create","channel":"match""#)
    }

    private func end() throws {
        try poller.cluster.ask(
            #""publish","channel":"match","id":"e""#, lines: [#"{"aps":{"event":"end","content-state":{"n":1}}}"#])
    }

    private func delete() throws -> [String] {
        poller.node.submit(try poller.cluster.request(#""channel","action":"delete","channel":"match""#))
    }

    @Test func itGoesOnOnceTheEndIsSent() throws {
        poller.node.lanesAreFull = true
        try end()
        #expect(try delete() == [] && poller.node.core.hasChannel(key))
        poller.node.lanesAreFull = false
        #expect(poller.node.responses(afterTurns: 10) == [])
        #expect(poller.pushes() == ["channel end 1"] && !poller.node.core.hasChannel(key))
    }

    @Test(arguments: [#""forget""#, #""cards","action":"end-all""#])
    func aHeldEndHasItRefusedWithRemediesThatWork(remedy: String) throws {
        try poller.pause()
        try end()
        #expect(try delete() + poller.node.responses(afterTurns: 40) == ["1/1 overloaded"])
        #expect(poller.node.core.hasChannel(key))
        try poller.cluster.ask(remedy + #","channel":"match""#)
        _ = try delete()
        #expect(!poller.node.core.hasChannel(key))
    }
}
