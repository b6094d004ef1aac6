import Testing
import Wire

/// A card that is restarted after its predecessor has lost its token.
@Suite struct RestartedCardTests {
    @Test(arguments: [false, true], [false, true]) func itIsWatchedFromItsStart(isSplit: Bool, moves: Bool) throws {
        let (poller, audience) = (try Poller(), #""users":["u50"],"attributes_type":"T""#)
        if isSplit {
            try poller.put(1)
            try poller.cluster.addTokens(1..<31)
            try #require(poller.cluster.split != nil)
        }
        func census() throws -> (cards: Int, isWatched: Bool) {
            poller.wait(seconds: 5)
            try poller.put(1, audience)
            let report = try #require(poller.ack?.put)
            return (Int(report.cards) - (isSplit ? 30 : 0), report.isWatched)
        }
        try poller.cluster.addFollowers(50..<51)
        try poller.put(1, audience)
        try poller.startCard(51, user: 50)
        try poller.cluster.ask(#""unregister","activity":"match","token":"\#(SplitCluster.token(51))""#)
        poller.wait(seconds: 16 * 60)
        #expect(try census() == (0, isSplit))
        try poller.cluster.ask(#""cards","action":"restart","activity":"match","user":"u50""#)
        if moves { poller.cluster.moveAll() }
        #expect(try census() == (1, true))
        try poller.startCard(52, user: 50)
        #expect(try census() == (1, true))
    }
}
