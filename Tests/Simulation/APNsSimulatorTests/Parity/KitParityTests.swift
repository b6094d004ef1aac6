import Testing

/// The simulator's app restates CarillonKit's rules. After each step, both must have made the same requests, in any
/// order, and have kept the same cards.
@MainActor @Suite struct KitParityTests {
    @Test(arguments: [
        "follow red; mute red; open", "start a; open; rotate a; end a; open", "late a; swipe a; restart a; start a 2",
        "broadcast a; open; broadcast a 2; swipe a", "start a; start b; close a; open; end b; start c",
        "late a; start a 2; start a 2; open", "own a; start a; open; close a", "late a; swipe a; start a 2; open",
        "late a; broadcast b; disable; enable; start a 2", "start a; end a; start b; swipe b",
        "broadcast a; end a; open",
        "start a; start b; start c; start d; start e; end a; start f",
    ])
    func bothMakeTheSameRequests(script: String) async throws { try await compare(script, isAllowed: true) }

    @Test(arguments: ["start a; open; swipe a", "start a; own a; open; swipe a", "own a; start a; open; end a"])
    func alsoBeforeTheUserTapsAllow(script: String) async throws { try await compare(script, isAllowed: false) }

    private func compare(_ script: String, isAllowed: Bool) async throws {
        let real = try ScriptedApp(usesRealKit: true, isAllowed: isAllowed)
        let imitation = try ScriptedApp(usesRealKit: false, isAllowed: isAllowed)
        var count = 0
        for step in ["open"] + script.split(separator: "; ").map(String.init) {
            let (expected, actual) = (try await real.play(step), try await imitation.play(step))
            #expect(actual == expected, "after \(step)")
            count += expected.count
        }
        #expect(count > 4)
    }
}
