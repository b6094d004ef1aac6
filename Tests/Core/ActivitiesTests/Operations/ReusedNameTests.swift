import CarillonCoreFixtures
import CarillonCoreTypes
import CarillonDelivery
import CarillonKeys
import CarillonPrimitives
import LiveActivity
import Testing
import Wire

@testable import CarillonActivityTypes
@testable import CarillonCards
@testable import CarillonEvents
@testable import CarillonOwner

/// A name beyond the caps of what it remembers, and retries that come in a later run.
@Suite struct ReusedNameTests {
    private var site = Self.site()

    private static func site(_ adjust: (inout OwnerSettings) -> Void = { _ in }) -> Stadium {
        var settings = OwnerSettings(apps: ["shop"])
        settings.cardPolicies[0] = CardPolicy(renewAfterMilliseconds: 0)
        (settings.androidApps, settings.firebaseProjects) = ([0], [0: "first"])
        adjust(&settings)
        var site = Stadium(driver: CoreDriver(settings: settings))
        site.add(
            ["ann", "bob"].map { user in
                var droid = Stadium.fan(user)
                droid.tokens = [DeviceUpdate.Token(CoreDriver.startToken("@token-of-the-droid:\(user)"))]
                return droid
            })
        return site
    }

    private var keyState: KeyState? { site.driver.core.events.keys.states[CoreDriver.activity()] }

    private func start(_ id: String, replaces: Bool = true, user: String = "ann") -> PublishInput {
        var start = Stadium.start(id, user: user)
        start.replaces = replaces
        return start
    }

    /// The instance of the ack, with `again` for a repeat, or the refusal.
    @discardableResult private mutating func publish(_ event: PublishInput, after pause: Int64 = 0) -> String {
        site.wait(pause)
        let out = site.send(.publish(event))
        for _ in 0..<3 {
            site.respond()
            site.wait(400)
        }
        return out.acknowledgments.first.map { "\($0.instance)\($0.isRepeated ? " again" : "")" }
            ?? out.refusals.joined()
    }

    @Test(arguments: [false, true]) mutating func aStepOfAnEarlierRunIsSentOrWarnedOf(reusesIDs: Bool) {
        site = Self.site { $0.appsReusingIDs = reusesIDs ? [0] : [] }
        for event in [start("s1"), Stadium.event("picked-up"), Stadium.event("delivered", .end)] { publish(event) }
        publish(start("s2"), after: 5 * Stadium.hour)
        let ack = site.send(.publish(Stadium.event("picked-up"))).acknowledgments.first
        #expect(ack?.isRepeated == !reusesIDs && ack?.matchesEarlierRun == !reusesIDs)
        #expect(keyState?.silencedEventID == (reusesIDs ? nil : Array("picked-up".utf8)))
    }

    /// It passes the eight instances whose tokens are kept, the 16 openings and the 64 key handles.
    @Test mutating func everyRunGetsItsAndroidCardAndTheRowsLevelOff() {
        var rowCounts: [Int] = []
        for run in 1...100 {
            #expect(publish(start("s\(run)"), after: Stadium.hour) == "\(run)")
            publish(Stadium.event("u\(run)"))
            #expect(site.arrived.last?.has("state-u\(run)") == true, "run \(run)")
            if run % 30 == 0 { site.crash() }
            rowCounts.append(site.driver.disk.count)
        }
        #expect(keyState?.subscribers.tokenCount == 8 && keyState?.openings.all.map(\.instance) == Array(85...100))
        #expect(rowCounts.suffix(50).max() ?? .max <= rowCounts.prefix(50).max() ?? 0)
    }

