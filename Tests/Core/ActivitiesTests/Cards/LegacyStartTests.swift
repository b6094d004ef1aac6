import CarillonActivityTypes
import CarillonCoreFixtures
import CarillonCoreTypes
import CarillonEvents
import CarillonKeys
import CarillonPrimitives
import CarillonRows
import Testing
import Wire

@testable import CarillonOwner

/// Release 0.2 stored an unsent start only as its key's newest record, or else in the row of the protected event.
@Suite struct LegacyStartTests {
    @Test(arguments: [false, true]) func aStartWithoutARowOutlastsAnUpdate(isProtected: Bool) throws {
        var stadium = Stadium()
        stadium.driver.registerStart("phone", "a")
        stadium.driver.core.maySend = false
        stadium.publish(Stadium.start("s", user: "u1"))
        let keyState = try #require(stadium.driver.core.events.keys.states[CoreDriver.activity()])
        let start = try #require(keyState.newest)
        if isProtected {
            stadium.publish(Stadium.event("next"))
            let row = keyState.moveIntoProtectedRow(start)
            stadium.driver.disk[CoreDriver.Row(shard: keyState.shard, kind: row.kind, key: row.key)] = row.value
        }
        stadium.driver.disk = stadium.driver.disk.filter { $0.key.kind != StoredKind.startPlan.rawValue }
        stadium.driver.restart(hasLease: false)
        stadium.driver.commit()
        if !isProtected { stadium.publish(Stadium.event("next")) }
        #expect(!stadium.driver.disk.keys.contains { $0.kind == StoredKind.beside.rawValue })
        stadium.crash()
        stadium.run()
        #expect(stadium.started == ["a"] && stadium.effects.outcomes == ["s apns_accepted"])
    }
}
