import CarillonCluster
import CarillonConfiguration
import CarillonGateway
import CarillonPrimitives
import Loops
import Testing

@testable import CarillonNode

@Suite final class TurnPacerTests {
    private let core: NodeCore
    private var pacer: TurnPacer = TurnPacer(gatherMilliseconds: 10)
    private var counters: GatewayCounters = GatewayCounters()

    init() throws {
        let settings: Settings = try TestSettings.make()
        let node: NodeSettings = settings.nodes[0]
        core = NodeCore(
            settings: NodeCoreSettings(settings, node), description: NodeDescription(node, producers: ""), random: 1)
    }

    /// Ends a turn, and returns whether the pacer looked for work.
    @discardableResult
    private func turn(at wall: Int64, boot: Int64 = 0, hasWork: Bool = false) -> Bool {
        var hasLooked: Bool = false
        pacer.rest(after: Moment(wallMilliseconds: wall, bootMilliseconds: boot), counters, core) {
            hasLooked = true
            return hasWork
        }
        return hasLooked
    }

    /// A request in every millisecond in which the rate is measured.
    private func stream(_ counter: WritableKeyPath<GatewayCounters, UInt64>) {
        for time: Int64 in 0..<300 {
            counters[keyPath: counter] += 1
            turn(at: time)
        }
    }

    @Test func aQuietNodeDoesNotConsiderResting() {
        counters.messages = 1
        #expect((0...400).count { turn(at: $0) } == 0)
    }

    @Test(arguments: [false, true])
    func aSteadyStreamSpacesTheTurns(isForwarded: Bool) {
        stream(isForwarded ? \.forwardsTaken : \.messages)
        let start: Int64 = Clock.bootMilliseconds()
        turn(at: 300, boot: start)
        #expect(Clock.bootMilliseconds() >= start + 3)
    }

    @Test func workThatIsLeftCancelsTheRest() {
        stream(\.messages)
        // A rest would last beyond this time, which a slow machine alone does not reach.
        let later: Int64 = Clock.bootMilliseconds() + 10_000
        #expect(turn(at: 300, boot: later, hasWork: true))
        #expect(Clock.bootMilliseconds() < later)
    }
}
