import Loops
import Testing

@Suite struct HeartbeatTests {
    @Test func onlyAQuestionWithoutAResponseCounts() {
        let heartbeat = Heartbeat(Wakeup())
        #expect(heartbeat.isHeard(nowMilliseconds: 0))
        #expect(heartbeat.isHeard(nowMilliseconds: Heartbeat.patienceMilliseconds))
        #expect(!heartbeat.isHeard(nowMilliseconds: Heartbeat.patienceMilliseconds + 1))
        heartbeat.beat()
        #expect(heartbeat.isHeard(nowMilliseconds: 86_400_000), "a loop may sleep while nobody asks")
    }
}
