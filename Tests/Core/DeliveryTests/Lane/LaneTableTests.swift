import CarillonClockLiterals
import CarillonPrimitives
import LiveActivity
import Testing

@testable import CarillonDelivery

/// One table with a log of what it said.
struct LaneBench {
    var table: LaneTable
    var effects: [LaneEffect] = []
    var now = moment(0)

    init(_ settings: LaneSettings = LaneSettings()) {
        table = LaneTable(settings: settings, seed: 7)
    }

    mutating func offer(_ item: PushItem, to destination: Destination = channel()) {
        table.offer(item, to: destination, now: now)
        effects += table.takeEffects()
    }

    /// Dispatches one request of the broadcast lane group and returns it.
    mutating func send(_ laneGroup: LaneGroup = LaneGroup(app: 0, broadcast: true)) -> (id: SendID, item: PushItem)? {
        table.dispatch(laneGroup, atMost: 1, now: now)
        effects += table.takeEffects()
        guard case .send(let id, _, let item)? = effects.last else { return nil }
        effects.removeLast()
        return (id, item)
    }

    /// The same where a request must go out.
    mutating func sent(_ laneGroup: LaneGroup = LaneGroup(app: 0, broadcast: true)) throws -> (
        id: SendID, item: PushItem
    ) {
        let request = send(laneGroup)
        return try #require(request)
    }

    mutating func respond(_ id: SendID, _ status: UInt16 = 200, _ reason: String? = nil) {
        table.answered(id, verdict(status, reason), now: now)
        effects += table.takeEffects()
    }

    mutating func fail(_ id: SendID, _ failure: SendFailure) {
        table.failed(id, failure, now: now)
        effects += table.takeEffects()
    }

    mutating func wait(_ milliseconds: Int64) {
        now = now.advanced(byMilliseconds: milliseconds)
        table.tick(now: now)
        effects += table.takeEffects()
    }

    /// What was reported since the last call, as `sequence: outcome`.
    mutating func reports() -> [String] {
        defer { effects.removeAll() }
        return effects.compactMap {
            guard case .report(let report) = $0 else { return nil }
            return "\(report.sequence): \(report.outcome)" + (report.mayHaveArrived ? " may have arrived" : "")
        }
    }
}

