import CarillonPrimitives
import Testing

@testable import CarillonGateway

@Suite struct HiddenConnectionsTests {
    /// Opens one silent connection a second, and counts as the port would.
    private struct Port {
        var hidden = HiddenConnections()
        var count = 0
        var last: UInt64 = 0

        mutating func open(_ key: String, choosesIdentity: Bool) {
            guard !hidden.hasTooMany(key, connections: 16) else { return }
            last += 1
            let now = Int64(last) * 1_000
            hidden.opened(last, with: key, now: BootTime(milliseconds: now))
            if choosesIdentity { count += 1 }
            if hidden.isCountDue(now: BootTime(milliseconds: now)) {
                hidden.counted(count, now: BootTime(milliseconds: now))
            }
        }
    }

    @Test func aPatientAttackerIsStoppedAndAnIdleProducerIsNot() {
        var port = Port()
        for _ in 0..<1_000 { port.open("idle", choosesIdentity: false) }
        for round in 0..<1_000 {
            port.open("hostile", choosesIdentity: true)
            if round % 4 == 0 { port.open("idle", choosesIdentity: false) }
        }
        #expect((65...80).contains(port.count))
        #expect(!port.hidden.hasTooMany("idle", connections: 16))
        #expect(!port.hidden.hasTooMany("hostile", connections: 100), "an operator can raise the limit")
    }

    @Test func connectionsThatSpeakLaterHideNoOthers() {
        var port = Port()
        var lost = 0
        for _ in 0..<50 {
            let before = port.last
            for _ in 0..<20 { port.open("decoy", choosesIdentity: true) }
            for number in before..<port.last {
                port.hidden.noteReceived(number + 1, with: "decoy")
                port.hidden.noteHidden(with: "decoy")
            }
            port.count = lost
            for _ in 0..<20 { port.open("hostile", choosesIdentity: true) }
            lost = port.count
        }
        #expect(lost <= 2 * 80, "each of the two keys has a limit")
    }
}
