import CarillonActivityTypes
import CarillonCoreFixtures
import CarillonCoreTypes
import CarillonDelivery
import CarillonOwner
import CarillonPrimitives
import CarillonTransfer
import Testing
import Wire

/// Tokens of devices: one owner, read everywhere; and what else belongs to no single name.
@Suite struct RegistryTests {
    private let key = CoreDriver.activity()

    private func input(_ device: String, _ token: String) -> DeviceTokenInput {
        DeviceTokenInput(
            origin: 1, name: CoreDriver.name(device), destination: CoreDriver.startToken(token),
            attributesType: CoreDriver.type)
    }

    private func changes(_ effects: [OwnerEffect]) -> [RowContent] {
        effects.writes.filter { $0.shard == Shard.registry }.map(\.content)
    }

    @Test func onlyItsOwnerTakesTokensAndOthersReadThem() {
        var owner = OwnerDriver()
        owner.adopt([Shard.registry])
        var reader = OwnerDriver()
        reader.adopt([reader.shard(key)])
        #expect(reader.send(.registerDevice(input("phone", "s1"))).refusals == ["shard-moves"])
        #expect(reader.send(.unregisterDevice(input("phone", "s1"))).refusals == ["shard-moves"])

        let first = owner.send(.registerDevice(input("phone", "s1")))
        #expect(first.writes.allSatisfy { $0.shard == Shard.registry } && first.replies.isEmpty)
        #expect(owner.commitAll().replies.count == 1)
        reader.core.observe(registry: changes(first))
        #expect(reader.core.status.deviceTokenCount == 1)
        reader.publish(CoreDriver.start("s"))
        #expect(reader.commitAll().offers.map(\.destinations) == [[CoreDriver.startToken("s1")]])

        // Another token of the device, then the token on another device, whichever row comes first.
        reader.core.observe(registry: changes(owner.send(.registerDevice(input("phone", "s2")))))
        #expect(reader.core.status.deviceTokenCount == 1)
        let moved = changes(owner.send(.registerDevice(input("pad", "s2"))))
        reader.core.observe(registry: moved.reversed())
        #expect(reader.core.status.deviceTokenCount == 1)
        reader.core.observe(registry: changes(owner.send(.unregisterDevice(input("pad", "s2")))))
        #expect(reader.core.status.deviceTokenCount == 0 && reader.endTurn().offers.isEmpty)
        // Unreadable rows are left out and reported.
        reader.core.observe(registry: [9, 1].map { RowContent(kind: $0, key: [1], value: [1]) })
        #expect(reader.endTurn().count == 2)
    }

    @Test(arguments: [true, false]) func aStartThatFindsNoTokenWaitsForTheReplicaToBeCurrent(isRegistered: Bool) {
        var owner = OwnerDriver()
        owner.adopt([Shard.registry])
        var reader = OwnerDriver()
        reader.adopt([reader.shard(key)])
        reader.core.devicesKnownUntil = reader.now.wall - 1
        let underWay = changes(owner.send(.registerDevice(input("phone", "s1"))))
        reader.publish(CoreDriver.start("s"))
        #expect((reader.commitAll() + reader.wait(milliseconds: 5_000) + reader.commitAll()).outcomes.isEmpty)
        #expect(reader.core.counters.released == 0, "the wait costs no budget")
        if isRegistered { reader.core.observe(registry: underWay) }
        reader.core.devicesKnownUntil = reader.now.wall
        let out = reader.wait(milliseconds: 200) + reader.commitAll()
        #expect(out.offers.count == (isRegistered ? 1 : 0) && out.outcomes == (isRegistered ? [] : ["s failed"]))
    }

    @Test func aStartThatWaitsForTheReplicaHoldsUpNoUpdate() {
        var reader = OwnerDriver()
        reader.adopt([reader.shard(key)])
        reader.core.devicesKnownUntil = .distantPast
        reader.send(.register(RegisterInput(origin: 1, key: key, destination: CoreDriver.token("phone"))))
        reader.publish(CoreDriver.start("s"))
        #expect((reader.publish(CoreDriver.event("u")) + reader.commitAll()).offered == ["u"])
    }

