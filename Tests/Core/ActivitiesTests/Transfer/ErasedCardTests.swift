import CarillonCoreFixtures
import CarillonDelivery
import CarillonOwner
import LiveActivity
import Testing
import Wire

@testable import CarillonActivityTypes

/// An erasure takes the user's cards off the screen before it deletes what that needs.
@Suite final class ErasedCardTests {
    private var stadium = Stadium()

    /// The pushes that have reached update tokens since the erasure.
    private var pushes: [Stadium.Push] { stadium.arrived.filter { $0.destination.kind == .token } }

    private func isStored(_ text: String) -> Bool {
        stadium.driver.disk.contains { ($0.key.key + $0.value).contains(Array(text.utf8)) }
    }

    /// Gives Annabel a card. Benjamin has one too if a topic starts them.
    private func begin(by way: String) {
        stadium.add(["annabel", "benjamin"].map { Stadium.fan($0, os: "17.5") })
        let events = ["app": Stadium.event("s"), "user": Stadium.start("s", user: "annabel")]
        stadium.deliver(events[way] ?? Stadium.start())
        for user in way == "topic" ? ["annabel", "benjamin"] : ["annabel"] { stadium.reportToken(of: user) }
        stadium.run()
        stadium.arrived = []
    }

    private func erase() { stadium.send(.devices(DeviceInput(origin: 1, .erase(DeviceName("annabel/"))))) }

    private func expectRemoval(of addresses: [String] = ["tannabel"]) {
        let ends = pushes.filter { $0.item.event == .end }
        #expect(ends.map(\.address).sorted() == addresses)
        #expect(ends.allSatisfy { $0.has("dismissal-date") && $0.has("state-s") })
    }

    @Test(arguments: ["app", "user", "topic"], [false, true]) func theCardGoes(way: String, crashes: Bool) {
        begin(by: way)
        erase()
        if crashes {
            stadium.wait(5_000)
            stadium.inLanes = []
            stadium.crash()
        }
        stadium.run()
        expectRemoval()
        #expect(!isStored("annabel") && isStored("state-s") == (way == "topic"))
    }

    @Test func aCrashRightAfterTheEndLeavesNoState() {
        begin(by: "app")
        erase()
        stadium.respond()
        expectRemoval()
        stadium.crash()
        stadium.run()
        #expect(!isStored("annabel") && !isStored("state-s"))
    }

    @Test(arguments: ["app", "user", "topic"]) func theEndOfASignOutJustBeforeIsNotLost(way: String) {
        begin(by: way)
        stadium.send(.signingOut("annabel/", ends: true))
        erase()
        stadium.respond(.superseded)
        stadium.run()
        expectRemoval()
        #expect(!isStored("annabel") && isStored("state-s") == (way == "topic"))
    }

    @Test func aTokenThatNamesOnlyTheDeviceGetsTheEndToo() {
        begin(by: "user")
        let (key, token) = (CoreDriver.activity(), CoreDriver.token("unnamed"))
        stadium.send(.register(RegisterInput(origin: 1, key: key, destination: token, device: Array("iphone".utf8))))
        stadium.run()
        erase()
        stadium.run()
        #expect(pushes.contains { $0.address == "unnamed" && $0.item.event == .end })
        #expect(!isStored("unnamed") && !isStored("state-s"))
    }

    @Test(arguments: ["app", "user", "topic"]) func anOutageDelaysTheErasureOnlyForAWhile(way: String) {
        begin(by: way)
        erase()
        for _ in 0..<92 { stadium.wait(1_000) }
        stadium.send(.tick)
        #expect(!isStored("annabel") && isStored("state-s") == (way == "topic"))
        stadium.run()
        expectRemoval()
    }

    @Test func aRunThatBeginsMeanwhileIsKept() {
        begin(by: "user")
        erase()
        stadium.wait(1_000)
        var next = Stadium.event("next")
        next.begins = true
        for event in [Stadium.event("last", .end), next] { stadium.send(.publish(event)) }
        stadium.run()
        #expect(!isStored("annabel"))
        #expect(isStored("state-next"))
    }

    @Test func aUserWhoJoinsMeanwhileKeepsTheActivity() {
        begin(by: "user")
        erase()
        stadium.reportToken(of: "benjamin")
        stadium.run()
        expectRemoval()
        #expect(!isStored("annabel") && isStored("tbenjamin") && isStored("state-s"))
    }
}
