import CarillonActivityTypes
import CarillonCoreFixtures
import CarillonDelivery
import CarillonOwner
import LiveActivity
import Testing
import Wire

/// One producer cannot take all names and tokens.
@Suite struct HoldingTests {
    private func event(_ name: String, by producer: String, most: Int = 2) -> PublishInput {
        var event = CoreDriver.event("e", CoreDriver.activity(name))
        (event.producer, event.limits.keys) = (Array(producer.utf8), most)
        return event
    }

    @Test func keysAreCountedForWhoeverBeganThem() {
        var driver = CoreDriver()
        for name in ["a", "b"] { #expect(driver.publishDurably(event(name, by: "p1")).acknowledgments.count == 1) }
        #expect(driver.publish(event("c", by: "p1")).refusals == ["producer-limit"])
        #expect(driver.publishDurably(event("c", by: "p2")).acknowledgments.count == 1)
        var next = event("a", by: "p1")
        next.eventID = [1]
        #expect(driver.publishDurably(next).acknowledgments.count == 1, "what it has goes on")
        driver.restart()
        #expect(driver.publish(event("d", by: "p1")).refusals == ["producer-limit"])
        for name in ["a", "b"] {
            var end = event(name, by: "p1")
            (end.eventID, end.event) = ([2], .end)
            driver.publishDurably(end)
        }
        driver.wait(milliseconds: driver.settings.activityKeepMilliseconds + 60_000)
        driver.wait(milliseconds: 60_000)
        #expect(driver.publishDurably(event("d", by: "p1")).acknowledgments.count == 1, "forgotten names are free")
    }

    /// The node holds the shards of a node that is away, and these shards take new names as before.
    @Test func aNodeThatServesForAnotherTakesWhatThatOneWould() {
        var driver = CoreDriver()
        driver.core.membersCount = 2
        for name in ["a", "b", "c", "d"] {
            #expect(driver.publishDurably(event(name, by: "p1")).acknowledgments.count == 1)
        }
        #expect(driver.publish(event("e", by: "p1")).refusals == ["producer-limit"])
    }

    @Test func aTokenBeginsAKeyToo() {
        var driver = CoreDriver()
        func register(_ name: String) -> RegisterInput {
            var input = RegisterInput(
                origin: 1, key: CoreDriver.activity(name), destination: CoreDriver.token(name))
            (input.producer, input.keysMax) = (Array("p1".utf8), 1)
            return input
        }
        #expect(driver.send(.register(register("a"))).refusals.isEmpty)
        #expect(driver.send(.register(register("b"))).refusals == ["producer-limit"])
    }

    /// Made-up tokens cost nothing, and the table is everybody's.
    @Test func updateTokensAreCountedForWhoeverBroughtThem() throws {
        var driver = CoreDriver()
        func input(_ token: String, by producer: String, device: String = "") -> OwnerInput {
            var input = RegisterInput(
                origin: 1, key: CoreDriver.activity(), destination: CoreDriver.token(token), user: CoreDriver.user,
                device: Array(device.utf8))
            (input.producer, input.tokensMax) = (Array(producer.utf8), 2)
            return .register(input)
        }
        #expect(driver.send(input("a", by: "p1", device: "phone")).refusals.isEmpty)
        #expect(driver.send(input("b", by: "p1")).refusals.isEmpty)
        #expect(driver.send(input("c", by: "p1")).refusals == ["producer-limit"])
        #expect(driver.send(input("c", by: "p2")).refusals.isEmpty)
        #expect(driver.send(input("a2", by: "p1", device: "phone")).refusals.isEmpty, "a phone's next token")
        driver.commit()
        let offer = try #require(driver.publishDurably(CoreDriver.event("e")).offers.first)
        driver.report(
            offer.item, CoreDriver.token("b"), .gone(status: 400, reason: "BadDeviceToken", sinceMilliseconds: nil))
        #expect(driver.send(input("d", by: "p1")).refusals == ["producer-limit"], "refused ones are kept")
        var gone = RegisterInput(origin: 1, key: CoreDriver.activity(), destination: CoreDriver.token("b"))
        gone.producer = Array("p1".utf8)
        driver.send(.unregister(gone, end: nil))
        #expect(driver.send(input("d", by: "p1")).refusals.isEmpty)
    }

    @Test func tokensOfDevicesAreCountedForWhoeverBroughtThem() {
        var driver = CoreDriver()
        func input(_ device: String, by producer: String) -> DeviceTokenInput {
            var input = DeviceTokenInput(
                origin: 1, name: CoreDriver.name(device), destination: CoreDriver.startToken(device),
                attributesType: CoreDriver.type)
            (input.producer, input.tokensMax) = (Array(producer.utf8), 1)
            return input
        }
        #expect(driver.registerDevice(input("phone", by: "p1")).refusals.isEmpty)
        #expect(driver.registerDevice(input("pad", by: "p1")).refusals == ["producer-limit"])
        #expect(driver.registerDevice(input("pad", by: "p2")).refusals.isEmpty)
        driver.send(.unregisterDevice(input("phone", by: "p1")))
        #expect(driver.registerDevice(input("watch", by: "p1")).refusals.isEmpty)
    }
}
