import CarillonDelivery
import LiveActivity
import Testing

@testable import CarillonSimulatedCluster

@Suite struct DeliveryChecksTests {
    private func item(_ event: EventKind) -> PushItem {
        PushItem(
            keyHandle: 1, sequence: 1, timestampSeconds: 58, event: event, important: false, quiet: false, priority: 10,
            expirationSeconds: 0, expiresAtMilliseconds: nil, payload: [],
            layout: PayloadLayout(stampOffset: 0, stampLength: 0, stampInsertion: .alone))
    }

    @Test(arguments: 0...2) func anUpdateMayHaveAStartsTimestampOnlyIfEveryStartWasRefused(refusals: Int) {
        var checks = DeliveryChecks()
        let state = EventMark(producer: 1, instance: 1, number: 1)
        for _ in 0..<2 { #expect(checks.follows(state, item(.start)) { _ in false } == nil) }
        for _ in 0..<refusals { checks.refusedStart(carrying: state, item(.start)) }
        let problem = checks.follows(EventMark(producer: 1, instance: 1, number: 2), item(.update)) { _ in false }
        #expect((problem == nil) == (refusals == 2))
    }
}
