import Testing

@testable import CarillonCards

/// How many starts an activity has in flight, which a crash of the whole cluster would turn into `unknown`.
@Suite struct StartWindowTests {
    @Test(arguments: [1, 13, 31]) func allPartsTogetherStayWithinTheLimit(parts: Int) {
        var (window, taken) = (StartWindow(), 0)
        window.fit(audience: 1_000_000, parts: parts)
        for _ in 0..<16_384 {
            window.acquire()
            window.giveBack(after: 10, percent: 100)
        }
        while case let room = window.room, room > 0 {
            for _ in 0..<room { window.acquire() }
            taken += room
        }
        #expect((12_288...16_384).contains(parts * taken))
    }
}
