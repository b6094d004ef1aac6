import CarillonActivityTypes
import CarillonCoreFixtures
import CarillonDelivery
import CarillonTransfer
import LiveActivity
import Testing
import Wire

@testable import CarillonOwner

/// `repeat_priority_5`. Ann has frequent updates on, Bob has them off, and Cy's phone has not said.
@Suite struct LockedPhoneTests {
    private func stadium(
        repeats: Bool = true, onChannel: Bool = false, fans: [String] = ["ann", "bob"], perHour: Int = 4
    ) -> Stadium {
        var (settings, admission) = (OwnerSettings(apps: ["shop"]), AdmissionSettings())
        settings.repeatsPriority5 = repeats
        admission.priority10PerHour = perHour
        var stadium = Stadium(driver: CoreDriver(settings: settings, admission: admission))
        for name in fans {
            var fan = Stadium.fan(name)
            fan.traits.frequentUpdates = ["ann": true, "bob": false][name]
            stadium.add([fan])
        }
        if onChannel { stadium.deliver(Stadium.start()) } else { for name in fans { stadium.reportToken(of: name) } }
        for pause in [60_000, 600_000, Stadium.hour] { stadium.run(after: pause) }
        return stadium
    }

    private func update(_ id: String, priority: UInt8 = 5) -> PublishInput {
        var event = Stadium.event("u" + id)
        event.priority = priority
        return event
    }

    private func priorities(_ stadium: Stadium, _ address: String) -> [UInt8] {
        stadium.arrived.filter { $0.address == address && $0.has("state-u") }.map(\.item.priority)
    }

    @Test(arguments: [false, true], [false, true]) func theLatestStateIsRepeatedOnce(repeats: Bool, onChannel: Bool) {
        var stadium = stadium(repeats: repeats, onChannel: onChannel, fans: onChannel ? ["ann"] : ["ann", "bob"])
        stadium.deliver(update("1"))
        for pause in [15_000, 600_000] as [Int64] { stadium.run(after: pause) }
        #expect(priorities(stadium, onChannel ? "Q0g=" : "tann") == (repeats ? [5, 10] : [5]))
        #expect(priorities(stadium, "tbob") == (onChannel ? [] : repeats ? [5, 10] : [5]))
    }

    @Test(arguments: [false, true]) func aPhoneWithASmallBudgetStaysOnTheChannel(repeats: Bool) {
        let onChannel = stadium(repeats: repeats, onChannel: true).starts.filter { $0.has("input-push-channel") }
        #expect(onChannel.map(\.address).sorted() == ["ann", "bob"])
    }

    @Test(arguments: [false, true]) func whyNotesAPhoneThatGetsFewRepeats(isFrequent: Bool) {
        var stadium = stadium()
        var bob = Stadium.fan("bob")
        bob.traits.frequentUpdates = isFrequent
        stadium.add([bob])
        for priority in [5, 10] as [UInt8] {
            stadium.deliver(update("\(priority)", priority: priority))
            let found = stadium.driver.core.inspector.diagnosis(of: CoreDriver.activity(), now: stadium.driver.now)
            #expect(found.doubts.contains(.lowPriority) == (priority == 5 && !isFrequent))
        }
    }

    private func playBusyHour(_ stadium: inout Stadium) {
        for number in 0..<350 {
            stadium.publish(update("\(number)"))
            for _ in 0..<2 {
                stadium.respond()
                stadium.wait(5_000)
            }
        }
    }

    @Test(arguments: [(["ann"], 20...27), (["ann", "bob", "cy"], 5...6), (["ann", "cy"], 5...6)])
    func aChannelGetsFewRepeatsUnlessAllItsPhonesHaveRoom(fans: [String], repeats: ClosedRange<Int>) {
        var stadium = stadium(onChannel: true, fans: fans)
        playBusyHour(&stadium)
        #expect(repeats.contains(priorities(stadium, "Q0g=").count { $0 == 10 }))
    }

    @Test func anUnknownPhoneGetsFewRepeatsAndInTheEndTheLatestState() {
        var stadium = stadium(fans: ["ann", "cy"])
        playBusyHour(&stadium)
        #expect((8...10).contains(priorities(stadium, "tcy").count { $0 == 10 }))
        for _ in 0..<15 { stadium.run(after: 60_000) }
        let last = stadium.arrived.last { $0.address == "tcy" }
        #expect(last?.has("state-u349") == true && last?.item.priority == 10)
    }

    @Test(arguments: [5, 10] as [UInt8]) func aSmallBudgetGetsTheLastStateAndKeepsRoomForAlerts(priority: UInt8) {
        var stadium = stadium(perHour: 60)
        for number in 1...22 {
            stadium.publish(update("\(number)", priority: priority))
            for _ in 0..<3 { stadium.run(after: 2_000) }
        }
        for _ in 0..<12 { stadium.run(after: 15_000) }
        let last = stadium.arrived.last { $0.address == "tbob" }
        #expect(last?.has("state-u22") == true && last?.item.priority == 10)
        #expect(priorities(stadium, "tbob").count { $0 == 10 } <= (priority == 5 ? 4 : 17))
    }

    @Test func aBusyHourLeavesASmallBudgetRoomForAlerts() {
        var stadium = stadium(perHour: 60)
        playBusyHour(&stadium)
        #expect((7...10).contains(priorities(stadium, "tbob").count { $0 == 10 }))
    }

    @Test(arguments: ["bob", "cy"]) func acksAndWhySayThatOneDeviceWasLowered(other: String) {
        var stadium = stadium(fans: ["ann", other])
        let lowered = (1...5).map { number -> LoweredPriority? in
            defer { stadium.run() }
            return stadium.send(.publish(update("\(number)", priority: 10))).acknowledgments.first?.loweredPriority
        }
        let partly: LoweredPriority? = other == "bob" ? .forSomeDevices : nil
        #expect(lowered == [nil, partly, partly, partly, .forAll])
        let found = stadium.driver.core.inspector.diagnosis(of: CoreDriver.activity(), now: stadium.driver.now)
        #expect(found.loweredDeviceCount == (other == "bob" ? 1 : 0))
    }

    @Test(arguments: [false, true]) func anEndAlwaysHasPriority10(onChannel: Bool) {
        var stadium = stadium(onChannel: onChannel)
        var end = Stadium.event("u", .end)
        end.priority = 5
        stadium.deliver(end)
        stadium.run(after: 60_000)
        #expect(Set(stadium.arrived.filter { $0.item.event == .end }.map(\.item.priority)) == [10])
    }

    @Test func repeatsAreFewAndDemoteNothing() {
        var stadium = stadium()
        playBusyHour(&stadium)
        #expect((20...27).contains(priorities(stadium, "tann").count { $0 == 10 }))
        for number in 0..<4 { stadium.deliver(update("urgent\(number)", priority: 10)) }
        #expect(priorities(stadium, "tann").suffix(4) == [10, 10, 10, 10])
    }
}
