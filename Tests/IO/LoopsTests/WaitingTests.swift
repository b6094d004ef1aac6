import CLinux
import Loops
import Testing

@Suite struct WaitingTests {
    @Test func aSignalStaysUntilItIsCleared() throws {
        let wakeup = try #require(Wakeup.ifPossible())
        #expect(!wakeup.wait(milliseconds: 0))
        wakeup.signal()
        #expect(wakeup.wait() && wakeup.wait(milliseconds: 0))
        wakeup.clear()
        #expect(!wakeup.wait(milliseconds: 1))
    }

    @Test func aPollerSaysWhetherItWatches() {
        let (poller, wakeup) = (Poller(), Wakeup())
        #expect(!poller.addIfPossible(-1, tag: 1))
        #expect(poller.addIfPossible(wakeup.descriptor, tag: 1))
        poller.change(wakeup.descriptor, tag: 2, writable: false)
        wakeup.signal()
        var tags: [UInt64] = []
        withExtendedLifetime(wakeup) { poller.wait(milliseconds: 0) { tags.append($0.tag) } }
        #expect(tags == [2])
    }

    @Test func aTaskComesBackToItsThreadAfterItHasWaited() {
        let (thread, seen) = (TaskThread(name: "own"), Lock<[pthread_t]>([]))
        let hasEnded = thread.wait(milliseconds: 600_000) {
            for _ in 0..<20 {
                seen.withLock { $0.append(pthread_self()) }
                await Task.yield()
            }
        }
        #expect(hasEnded && Set(seen.withLock { $0 }).count == 1)
    }

    @Test func aLatchEndsTheWaitOfAnotherThread() {
        #expect(!Latch().wait(milliseconds: 1))
        let (latch, thread) = (Latch(), LoopThread(name: "opener"))
        thread.start { latch.open() }
        #expect(latch.wait(milliseconds: 60_999))
        thread.join()
    }
}
