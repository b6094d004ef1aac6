import Testing

@testable import CarillonSimulatedCluster

/// Fresh seeds that have failed, with the features that `carillon simulate` printed for them.
@Suite struct PinnedSeedTests {
    private func violations(_ seed: UInt64, nodes: Int, plan: NemesisPlan = .none, _ features: String) -> [String] {
        var options = SimulationOptions()
        (options.nodes, options.plan) = (nodes, plan)
        options.features = FeatureSet(words: features.split(whereSeparator: \.isWhitespace).map(String.init))
        var world = World(seed: seed, options: options)
        return world.live().violations.map(\.text)
    }

    /// A node whose disk fails has an old catalog, and is asked to delete a channel whose end is unsent.
    @Test func aDeletionWaitsForTheEndOnANodeThatLacksTheChannel() {
        let features = """
            own-channels short-jobs batch named-channels notifications start-times resets admin-ends renewal ios18
            android kit forwarded-tokens dead-tokens app-starts rare-updates several-cards identify-cards
            default-dates idle-ends priority-limit repeat-priority-5 reserve-channels makes-channels
            """
        #expect(violations(179_956_050_940_069, nodes: 3, plan: .disks, features) == [])
    }

    /// A reset removes an app's card before its run's first alert.
    @Test func aCardThatAResetHasRemovedIsOwedNoAlert() {
        let features = """
            android app-starts batch dead-tokens erasure events forget forwarded-tokens get identify-cards idle-ends
            ios17 kit makes-channels named-channels notifications older-nodes own-channels pauses put renewal
            repeat-priority-5 resets several-cards short-jobs split-audiences start-times timelines
            """
        #expect(violations(179_956_717_840_205, nodes: 3, features) == [])
    }

    /// After a crash, a start that had begun adopts the alert of a timeline entry.
    @Test func anAlertThatAStartHasAdoptedNotifiesOnce() {
        let features = """
            put topics timelines short-jobs batch named-channels notifications min-intervals export forget
            identify-cards renewal default-dates idle-ends priority-limit repeat-priority-5 reserve-channels
            makes-channels ios17 ios18 android kit forwarded-tokens dead-tokens several-cards
            """
        #expect(violations(179_956_717_800_220, nodes: 1, features) == [])
    }

    /// A run without a channel ends as idle, after a phone has listed its card.
    @Test func aCardThatAnIdleEndHasReachedIsNoCardOfTheNextRun() {
        let features = """
            events put own-channels timelines named-channels start-times admin-ends identify-cards default-dates
            idle-ends priority-limit repeat-priority-5 reserve-channels makes-channels ios18 android kit dead-tokens
            app-starts several-cards older-nodes split-audiences
            """
        #expect(violations(179_956_717_800_512, nodes: 1, features) == [])
    }

    /// After an import, a token dies before its phone's first list.
    @Test func aCardWhoseTokenDiesBeforeAnyListIsReplaced() {
        let features = """
            events own-channels batch get export pauses resets forget identify-cards renewal priority-limit
            repeat-priority-5 reserve-channels makes-channels ios18 android kit dead-tokens several-cards
            split-audiences
            """
        #expect(violations(179_956_717_801_241, nodes: 1, features) == [])
    }

    /// An admin ends a run whose alert a former owner has sent to Android alone.
    @Test func anAlertThatMayHaveRungStaysUsedUpAfterAReset() {
        let features = """
            put topics timelines batch get start-times erasure export pauses resets admin-ends forget identify-cards
            renewal default-dates idle-ends priority-limit repeat-priority-5 reserve-channels makes-channels ios17
            ios18 android kit forwarded-tokens dead-tokens rare-updates several-cards split-audiences
            """
        #expect(violations(179_956_717_801_276, nodes: 1, features) == [])
    }

    /// The state seems a day old, and its former channel is found again while a restarted node loads the shard.
    @Test func aFormerChannelGetsAnOldStateThatItsReplacementHasJustGot() {
        var options = SimulationOptions()
        (options.nodes, options.plan) = (1, NemesisPlan.none)
        var world = World(seed: 179_956_717_801_411, options: options)
        #expect(world.live().violations.map(\.text) == [])
    }

    /// A crash follows a token's registration before the card's record has it, and the token dies later.
    @Test func aCardWhoseRecordHasMissedItsTokenIsReplacedWhenThatDies() {
        let features = """
            events topics batch get pauses admin-ends forget identify-cards default-dates priority-limit
            repeat-priority-5 reserve-channels makes-channels ios17 ios18 android kit forwarded-tokens dead-tokens
            app-starts rare-updates several-cards split-audiences
            """
        #expect(violations(179_958_251_124_682, nodes: 1, features) == [])
    }
}
