import CarillonClockLiterals
import CarillonCoreFixtures
import CarillonDelivery
import CarillonOwner
import CarillonPrimitives
import CarillonTransfer
import LiveActivity
import Testing
import Wire

@testable import CarillonActivityTypes
@testable import CarillonCoreTypes
@testable import CarillonRows

/// No number ends a node: not one that a producer may send, and not one that lies on a disk already.
@Suite struct ExtremeTests {
    /// Java's "never" as an expiry: acknowledged, then released by every owner and after every restart.
    @Test func anEventThatNeverExpiresIsReleased() {
        var driver = CoreDriver()
        driver.register("t1")
        driver.publishDurably(CoreDriver.event("first"))
        driver.publishDurably(CoreDriver.event("never", expiresAt: .max))
        let offers = driver.wait(milliseconds: 1_000).offers
        #expect(offers.map(\.item.eventName) == ["never"])
        let month: Int64 = 30 * 24 * 3600
        #expect(offers.map(\.item.expirationSeconds) == [offers[0].item.timestampSeconds + month])
        driver.restart()
        #expect((driver.effects.offers + driver.commit().offers).map(\.item.eventName) == ["never"])
    }

    @Test func nothingFollowsTheLastInstance() {
        var driver = CoreDriver()
        driver.publishDurably(CoreDriver.event("a", instance: .max))
        driver.publishDurably(CoreDriver.event("b", .end, instance: .max))
        for instance in [0, 1, 7] as [UInt32] {
            let input = RegisterInput(
                origin: 1, key: CoreDriver.activity(), instance: instance, destination: CoreDriver.token("t"))
            #expect((driver.send(.register(input)) + driver.commit()).refusals.count == 1)
        }
        #expect(driver.publishDurably(CoreDriver.event("c", .start)).refusals == ["ended"])
    }

    /// What was written before times were bounded, or by another node.
    @Test(arguments: ExtremeLife.longs) func aPoisonedDiskStartsAgain(time: Int64) {
        var driver = CoreDriver()
        driver.register("t1", device: "phone")
        driver.registerStart("phone", "s1")
        driver.publishDurably(CoreDriver.start("s", key: CoreDriver.activity("other")))
        driver.publishDurably(CoreDriver.event("a"))
        driver.publishDurably(CoreDriver.event("goal", alerts: true, important: true))
        driver.publishDurably(CoreDriver.event("b"))
        for (row, value) in driver.disk {
            driver.disk[row] = poisoned(StoredKind(rawValue: row.kind), value, time)
        }
        for _ in 0..<2 {
            driver.restart()
            for _ in 0..<3 { driver.wait(milliseconds: 1_000) }
        }
        #expect(driver.summary.rowsUnreadable == 0)
        #expect(driver.publishDurably(CoreDriver.event("e", .end)).acknowledgments.count == 1)
        driver.wait(milliseconds: 25 * 3_600_000)
        #expect(driver.core.status.ageOfNewestUnsent(now: driver.now) >= 0)
    }

    private func poisoned(_ kind: StoredKind?, _ value: [UInt8], _ time: Int64) -> [UInt8] {
        switch kind {
        case .record, .beside:
            guard let stored = EventRecord.decode(value: value) else { return [] }
            var record = stored.record.fields
            record.timestampSeconds = time
            record.notBeforeMilliseconds = WallTime(milliseconds: time)
            record.expiresAtMilliseconds = WallTime(milliseconds: time)
            record.acceptedAtMilliseconds = WallTime(milliseconds: time)
            return EventRecord(record).value(recent: stored.recent)
        case .token:
            guard var row = TokenRow(bytes: value) else { return [] }
            row.registeredAtMilliseconds = WallTime(milliseconds: time)
            return row.bytes
        case .start: return value[..<6] + bytes(time) + value[14...]
        case .startTimes: return value[..<2] + bytes(time) + value[10...]
        default: return value
        }
    }

    private func bytes(_ number: Int64) -> [UInt8] { withUnsafeBytes(of: number.bigEndian) { Array($0) } }

    /// Every extreme through the life of a name at one node, which is killed between any two chapters of it.
    @Test func everyExtremeLivesItsLife() {
        var driver = CoreDriver()
        driver.registerStart("phone", "s1")
        let names = ExtremeLife.all.indices.map { number in
            (activity: CoreDriver.activity("order\(number)"), channel: CoreDriver.channel("match\(number)"))
        }
        for (number, name) in names.enumerated() { driver.makeChannel(name.channel, id: "CH\(number)") }
        for chapter in 0..<5 {
            var offered: [OwnerEffect] = []
            for (life, name) in zip(ExtremeLife.all, names) {
                for input in life.chapters(name.activity, channel: name.channel)[chapter] {
                    offered += driver.send(input.asked(by: driver.origin())) + driver.commit()
                }
            }
            offered += driver.wait(milliseconds: 1_000)
            for (offer, time) in zip(offered.offers, ExtremeLife.longs + ExtremeLife.longs) {
                let outcome = LaneReport.Outcome.gone(
                    status: 410, reason: "Unregistered", sinceMilliseconds: WallTime(milliseconds: time))
                driver.report(offer.item, offer.destinations[0], outcome)
            }
            driver.restart(afterMilliseconds: 1_000)
            driver.wait(milliseconds: 1_000)
        }
        driver.wait(milliseconds: 25 * 3_600_000)
        #expect(driver.publishDurably(CoreDriver.event("alive")).acknowledgments.count == 1)
    }
}
