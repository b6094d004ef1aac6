import CarillonDelivery
import LiveActivity
import Testing

@testable import CarillonSimulatedCluster

/// I39 fails on what a faulty `OfferBacklog` would do, and worlds give it something to check.
@Suite struct OfferChecksTests {
    private let phone = Destination(kind: .token, app: 0, address: [1])

    private func item(_ keyHandle: UInt64, _ sequence: UInt64) -> PushItem {
        PushItem(
            keyHandle: keyHandle, sequence: sequence, timestampSeconds: 0, event: .update, important: false,
            quiet: false,
            priority: 5, expirationSeconds: 0, expiresAtMilliseconds: nil, payload: [],
            layout: PayloadLayout(stampOffset: 0, stampLength: 0, stampInsertion: .alone))
    }

    @Test func onlyAnotherKeyMayOvertake() {
        for (first, isAllowed) in [(item(2, 1), true), (item(1, 1), false), (PushItem(recalling: 2, upTo: 1), false)] {
            var checks = OfferChecks()
            for item in [first, item(1, 2)] { checks.released(item, to: [phone]) }
            #expect((checks.posted(item(1, 2), to: phone) == nil) == isAllowed)
        }
    }

    @Test func anOfferArrivesOnceUnlessItIsWithdrawn() {
        var checks = OfferChecks()
        for keyHandle: UInt64 in [1, 2] { checks.released(item(keyHandle, 1), to: [phone]) }
        #expect(checks.posted(item(1, 1), to: phone) == nil)
        #expect(checks.posted(item(1, 1), to: phone) != nil && checks.drained() != nil)
        checks.withdrawn([2])
        #expect(checks.posted(item(2, 1), to: phone) != nil && checks.drained() == nil)
    }

    /// Starts to topics give a key large and small offers in quick succession, so a wrong order shows here too.
    @Test func tightTurnsLetOffersOvertakeAndSpaceTheTurns() {
        var options = SimulationOptions()
        (options.nodes, options.plan, options.faults, options.hasTightTurns) = (1, .audiences, .stalls, true)
        (options.chaosMilliseconds, options.restMilliseconds) = (15_000, 20_000)
        let report = Simulation.run(seed: 1, options: options)
        #expect(report.violations.isEmpty, "\(report.violations.map(\.text))")
        #expect(report.overtakes > 0 && report.spacedTurns > 0)
    }
}
