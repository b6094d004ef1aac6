import CarillonActivityTypes
import CarillonClockLiterals
import CarillonCoreFixtures
import CarillonPrimitives
import LiveActivity
import Testing
import Wire

/// The copy of an event that a partition gets.
@Suite struct ActivityChangeTests {
    private var fields = EventRecordFields(
        instance: 1, acceptedAtMilliseconds: 100, layout: CoreDriver.event("e").layout,
        payload: CoreDriver.event("e").payload)

    private func copy(now: WallTime = 200) throws -> PublishInput {
        try #require(ActivityChange(.event, EventRecord(fields)).event(for: CoreDriver.activity(), app: 0, now: now))
    }

    @Test mutating func itKeepsEachOption() throws {
        let flags: [EventRecordFields.Flags] = [.replacement, .keepsAlert, .unstored, .fallback]
        for flag in flags {
            fields.flags = flag
            let copy = try copy()
            #expect([copy.replaces, !copy.conflates, copy.isUnstored, copy.wantsFallback] == flags.map { $0 == flag })
        }
    }

    @Test mutating func itLeavesTheAutomaticEndToTheActivity() throws {
        var lifecycle = StoredLifecycle()
        lifecycle.dismissAfterSeconds = 5
        fields.lifecycle = lifecycle
        fields.lifecycle?.idleEndSeconds = 900
        #expect(try copy().storedLifecycle == lifecycle)
    }

    @Test(arguments: [(900, 900), (100, 50), (0, 0)] as [(Int64, Int64)])
    mutating func aClockThatIsBehindNeitherClosesNorReopensIt(expiry: Int64, copied: Int64) throws {
        fields.expiresAtMilliseconds = WallTime(milliseconds: expiry)
        let copy = try copy(now: 50)
        #expect(copy.acceptedAtMilliseconds == 50 && copy.expiresAtMilliseconds?.milliseconds == copied)
    }
}
