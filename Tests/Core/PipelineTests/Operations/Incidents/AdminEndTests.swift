import CarillonDelivery
import Testing
import Wire

/// The end of `carillon activity end`.
@Suite struct AdminEndTests {
    @Test(arguments: [false, true], [false, true])
    func itPassesAPauseWithoutWhatIsHeld(isSplit: Bool, hasEnded: Bool) throws {
        let poller = try Poller()
        try poller.put(1)
        if isSplit { try poller.cluster.addTokens(1..<21) }
        try poller.startCard(21, user: 21)
        try #require((poller.cluster.split != nil) == isSplit)
        try poller.pause()
        try poller.put(2, Poller.alert("Wrong"))
        if hasEnded { try poller.end(Poller.alert("Over")) }
        #expect(try poller.endAll() == #"{"devices":\#(isSplit ? 21 : 1)}"#)
        #expect(poller.node.pushes.allSatisfy { $0.item.passesPause })
        #expect(poller.pushes().sorted() == ((isSplit ? 1 : 21)...21).map { "\($0) end 1" }.sorted())
        #expect(try poller.endAll().contains("ended"))
        try poller.resume()
        #expect(poller.pushes() == [])
    }

    @Test(arguments: [false, true]) func itEndsTheCardsOfATopic(removes: Bool) throws {
        let poller = try Poller()
        try poller.cluster.addFollowers(1..<4, osVersion: "18.2")
        try poller.put(1, #""topics":["t"],"attributes_type":"T","run":"a""#)
        #expect(try poller.list(#""topic":"t""#).map(\.cardCount) == [3])
        #expect(try poller.list(#""topic":"other""#).isEmpty)
        try poller.pause()
        try poller.endAll(removes: removes)
        let end = try #require(poller.node.pushes.first?.item.payload)
        #expect(String(decoding: end, as: UTF8.self).contains("dismissal-date") == removes)
        #expect(poller.pushes() == ["channel end 1"])
        #expect(try poller.put(2, #""run":"a""#) == "refused: ended")
    }

    @Test func onlyAnAdminMaySendIt() throws {
        let request = try SplitCluster().request(#""cards","action":"end-all","activity":"match""#)
        #expect(request.traits.right == .administer)
    }

    @Test func itReachesTheCardsOfARunThatWasReplacedDuringThePause() throws {
        let poller = try Poller()
        try poller.startCard()
        try poller.put(1)
        try poller.pause()
        #expect(try poller.end(#""id":"carillon-admin-end""#) == "refused: bad-field")
        try poller.end(#""state":{"n":2}"#, Poller.alert("Wrong"))
        try poller.put(3, #""run":"b""#)
        try poller.endAll()
        poller.wait(seconds: 2)
        #expect(poller.pushes() == ["1 end 1"])
    }

    @Test func aRemovalGivesNoCardTheStateOfAnotherRun() throws {
        let poller = try Poller()
        try poller.startCard()
        try poller.put(1, #""run":"a""#)
        try poller.pause()
        try poller.end(#""run":"a""#)
        try poller.put(3, #""run":"b""#)
        try poller.endAll(removes: true)
        poller.wait(seconds: 2)
        #expect(poller.pushes() == ["1 end 1"])
    }

    @Test func itReachesALateTokenAfterTheNameIsReopened() throws {
        let poller = try Poller()
        try poller.startCard()
        try poller.put(1)
        try poller.pause()
        poller.node.acceptsPushes = false
        try poller.endAll()
        try poller.put(2, #""run":"b""#)
        poller.node.acceptsPushes = true
        try poller.startCard(3, user: 3)
        try poller.startCard(2, user: 2, #","instance":1"#)
        #expect(poller.pushes() == ["2 end 1"])
    }
}
