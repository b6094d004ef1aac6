import Testing

@testable import CarillonCards

/// How many starts a part of an activity has in flight, which a crash would turn into `unknown`.
@Suite struct StartWindowTests {
    private static let limit = 16_384

    private func grownWindow(parts: Int, here: Int) -> StartWindow {
        var window = StartWindow()
        window.fit(audience: 1_000_000, parts: parts, partitionsHere: here)
        for _ in 0..<Self.limit {
            window.take()
            window.giveBack(after: 10, percent: 100)
        }
        return window
    }

    private func capacity(of window: StartWindow) -> Int {
        var (window, taken) = (window, 0)
        while case let room = window.room, room > 0 {
            for _ in 0..<room { window.take() }
            taken += room
        }
        return taken
    }

    @Test(arguments: [0, 12, 14, 30]) func oneNodeStaysWithinTheLimit(partitions: Int) {
        for here in [0, 1, 2, 4, 9, 12, 30] where here <= partitions {
            // The activity itself may run on the same node.
            let inFlight = (here + 1) * capacity(of: grownWindow(parts: partitions + 1, here: here))
            #expect(inFlight <= Self.limit, "\(here) partitions on the node")
        }
    }

    @Test func sixNodesHaveMoreInFlightThanThreeButNotOnEachNode() {
        let three = capacity(of: grownWindow(parts: 13, here: 4))
        let six = capacity(of: grownWindow(parts: 13, here: 2))
        #expect(2 * six >= 3 * three)
        #expect(2 * six <= 4 * three)
    }

    @Test func shrinksAtOnceWhenPartitionsMoveToItsNode() {
        var window = grownWindow(parts: 13, here: 1)
        window.fit(audience: 1_000_000, parts: 13, partitionsHere: 6)
        #expect(capacity(of: window) <= Self.limit / 13)
    }
}
