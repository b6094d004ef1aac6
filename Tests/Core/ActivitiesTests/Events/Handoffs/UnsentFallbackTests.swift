import CarillonCoreFixtures
import CarillonDelivery
import CarillonDevices
import CarillonPrimitives
import Testing

@testable import CarillonActivityTypes
@testable import CarillonOwner

/// The owner changes while a fallback notification has certainly not arrived.
@Suite struct UnsentFallbackTests {
    private var driver = CoreDriver()
    private let token = Destination(kind: .ordinaryToken, app: 0, address: [1])
    private let item: PushItem

    init() throws {
        driver.registerDevice(DeviceTokenInput(origin: 1, name: CoreDriver.name("phone"), destination: token))
        item = try #require(driver.publishDurably(CoreDriver.start("s", device: "phone", fallback: true)).offers.first)
            .item
    }

    private mutating func report(_ outcome: LaneReport.Outcome, isParked: Bool = true) {
        var report = LaneReport(item, to: token, outcome)
        report.isParked = isParked
        driver.send(.report([report]))
        driver.commit()
    }

    private mutating func notifications() -> [PushItem] {
        (0..<8).flatMap { _ in driver.wait(milliseconds: 1_000).offers + driver.commit().offers }
            .filter { $0.destinations == [token] && !$0.item.isRecall }.map(\.item)
    }

    private mutating func sentAfterRestart() -> [[UInt8]] {
        driver.restart()
        return notifications().map(\.payload)
    }

    @Test mutating func oneThatWasPutOffIsSentOnceAfterACrash() {
        #expect(item.parksInBackoff)
        report(.deferred(reason: "503"))
        #expect(sentAfterRestart() == [item.payload])
        #expect(sentAfterRestart() == [])
    }

    @Test mutating func aRetryOnItsWayIsNotRepeated() {
        report(.deferred(reason: "503"))
        report(.stale)
        _ = notifications()
        #expect(sentAfterRestart() == [])
    }

    @Test(arguments: [LaneReport.Outcome.superseded, .unknown])
    mutating func aHandoffPassesOnWhatHasNotLeft(outcome: LaneReport.Outcome) {
        let shard = driver.core.shard(of: CoreDriver.activity())
        #expect(driver.core.handoff.shardsWithStartsOrAlerts == [shard])
        driver.core.handoff.pause(shard)
        #expect(driver.core.handoff.passOnAlerts(of: shard))
        report(outcome, isParked: false)
        #expect(sentAfterRestart() == (outcome == .unknown ? [] : [item.payload]))
    }

    @Test mutating func theTokensNextUserGetsNothing() {
        report(.deferred(reason: "503"))
        driver.registerDevice(
            DeviceTokenInput(origin: 2, name: DeviceName(app: 0, user: [7], device: [7]), destination: token))
        #expect(sentAfterRestart() == [])
    }

    @Test mutating func oneThatWasPutOffIsDroppedIfTheStartHasRungSince() {
        report(.deferred(reason: "503"))
        driver.registerStart("phone", "s1")
        #expect(notifications().isEmpty)
        report(.stale)
        #expect(notifications().isEmpty)
    }
}