    @Test(arguments: [StartLimit.activityTokens, .nodeTokens, .records])
    mutating func aRefusedStartNamesItsLimit(limit: StartLimit) throws {
        site = Self.site {
            if limit == .activityTokens { $0.tokensPerActivityMax = 1 }
            if limit == .nodeTokens { $0.tokensMax = 1 }
            if limit == .records { $0.startsPerActivityMax = 1 }
        }
        var both = start("s", user: "")
        let recipients = ["ann", "bob"].map { StartTargets.Recipient(user: Array($0.utf8), device: []) }
        both.targets = StartTargets(recipients: limit == .records ? recipients : [recipients[0]])
        publish(both)
        if limit != .records { publish(start("more", replaces: false, user: "bob")) }
        let (cards, keyState) = (site.driver.core.cards, try #require(keyState))
        #expect(cards.records[keyState]?.funnel?.failed == [limit.rawValue: 1])
        let explanations = ["ann", "bob"].map { cards.queries.explain(Stadium.fan($0).name, in: keyState) }
        #expect(explanations.map { $0?.limit } == [nil, limit] && explanations[1]?.reason == .refused)
    }

    @Test(arguments: [false, true]) mutating func aRetriedTaskStaysInItsRun(restarts: Bool) {
        var task = Stadium.event("task-7")
        task.revision = 7
        for event in [start("trip-1"), task, Stadium.event("done", .end), start("trip-2")] { publish(event) }
        if restarts { site.crash() }
        site.run(after: 2 * Stadium.hour)
        site.arrived = []
        #expect(publish(task) == "1 again" && publish(Stadium.event("done", .end)) == "1 again")
        #expect(site.arrived.isEmpty && keyState?.hasEnded == false)
        var other = Stadium.event("other")
        other.eventID = task.eventID
        #expect(publish(other) == "2", "a later run may use the ID for another payload")
    }

    @Test mutating func sixteenIDsAreKeptAcrossAReplacement() {
        publish(start("trip-1"))
        for number in 1...15 { publish(Stadium.event("u\(number)")) }
        publish(start("trip-2"))
        #expect(publish(Stadium.event("u1"), after: Stadium.hour) == "1 again")
    }

    @Test(arguments: ["nothing", "restart"], [true, false])
    mutating func anEarlierStartIsKnownAfterManyUpdates(fault: String, replaces: Bool) {
        for trip in 1...3 {
            publish(start("trip-\(trip)", replaces: trip > 1 || replaces), after: 120_000)
            for number in 1...20 { publish(Stadium.event("u\(trip).\(number)")) }
        }
        if fault == "restart" { site.crash() }
        #expect(publish(start("trip-1", replaces: replaces), after: 120_000) == "1 again")
        #expect(publish(start("trip-2")) == "2 again" && keyState?.instance == 3)
    }

    @Test(arguments: [false, true]) mutating func aDailyJobMayUseTheSameIDsAndPayloads(replaces: Bool) {
        site = Self.site { $0.activityKeepMilliseconds = 48 * Stadium.hour }
        for day in 1...20 {
            #expect(publish(start("start", replaces: replaces), after: 23 * Stadium.hour) == "\(day)")
            #expect(publish(start("start", replaces: replaces)) == "\(day) again")
            #expect(publish(Stadium.event("boarding"), after: 120_000) == "\(day)")
            #expect(publish(Stadium.event("end", .end)) == "\(day)")
        }
    }

    @Test mutating func aDailyJobWhoseEndsAreLostStillGetsItsCards() {
        site = Self.site { $0.activityKeepMilliseconds = 48 * Stadium.hour }
        for day in 1...3 {
            #expect(publish(start("start"), after: 23 * Stadium.hour) == "\(day)")
            #expect(publish(start("start"), after: Stadium.hour) == "\(day) again")
        }
    }

    @Test mutating func finishedRunsGiveWayAtTheNodesLimit() {
        site = Self.site { $0.tokensMax = 4 }
        for run in 1...12 {
            publish(start("s\(run)"), after: Stadium.hour)
            publish(Stadium.event("u\(run)"))
            #expect(site.arrived.last?.has("state-u\(run)") == true, "run \(run)")
        }
    }

    @Test mutating func aForgottenNameLeavesNoRow() {
        for trip in 1...2 { publish(start("trip-\(trip)")) }
        let kinds = { (site: Stadium) in Set(site.driver.disk.keys.map(\.kind)) }
        #expect(kinds(site).contains(StoredKind.openings.rawValue))
        site.send(.forget(origin: 1, key: CoreDriver.activity()))
        #expect(!kinds(site).contains(StoredKind.openings.rawValue))
    }
}
