import CarillonCoreFixtures
import CarillonDelivery
import CarillonPrimitives
import CarillonTransfer
import Testing
import Wire

@testable import CarillonActivityTypes
@testable import CarillonCoreTypes
@testable import CarillonEvents
@testable import CarillonKeys
@testable import CarillonOwner

@Suite struct TokenTableTests {
    @Test func aLargeAudienceIsGoneAtOnceAndMayComeBackBeforeItIsFreed() {
        let (key, count, producer) = (CoreDriver.activity(), 2 * TokenTable.freedPerTurn + 1, Array("p".utf8))
        var driver = OwnerDriver()
        func register(_ number: Int) {
            var input = RegisterInput(
                origin: driver.origin(), key: key, destination: CoreDriver.token("t\(number)"),
                device: Array("d\(number)".utf8))
            input.producer = producer
            driver.core.handle(.register(input), now: driver.now)
        }
        let (core, shard) = (driver.core, driver.shard(key))
        driver.adopt([shard])
        for number in 0..<count { register(number) }
        #expect(core.status.tokenCount == count)

        driver.relinquish([shard])
        #expect(core.events.tokens.active.hasMoreToFree && core.nextDeadline == driver.now.boot + 1)
        #expect(
            core.status.tokenCount == 0 && core.status.tokenCounts(app: 0).all == 0
                && core.events.tokens.tokenCount(of: producer) == 0)
        #expect(
            core.events.tokens.active[CoreDriver.token("t0")] == nil
                && core.lookup.phones("d0", now: driver.now).rows.isEmpty)

        driver.adopt([shard], epoch: 2)
        #expect(core.events.tokens.active.hasMoreToFree)
        register(0)
        driver.endTurn()
        #expect(!core.events.tokens.active.hasMoreToFree && core.events.tokens.active.ownerCount == 1)
        #expect(
            core.status.tokenCount == 1 && core.status.tokenCounts(app: 0).all == 1
                && core.events.tokens.tokenCount(of: producer) == 1)
        #expect(core.events.tokens.active[CoreDriver.token("t0")]?.keyState.isUsed == true)
    }

    @Test func keysAndTokensPointIntoTheirNewestRowsAndAreFreedWithTheCore() throws {
        let (key, destination) = (CoreDriver.activity(), CoreDriver.token("t"))
        func address(_ bytes: ArraySlice<UInt8>) -> Int { bytes.withUnsafeBytes { Int(bitPattern: $0.baseAddress) } }
        var driver = OwnerDriver()
        func check(_ rows: [RowContent]) throws {
            let keyState = try #require(driver.core.events.keys.states[key])
            let record = try #require(rows.last { $0.kind == StoredKind.record.rawValue }).bytes
            let place = address(record[...])..<address(record[...]) + record.count
            for part in [keyState.stem.bytes, keyState.recent.stored, keyState.newest!.record.payload] {
                #expect(place.contains(address(part)))
            }
            let token = try #require(rows.last { $0.kind == StoredKind.token.rawValue }).bytes
            #expect(address(keyState.tokens[0].destination.storage.array[...]) == address(token[...]))
        }
        driver.adopt([driver.shard(key)])
        var rows: [RowContent] = []
        for id in ["first", "second"] {
            let input = RegisterInput(origin: driver.origin(), key: key, destination: destination)
            let written = (driver.send(.register(input)) + driver.publish(CoreDriver.event(id, key))).writes.map(
                \.content)
            try check(written)
            if rows.isEmpty { rows = written }
        }
        weak let keyState = driver.core.events.keys.states[key]
        driver = OwnerDriver()
        #expect(keyState == nil)
        _ = driver.core.loader.adopt([Adoption(shard: driver.shard(key), epoch: 2, rows: rows)], now: driver.now)
        try check(rows)
    }
}