@Suite struct LaneTableTests {
    @Test func oneRequestAtATimeAndTheNewestNext() throws {
        var bench = LaneBench()
        bench.offer(item(1))
        let first = try bench.sent()
        for sequence in 2...5 { bench.offer(item(UInt64(sequence))) }
        #expect(bench.send() == nil)
        bench.respond(first.id)
        #expect(
            bench.reports() == ["2: superseded", "3: superseded", "4: superseded", "1: accepted"])
        #expect(bench.send()?.item.sequence == 5)
    }

    @Test func anExpiredOfferIsReportedAtOnceAndReplacesNothing() {
        var bench = LaneBench()
        bench.offer(item(1, expiresAt: bench.now.wall + 1))
        bench.offer(item(2, expiresAt: bench.now.wall - 1))
        #expect(bench.reports() == ["2: expired"])
        #expect(bench.send()?.item.sequence == 1)
    }

    @Test func anImportantItemThatWaitsForAConnectionIsNotReplaced() throws {
        var bench = LaneBench()
        for sequence in 1...3 { bench.offer(item(UInt64(sequence), important: sequence == 1)) }
        let first = try bench.sent()
        bench.respond(first.id)
        #expect(bench.reports() == ["2: superseded", "1: accepted"])
        #expect(bench.send()?.item.sequence == 3)
    }

    @Test func endPassesEvenAnImportantRetry() throws {
        var bench = LaneBench()
        bench.offer(item(1, important: true))
        let first = try bench.sent()
        bench.offer(item(2, event: .end))
        bench.respond(first.id, 503, "ServiceUnavailable")
        #expect(bench.reports() == ["1: deferred(reason: \"ServiceUnavailable\")"])
        bench.wait(5_000)
        try bench.respond(bench.sent().id)
        #expect(bench.reports() == ["1: superseded", "2: accepted"])
    }

    @Test(arguments: [false, true]) func aStaleItemGoesBackAndAFreshOneGoesOn(isStale: Bool) {
        var bench = LaneBench()
        bench.offer(item(1, important: true))
        bench.wait(5_000)
        bench.offer(item(2, at: bench.now))
        bench.wait(isStale ? 5_001 : 5_000)
        #expect(bench.send()?.item.sequence == (isStale ? 2 : 1))
        #expect(bench.reports() == (isStale ? ["1: stale"] : []))
    }

    /// A busy lane is always fresh when its turn comes. An end is not, and would wait anew for as long as they last.
    @Test func anItemThatGrewStaleInTheQueueDoesNotWaitAgain() {
        var bench = LaneBench()
        let laneGroup = LaneGroup(app: 0, broadcast: false)
        bench.offer(item(1, event: .end), to: token(0))
        bench.wait(11_000)
        for number in 1...3 { bench.offer(item(5, at: bench.now), to: token(number)) }
        #expect(bench.send(laneGroup)?.item.sequence == 5 && bench.reports() == ["1: stale"])
        bench.offer(item(2, event: .end, at: bench.now), to: token(0))
        #expect(bench.send(laneGroup)?.item.event == .end)
    }

    /// The core holds newer events back meanwhile, so it has to hear when that is of no use any more.
    @Test func anImportantItemSaysWhenItGivesWay() throws {
        func givesWay(_ event: EventKind = .update, after problem: (inout LaneBench, SendID) -> Void) throws -> Bool {
            var bench = LaneBench()
            bench.offer(item(1, event: event, important: true))
            problem(&bench, try bench.sent().id)
            return bench.effects.contains { if case .report(let report) = $0 { report.givesWay } else { false } }
        }
        #expect(try givesWay { $0.fail($1, .unknown) })
        #expect(try givesWay { $0.respond($1, 400, "SomethingNew") })
        #expect(try !givesWay { $0.respond($1, 503, "ServiceUnavailable") })
        #expect(try !givesWay(.end) { $0.fail($1, .unknown) })
    }

    @Test func unprocessedMayStillAlertAndALostResponseMayNot() throws {
        var bench = LaneBench()
        bench.offer(item(1, important: true))
        let first = try bench.sent()
        bench.fail(first.id, .unprocessed)
        let second = try bench.sent()
        #expect(second.item == first.item && second.id != first.id)
        bench.fail(second.id, .unknown)
        #expect(bench.send() == nil)
        #expect(bench.reports() == ["1: deferred(reason: \"answer lost\") may have arrived"])
        bench.wait(500)
        let third = try bench.sent()
        #expect(third.item.sequence == 1 && third.item.quiet)
        bench.fail(third.id, .unprocessed)
        #expect(bench.send()?.item.quiet == true)
    }

    @Test func aNewerItemEndsTheReplay() throws {
        for waitsBefore in [true, false] {
            var bench = LaneBench()
            bench.offer(item(1, important: true))
            let first = try bench.sent()
            if waitsBefore { bench.offer(item(2)) }
            bench.fail(first.id, .unknown)
            if !waitsBefore { bench.offer(item(2)) }
            let second = try bench.sent()
            #expect(second.item.sequence == 2 && !second.item.quiet)
            #expect(bench.reports().last == "1: unknown may have arrived")
        }
    }

    /// Nobody else would send it: it goes on, less and less often, until APNs has answered it.
    @Test func theNewestGoesOnHoweverManyResponsesAreLost() throws {
        for event in [EventKind.update, .end] {
            var settings = LaneSettings()
            settings.timestampAgeMaxMilliseconds = .max / 2
            var bench = LaneBench(settings)
            bench.offer(item(1, event: event))
            var pauses: [Int64] = []
            for _ in 0..<12 {
                let sent = try bench.sent()
                #expect(pauses.isEmpty || sent.item.quiet)
                bench.fail(sent.id, .unknown)
                let due = try #require(bench.table.nextDeadline) - bench.now.boot
                pauses.append(due)
                bench.wait(due)
            }
            #expect(pauses[0] <= 500 && pauses.max()! <= 2_000, "one lane of the outlet is tried every 2 s")
            #expect(Set(bench.reports()) == ["1: deferred(reason: \"answer lost\") may have arrived"])
            try bench.respond(bench.sent().id)
            #expect(bench.reports() == ["1: accepted may have arrived"])
        }
    }

    @Test func newsDoNotWaitForAStateWhoseResponsesAreLost() throws {
        var bench = LaneBench()
        bench.offer(item(1))
        for _ in 0..<5 {
            try bench.fail(bench.sent().id, .unknown)
            bench.wait(try #require(bench.table.nextDeadline) - bench.now.boot)
        }
        try bench.fail(bench.sent().id, .unknown)
        bench.offer(item(2, at: bench.now))
        #expect(try bench.sent().item.sequence == 2)
        #expect(bench.reports().last == "1: unknown may have arrived")
    }

    /// Nobody knows whose fault it is: the newest state is not given up, and nothing newer waits for it.
    @Test func aReplayThatGrowsStaleSaysThatItMayHaveArrived() throws {
        var bench = LaneBench()
        bench.offer(item(1))
        let sent = try bench.sent()
        bench.wait(10_001)
        bench.fail(sent.id, .unknown)
        bench.wait(1_000)
        #expect(bench.send() == nil)
        #expect(bench.reports().last == "1: stale may have arrived")
    }

    @Test func aStartIsSentOnceAndStartsDoNotConflate() throws {
        var bench = LaneBench()
        let start = LaneGroup(app: 0, broadcast: false)
        bench.offer(item(1, event: .start, keyHandle: 1), to: token(kind: .startToken))
        bench.offer(item(1, event: .start, keyHandle: 2), to: token(kind: .startToken))
        let first = try bench.sent(start)
        let second = try bench.sent(start)
        #expect(first.item.keyHandle != second.item.keyHandle)
        bench.fail(first.id, .unknown)
        bench.fail(second.id, .unprocessed)
        #expect(bench.reports() == ["1: unknown may have arrived"])
        #expect(bench.send(start)?.item.keyHandle == second.item.keyHandle)
    }

    @Test func refusalsMakeTheLaneWait() throws {
        var bench = LaneBench()
        bench.offer(item(1, important: true))
        var sent = try bench.sent()
        bench.table.answered(
            sent.id,
            ResponseClassifier.classify(
                .broadcast,
                ProviderResponse(status: 429, reason: Reason("TooManyRequests"), retryAfterMilliseconds: 3_000)),
            now: bench.now)
        bench.effects += bench.table.takeEffects()
        bench.offer(item(2))
        #expect(bench.table.nextDeadline == 3_000)
        bench.wait(2_999)
        #expect(bench.send() == nil)
        bench.wait(1)
        sent = try bench.sent()
        #expect(sent.item.sequence == 1 && !sent.item.quiet)
        bench.respond(sent.id, 503, "ServiceUnavailable")
        // The second refusal in a row waits between 1 and 2 s.
        #expect((4_000...5_000).contains(bench.table.nextDeadline ?? 0))
    }

    @Test func finalRefusals() throws {
        var bench = LaneBench()
        bench.offer(item(1))
        try bench.respond(bench.sent().id, 413, "PayloadTooLarge")
        bench.offer(item(2))
        let sent = try bench.sent()
        bench.offer(item(3, important: true))
        bench.respond(sent.id, 400, "ChannelNotRegistered")
        let gone = "gone(status: 400, reason: \"ChannelNotRegistered\", sinceMilliseconds: nil)"
        #expect(
            bench.reports() == [
                "1: failed(status: 413, reason: \"PayloadTooLarge\")", "2: \(gone)", "3: \(gone)",
            ])
        #expect(bench.send() == nil)
    }

    @Test func everyReactionLeadsSomewhere() throws {
        for (status, reason, outcome) in [
            (403, "Forbidden", "failed(status: 403, reason: \"Forbidden\")"),
            (403, "TopicMismatch", "deferred(reason: \"TopicMismatch\")"),
            (403, "InvalidProviderToken", "deferred(reason: \"InvalidProviderToken\")"),
            (400, "CannotCreateChannelConfig", "failed(status: 400, reason: \"CannotCreateChannelConfig\")"),
            (410, "SomethingNew", "gone(status: 410, reason: \"SomethingNew\", sinceMilliseconds: nil)"),
        ] as [(UInt16, String, String)] {
            var bench = LaneBench()
            bench.offer(item(1))
            try bench.respond(bench.sent().id, status, reason)
            #expect(bench.reports() == ["1: \(outcome)"])
        }
        for reason in ["ExpiredProviderToken", "IdleTimeout"] {
            var bench = LaneBench()
            bench.offer(item(1))
            bench.table.answered(
                try bench.sent().id, verdict(403, reason, .device), now: bench.now)
            bench.effects += bench.table.takeEffects()
            let again = try bench.sent()
            #expect(!again.item.quiet)
        }
    }

    @Test func unprocessedBacksOffInTheEnd() throws {
        var bench = LaneBench()
        bench.offer(item(1))
        for _ in 0..<4 {
            let sent = try bench.sent()
            bench.fail(sent.id, .unprocessed)
        }
        #expect(bench.send() == nil)
        #expect(bench.reports() == ["1: deferred(reason: \"unprocessed\")"])
        bench.wait(100)
        #expect(bench.send() != nil)
        #expect(bench.table.counters.retried == 4)
    }

    @Test func responsesThatNobodyAwaits() throws {
        var bench = LaneBench()
        bench.offer(item(1))
        let sent = try bench.sent()
        bench.respond(SendID(rawValue: 0))
        bench.respond(SendID(rawValue: .max))
        bench.respond(SendID(rawValue: sent.id.rawValue + 1))
        bench.respond(sent.id)
        bench.respond(sent.id)
        bench.fail(sent.id, .unknown)
        #expect(bench.table.counters.ignored == 5)
        #expect(bench.reports() == ["1: accepted"])
    }

    @Test func aLateResponseDoesNotEndTheNextRequest() throws {
        var bench = LaneBench()
        bench.offer(item(1))
        let first = try bench.sent()
        bench.fail(first.id, .unprocessed)
        let second = try bench.sent()
        bench.respond(first.id)
        bench.fail(first.id, .unknown)
        #expect(bench.table.counters.ignored == 2 && bench.reports().isEmpty)
        bench.respond(second.id)
        #expect(bench.reports() == ["1: accepted"])
    }

    @Test func anEndWhoseResponseWasLostIsSentAgainAlthoughTheKeyWasStartedAgain() throws {
        var bench = LaneBench()
        bench.offer(item(4, event: .end, important: true, keyHandle: 1))
        let first = try bench.sent()
        bench.offer(item(1, keyHandle: 2))
        bench.fail(first.id, .unknown)
        bench.wait(1_000)
        let second = try bench.sent()
        #expect(second.item.keyHandle == 1 && second.item.quiet)
        bench.respond(second.id)
        let third = try bench.sent()
        #expect(third.item.keyHandle == 2 && !third.item.quiet)
    }

    @Test func anEndWhoseResponsesAreLostDoesNotHoldTheNextKeyForEver() throws {
        var bench = LaneBench()
        bench.offer(item(4, event: .end, important: true, keyHandle: 1))
        bench.offer(item(1, keyHandle: 2))
        for _ in 0..<3 {
            try bench.fail(bench.sent().id, .unknown)
            #expect(bench.send() == nil, "it has some seconds")
            bench.wait(3_000)
        }
        try bench.fail(bench.sent().id, .unknown)
        #expect(bench.reports().last == "4: unknown may have arrived")
        #expect(try bench.sent().item.keyHandle == 2)
    }

    @Test func everyOfferOfOneVersionHasItsOwnReport() throws {
        var bench = LaneBench()
        for number in 1...2 {
            var again = item(1)
            again.offer.number = UInt64(number)
            bench.offer(again)
        }
        try bench.respond(bench.sent().id)
        let numbers: [UInt64] = bench.effects.compactMap {
            if case .report(let one) = $0 { one.offer.number } else { nil }
        }
        #expect(numbers == [1, 2])
    }

    @Test func expiredItemsAreNotTaken() {
        var bench = LaneBench()
        bench.offer(item(1, expiresAt: bench.now.wall))
        #expect(bench.send() == nil)
        bench.offer(item(2, expiresAt: bench.now.wall + 10))
        bench.wait(10)
        #expect(bench.send() == nil)
        #expect(bench.reports() == ["1: expired", "2: expired"])
    }

    @Test func aKeyStartedAgainOnItsChannel() throws {
        var bench = LaneBench()
        bench.offer(item(9, event: .end, important: true, keyHandle: 1))
        bench.offer(item(1, keyHandle: 2))
        bench.offer(item(2, keyHandle: 2))
        let end = try bench.sent()
        #expect(end.item.event == .end && end.item.keyHandle == 1)
        bench.respond(end.id)
        let next = try bench.sent()
        #expect(next.item.keyHandle == 2 && next.item.sequence == 2)
    }

    @Test func aLaneIsForgottenWithItsLastResponse() throws {
        var bench = LaneBench()
        bench.offer(item(1))
        try bench.respond(bench.sent().id)
        #expect(bench.table.count == 0 && bench.table.nextDeadline == nil)
    }

    /// Leaves a lane without work that has failed once: its item has grown too old during its rest.
    private func failAndGiveBack(_ bench: inout LaneBench) throws {
        bench.offer(item(1, at: bench.now))
        try bench.respond(bench.sent().id, 503, "ServiceUnavailable")
        bench.wait(11_000)
        #expect(bench.send() == nil && bench.reports().last == "1: stale")
    }

    @Test func aLaneThatHasFailedIsRememberedForAWhile() throws {
        var bench = LaneBench()
        try failAndGiveBack(&bench)
        bench.wait(9_999)
        #expect(bench.table.count == 1)
        bench.wait(1)
        #expect(bench.table.count == 0 && bench.table.nextDeadline == nil)
    }

    @Test func aRememberedLaneMakesRoom() throws {
        var bench = LaneBench(LaneSettings(lanesMax: 1))
        try failAndGiveBack(&bench)
        bench.offer(item(1, at: bench.now), to: channel(2))
        #expect(bench.table.counters.evicted == 1 && bench.send() != nil)
    }

    @Test func theTableIsBounded() throws {
        var bench = LaneBench(LaneSettings(lanesMax: 2))
        bench.offer(item(1), to: channel(1))
        bench.offer(item(1), to: channel(2))
        bench.offer(item(1), to: channel(3))
        #expect(bench.reports() == ["1: overloaded"])
        try bench.respond(bench.sent().id)
        bench.offer(item(1), to: channel(3))
        #expect(bench.table.count == 2)
        #expect(bench.reports() == ["1: accepted"])
    }

    @Test func timeMayGoBackwards() throws {
        var bench = LaneBench()
        bench.wait(100_000)
        bench.offer(item(1, at: bench.now))
        try bench.respond(bench.sent().id)
        bench.now = moment(0)
        bench.offer(item(2, at: bench.now), to: channel(2))
        try bench.respond(bench.sent().id, 429, "TooManyRequests")
        bench.wait(5_000)
        #expect(bench.send()?.item.sequence == 2)
    }

    @Test func extremeTimestampsDoNotTrap() {
        for timestamp in [Int64.min, -1, 0, .max] {
            var bench = LaneBench()
            var odd = item(1)
            odd.timestampSeconds = timestamp
            bench.offer(odd)
            #expect((bench.send() == nil) == (timestamp <= 0))
        }
    }
}
