import Testing

/// Shows an inspector a phone that lacks a wanted card, with and without the cause that an excuse names.
@MainActor @Suite struct ExcuseTests {
    private final class ScriptedScreen: Screen {
        let index = 0
        let startToken = "start"
        let usesChannels = false
        var shownCards: [ShownCard] = []
        var isFull: Bool { !shownCards.isEmpty }

        func mayHaveCleared(_ match: Int) -> Bool { false }
    }

    private let timeline = Timeline(seed: 1, isTraced: false)
    private let screen = ScriptedScreen()
    private let match = Match(number: 1, name: "a1")
    private let inspector: Inspector

    init() {
        let person = Person()
        person.signIn("alice")
        person.settle(at: timeline.now)
        match.starts = [Match.Start(audience: .user("alice"), dueAt: timeline.now, alert: "", hasFallback: false)]
        inspector = Inspector(timeline, screen, person, nodeCount: 1)
    }

    /// With nil, the missing card must fail the story.
    private func expectMissingCard(excusedBy excuse: Excuse?) {
        match.lastEventAt = timeline.now
        inspector.checkScreen([match]) { nil }
        #expect(Array(inspector.referee.tally.excused.keys) == (excuse.map { [$0] } ?? []))
        #expect((timeline.failure?.contains("has no card of a1") == true) == (excuse == nil))
    }

    /// A card whose start took four minutes fills the phone. The arguments are minutes before and after its time limit.
    @Test(arguments: [(1, 3, .lateStop), (60, 3, nil), (3, 4, nil)] as [(Int64, Int64, Excuse?)])
    func aLateStopNeedsARecentListOfAnOverdueCard(listedBefore: Int64, checkedAfter: Int64, excuse: Excuse?) async {
        screen.shownCards = [
            ShownCard(
                id: "old", match: 2, number: 0, stage: .running, link: .token, address: nil, startedAt: timeline.now,
                seenAt: nil, delay: 4 * Time.minute)
        ]
        inspector.starts.noteArrival(of: 2)
        await timeline.run(for: Handset.lifetime - listedBefore * Time.minute)
        inspector.starts.noteList(runningCount: 1)
        await timeline.run(for: (listedBefore + checkedAfter) * Time.minute)
        screen.shownCards = []
        expectMissingCard(excusedBy: excuse)
    }

    /// The hour's last start never arrives, and the card is still missing when the limit has passed.
    @Test(arguments: [true, false]) func aHandoffExcusesOnlyARepeatThatWasWaiting(hasListed: Bool) async throws {
        for _ in 1...9 { inspector.starts.noteLostStart(of: nil) }
        let payload = Array(#"{"aps":{"event":"start","attributes":{"run":1}}}"#.utf8)
        let start = Push(
            address: screen.startToken, content: try #require(Push.Content(payload: payload)), priority: 10,
            acceptedAt: timeline.now, expiresAt: .max)
        inspector.starts.checkAccepted(start, among: [match])
        await timeline.run(for: Time.minute)
        if hasListed { inspector.starts.noteList(runningCount: 0) }
        inspector.noteHandoff()
        await timeline.run(for: 2 * Time.hour)
        expectMissingCard(excusedBy: hasListed ? .heldRepeat : nil)
    }
}
