import CarillonDelivery
import LiveActivity
import Loops
import Testing

@testable import CarillonNode

extension CoreLoop {
    /// Keeps the thread until somebody signals; says when it does.
    fileprivate func hang(until wakeup: Wakeup, begun: Wakeup) {
        begun.signal()
        let poller = Poller()
        poller.add(wakeup.descriptor, tag: 0)
        poller.wait(milliseconds: 60_000) { _ in }
    }

    /// Lanes report while the loop is told to end, as those do that end just before it.
    fileprivate func finishWithAReport() -> Mailbox<[LaneReport]> {
        let channel = Destination(kind: .channel, app: 0, address: [0x41])
        let item = PushItem(
            keyHandle: 1, sequence: 1, timestampSeconds: 0, event: .update, important: false, quiet: false, priority: 5,
            expirationSeconds: 0, expiresAtMilliseconds: nil, payload: [],
            layout: PayloadLayout(stampOffset: 0, stampLength: 0, stampInsertion: .alone))
        let reports = io.senders.reports
        reports.post([LaneReport(item, to: channel, .accepted)])
        finish(withinMilliseconds: 20_000)
        return reports
    }
}

/// The end of a node.
@Suite(.serialized) struct StopTests {
    @Test(.timeLimit(.minutes(1))) func aStuckThreadDoesNotHoldTheProcess() throws {
        let world = try InProcessNode()
        defer { world.end() }
        let node = try world.start()
        let (begun, release) = (Wakeup(), Wakeup())
        Task.detached(priority: .high) { [loop = node.loop] in await loop.hang(until: release, begun: begun) }
        #expect(begun.wait(milliseconds: 30_000))
        #expect(!node.stop(withinMilliseconds: 0, isFinal: false, timeout: 300))
        release.signal()
    }

    @Test(.timeLimit(.minutes(1))) func theLastResponsesOfAPNsAreHeard() async throws {
        let world = try InProcessNode()
        defer { world.end() }
        let node = try world.start()
        let reports = await node.loop.finishWithAReport()
        node.loop.handle.thread.join()
        world.timeout = 100
        var left: [[LaneReport]] = []
        reports.take(into: &left)
        #expect(left.isEmpty)
    }
}