    @Test func wholeRegistryReplacesWhatWasKnown() {
        var owner = OwnerDriver()
        owner.adopt([Shard.registry])
        owner.send(.registerDevice(input("phone", "s1")))
        owner.commitAll()
        let rows = owner.rows(of: Shard.registry)
        owner.send(.registerDevice(input("pad", "s2")))
        var reader = OwnerDriver()
        reader.core.observe(registry: changes([.write(owner.uncommitted.flatMap(\.writes), batch: 1)]))
        #expect(reader.core.status.deviceTokenCount == 1)
        reader.core.observe(registry: rows, isWhole: true)
        #expect(reader.core.status.deviceTokenCount == 1 && reader.endTurn().isEmpty)
        // A node that becomes the registry's owner goes by the rows alone.
        reader.tables[Shard.registry] = owner.tables[Shard.registry]
        reader.adopt([Shard.registry], epoch: 2)
        #expect(reader.core.status.deviceTokenCount == 1)
        // The registry's owner ignores rows observed from other nodes.
        reader.core.observe(registry: [], isWhole: true)
        #expect(reader.core.status.deviceTokenCount == 1)
        // A former owner goes on reading the registry.
        reader.relinquish([Shard.registry])
        #expect(reader.core.status.deviceTokenCount == 1)
    }

    @Test(arguments: [(UInt16(410), "Unregistered"), (400, "BadDeviceToken")])
    func refusedTokenIsSparedHereAndToldToTheOwner(status: UInt16, reason: String) {
        var owner = OwnerDriver()
        owner.adopt([Shard.registry])
        var reader = OwnerDriver()
        reader.adopt([reader.shard(key)])
        reader.core.observe(registry: changes(owner.send(.registerDevice(input("phone", "s1")))))
        reader.publish(CoreDriver.start("s"))
        let offer = reader.commitAll().offers[0]
        let told = reader.report(offer, .gone(status: status, reason: reason, sinceMilliseconds: nil))
        // One that is called dead is dead when it was not one of many: a minute later.
        let fault = status == 400 ? TokenFault.wrongEnvironment : .dead
        #expect(told.contains(.deviceTokenRefused(CoreDriver.startToken("s1"), fault)))
        #expect(told.writes.allSatisfy { $0.shard != Shard.registry })
        #expect(reader.core.status.deviceTokenCount == 1)
        let rows = owner.send(.deviceTokenRefused(CoreDriver.startToken("s1"), fault)).writes
        #expect(rows.map(\.shard) == [Shard.registry] && rows[0].value != nil)
        #expect(owner.send(.deviceTokenRefused(CoreDriver.startToken("s9"), fault)).isEmpty)
    }

    @Test(arguments: [true, false]) func aLateRemovalSparesATokenThatWasRegisteredAgain(isRegistered: Bool) {
        var owner = OwnerDriver()
        owner.adopt([Shard.registry])
        owner.send(.registerDevice(input("phone", "s1")))
        owner.send(.deviceTokenRefused(CoreDriver.startToken("s1"), .dead))
        if isRegistered { owner.send(.registerDevice(input("phone", "s1"))) }
        owner.send(.deviceTokenRefused(CoreDriver.startToken("s1"), nil))
        #expect(owner.core.status.deviceTokenCount == (isRegistered ? 1 : 0))
    }

    /// Bad tokens count against the producer that registered them, whichever node sends to them.
    @Test func everyNodeKnowsWhoBroughtAToken() {
        func registrant(_ producer: String) -> UInt32? {
            var owner = OwnerDriver()
            owner.adopt([Shard.registry])
            var reader = OwnerDriver()
            reader.adopt([reader.shard(key)])
            var device = input("phone", "s1")
            device.producer = Array(producer.utf8)
            reader.core.observe(registry: changes(owner.send(.registerDevice(device))))
            reader.publish(CoreDriver.start("s"))
            return reader.commitAll().offers.first?.item.registrant
        }
        #expect(Set([registrant("p1"), registrant("p2"), registrant(""), nil]).count == 4)
    }

    @Test func tokensThatNobodyUsesAreForgottenAfterMonths() {
        let day: Int64 = 24 * 3_600_000
        var owner = OwnerDriver()
        owner.adopt([Shard.registry])
        for device in ["old", "used", "new"] { owner.send(.registerDevice(input(device, device))) }
        owner.now = owner.now.advanced(byMilliseconds: 100 * day)
        owner.send(.registerDevice(input("new", "new")))
        var reader = OwnerDriver()
        reader.adopt([reader.shard(key)])
        let rows = changes([.write(owner.uncommitted.flatMap(\.writes), batch: 1)])
        reader.core.observe(registry: rows)
        reader.now = owner.now
        reader.publish(CoreDriver.start("s", device: "used"))
        let told = reader.report(reader.commitAll().offers[0], .accepted)
        #expect(told.contains(.deviceTokenUsed(CoreDriver.startToken("used"))))
        owner.send(.deviceTokenUsed(CoreDriver.startToken("used")))
        owner.commitAll()
        owner.now = owner.now.advanced(byMilliseconds: 100 * day)
        owner.relinquish([Shard.registry])
        owner.adopt([Shard.registry], epoch: 2)
        #expect(owner.core.status.deviceTokenCount == 3)
        owner.wait(milliseconds: 600_000)
        owner.commitAll()
        #expect(owner.core.status.deviceTokenCount == 2 && owner.rows(of: Shard.registry).count == 2)
    }

    @Test func oldTokensGoWithoutAFailover() {
        let day: Int64 = 24 * 3_600_000
        var owner = OwnerDriver()
        owner.adopt([Shard.registry])
        for device in ["old", "older", "new"] { owner.send(.registerDevice(input(device, device))) }
        for left in [3, 1] {
            owner.wait(milliseconds: 100 * day)
            owner.send(.registerDevice(input("new", "new")))
            owner.wait(milliseconds: 600_000)
            owner.commitAll()
            #expect(owner.core.status.deviceTokenCount == left)
        }
    }

    @Test func hourlyStartsGoWithTheShardOfTheActivity() {
        var settings = OwnerSettings(apps: ["shop"])
        settings.startsPerDeviceHourMax = 2
        var driver = OwnerDriver(settings: settings)
        let keys = ["x", "y", "z"].map { CoreDriver.activity($0) }
        driver.adopt(keys.map { driver.shard($0) } + [Shard.registry])
        driver.send(.registerDevice(input("phone", "s1")))
        driver.commitAll()
        for key in keys[..<2] {
            driver.publish(CoreDriver.start("s", key: key))
            #expect(driver.commitAll().offers.count == 1)
        }
        driver.relinquish([driver.shard(keys[1])])
        driver.publish(CoreDriver.start("s", key: keys[2]))
        #expect(driver.commitAll().offers.count == 1)
        driver.adopt([driver.shard(keys[1])], epoch: 2)
        let last = CoreDriver.activity("w")
        driver.adopt([driver.shard(last)])
        driver.publish(CoreDriver.start("s", key: last))
        #expect(driver.commitAll().offers.isEmpty && driver.core.counters.startsLimited == 1)
        // Each shard's row holds its own; after the hour all go.
        let rows = driver.tables.mapValues { $0.keys.count { $0.kind == StoredKind.startTimes.rawValue } }
        #expect(keys.allSatisfy { rows[driver.shard($0)] == 1 } && rows[driver.shard(last)] == 0)
        driver.wait(milliseconds: 3_600_001)
        driver.commitAll()
        #expect(driver.tables.values.allSatisfy { $0.keys.allSatisfy { $0.kind != StoredKind.startTimes.rawValue } })
    }

    @Test(arguments: [false, true]) func tokenInTwoShardsFollowsTheLaterRegistration(isReversed: Bool) {
        let (one, two) = (CoreDriver.activity("one"), CoreDriver.activity("two"))
        var first = OwnerDriver()
        first.adopt([first.shard(one)])
        first.register("t", one)
        first.commitAll()
        var second = OwnerDriver()
        second.now = second.now.advanced(byMilliseconds: 5)
        second.adopt([second.shard(two)])
        second.register("t", two)
        second.commitAll()
        var driver = OwnerDriver()
        driver.tables = first.tables.merging(second.tables) { $1 }
        let shards = [driver.shard(one), driver.shard(two)]
        driver.adopt([shards[isReversed ? 1 : 0]])
        driver.adopt([shards[isReversed ? 0 : 1]])
        driver.commitAll()
        #expect(driver.core.status.tokenCount == 1)
        let rows = shards.map { driver.tables[$0]?.keys.count { $0.kind == StoredKind.token.rawValue } }
        #expect(rows == [0, 1])
    }
}
