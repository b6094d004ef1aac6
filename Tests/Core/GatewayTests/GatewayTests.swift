import CarillonClockLiterals
import CarillonCluster
import CarillonCoordination
import CarillonPrimitives
import Codes
import LiveActivity
import Testing
import Wire

@testable import CarillonGateway

/// What callers hear, whatever listener they came through.
@Suite struct GatewayTests {
    private let scores = Principal(user: "scores", credential: "scores#key", role: .producer)
    private let ops = Principal(user: "ops", credential: "ops#key", role: .admin)

    private func event(
        _ sequence: Int64, _ name: String = "match/1", id: String? = nil, kind: Key.Kind = .activity
    ) throws -> ProducerMessage {
        .publish(
            Publish(
                sequence: sequence, target: try #require(Target(app: "shop", kind: kind, name: name)),
                id: try #require(EventID(id ?? "event-\(sequence)")),
                payload: Array(#"{"aps":{"event":"update","content-state":{"n":\#(sequence)}}}"#.utf8)))
    }

    private func hello(_ sequence: Int64 = 1) -> ProducerMessage { .hello(Hello(sequence: sequence, client: "test")) }

    @Test func anEventIsAcknowledgedOnceItIsDurable() throws {
        let node = LoneNode()
        #expect(node.submit(try event(1), scores) == ["1/1 hello-required"])
        #expect(node.submit(hello(2), scores) == ["1/2 ready, credit 1000"])
        #expect(node.submit(try event(3)) == ["1/3 ack"])
        #expect(node.submit(try event(4, id: "event-3")) == ["1/4 reused-id"], "the same name, another state")
        #expect(node.gateway.requestCount == 0)
    }

    @Test(arguments: [(0, "event-1"), (2_501, nil)] as [(Int, String?)])
    func theTimeOnEarlierNodesCountsTowardsARequestsLimit(held: Int, stored: String?) throws {
        let node = LoneNode()
        let target = try #require(Target(app: "shop", kind: .activity, name: "match/1"))
        let payload = Array(#"{"aps":{"event":"update","content-state":{}}}"#.utf8)
        let publish = Publish(sequence: 1, target: target, id: try #require(EventID("event-1")), payload: payload)
        let report = PayloadLinter(inspector: PayloadInspector()).lint(payload.span, as: .device, nowMilliseconds: 0)
        let inspection = Inspection(event: .update, layout: try #require(report.layout))
        node.hand(content: .event(publish, inspection), of: "scores", heldMilliseconds: held)
        #expect(node.newestEventID(of: target.name) == stored)
    }

    @Test(arguments: [(0, false), (2_501, true)])
    func aLateResumeDoesNotUndoAPause(held: Int, staysPaused: Bool) {
        let node = LoneNode()
        func hand(_ action: PlacementRequest.Action, held: Int) {
            let request = ProducerMessage.placement(PlacementRequest(action, app: "shop"))
            node.hand(content: .frames(request.frames()), of: "ops", heldMilliseconds: held)
            for _ in 0..<5 { node.turn() }
        }
        hand(.pauseApp, held: 0)
        hand(.resumeApp, held: held)
        #expect(node.core.state.pause(of: "shop").isPaused == staysPaused)
    }

    @Test func anEventWhoseKeyMovesGetsOneFinalReceipt() throws {
        let node = LoneNode()
        _ = node.submit(hello(), scores)
        guard case .publish(var publish) = try event(2) else {
            Issue.record("unexpected case")
            return
        }
        publish.receipts = true
        #expect(node.submit(.publish(publish)) == ["1/2 ack"])
        node.move(publish.target.name)
        for _ in 0..<20 { node.turn() }
        let moved = try #require(node.receipts.first)
        #expect(GatewayMessage.movedReport(GatewayMessage.receipt(moved).frames()) == moved)
        #expect(node.submit(try event(3)) == ["1/3 ack"])
        for _ in 0..<200 { node.turn() }
        // No row tells the new owner whether the event was sent before.
        #expect(node.receipts.map(\.outcome) == [.accepted, .unknown] && node.gateway.requestCount == 0)
    }

    @Test func aMovedEventThatMayHaveArrivedIsNotCalledUnsent() throws {
        let node = LoneNode()
        _ = node.submit(hello(), scores)
        guard case .publish(let publish) = try event(2) else {
            Issue.record("unexpected case")
            return
        }
        #expect(node.submit(.publish(publish)) + node.submit(try event(3)) == ["1/2 ack", "1/3 ack"])
        var moved = EventReport(key: publish.target.name, id: publish.id, outcome: .accepted, reason: "moved")
        moved.mayHaveArrived = true
        let heard = try #require(GatewayMessage.movedReport(GatewayMessage.receipt(moved).frames()))
        let session = try #require(node.gateway.sessions.newest(user: Array("scores".utf8)))
        node.change { $0.follow(heard, for: session) }
        for _ in 0..<20 { node.turn() }
        #expect(node.receipts.map(\.outcome) == [.unknown])
    }

    @Test(arguments: [("followers-left", Outcome.unknown), ("BadDeviceToken", .failed)])
    func aMovedEventThatMayHaveArrivedFailsOnlyByARefusal(reason: String, told: Outcome) throws {
        let node = LoneNode()
        _ = node.submit(hello(), scores)
        guard case .publish(let publish) = try event(2) else {
            Issue.record("unexpected case")
            return
        }
        var moved = EventReport(key: publish.target.name, id: publish.id, outcome: .accepted, reason: "moved")
        moved.mayHaveArrived = true
        let failed = EventReport(key: moved.key, id: moved.id, outcome: .failed, reason: reason)
        let session = try #require(node.gateway.sessions.newest(user: Array("scores".utf8)))
        node.change { gateway in
            gateway.follow(moved, for: session)
            for (number, _) in gateway.movedEvents.takeDue(now: BootTime(milliseconds: 1 << 40), wallMilliseconds: 0) {
                gateway.receiveStatus(.outcome(sequence: 1, failed), ofMoved: number)
            }
        }
        node.turn()
        #expect(node.receipts.map(\.outcome) == [told])
    }

    @Test func anEventThatIsNeverReplicatedStillGetsAResponse() throws {
        let node = LoneNode()
        _ = node.submit(hello(), scores)
        node.stores = false
        #expect(node.submit(try event(2)).isEmpty)
        #expect(node.gateway.nextDeadline != nil)
        for _ in 0..<100 { node.turn() }
        #expect(node.responses() == ["1/2 no-answer"])
        #expect(node.gateway.requestCount == 0 && node.gateway.counters.late == 1)
        #expect(node.gateway.nextDeadline == nil)
    }

    /// Its producer may have gone on at another node meanwhile, with later states.
    @Test func anEventThatWaitedThroughAStandstillIsNotTaken() throws {
        let node = LoneNode()
        _ = node.submit(hello(), scores)
        node.standStill(milliseconds: 4_000)
        #expect(node.submit(try event(2)) == ["1/2 hello-required"])
        _ = node.submit(hello(3), scores)
        #expect(node.submit(try event(2)) == ["1/2 ack"])
    }

    @Test func aListenerWithoutHelloTakesNoEventJustAfterAStandstill() throws {
        let node = LoneNode()
        node.standStill(milliseconds: 2_100)
        _ = node.greet(scores)
        #expect(node.submit(try event(1)) == ["1/1 overloaded"])
        #expect(node.submit(.ping(sequence: 2)) == ["1/2 pong"])
        node.turn(milliseconds: 500)
        #expect(node.submit(try event(3)) == ["1/3 ack"])
    }

    @Test func anAcknowledgedEventReturnsItsCredit() throws {
        let node = LoneNode { $0.credit = 1 }
        #expect(node.submit(hello(), scores) == ["1/1 ready, credit 1"])
        #expect(node.submit(together: [try event(2), try event(3)]) == ["1/3 overloaded", "1/2 ack"])
        #expect(node.submit(try event(4)) == ["1/4 ack"])
    }

    @Test func aListenerWithoutHelloIsNotHeldToTheCredit() throws {
        let node = LoneNode { $0.credit = 4 }
        _ = node.greet(scores)
        node.change { $0.adjustCredit(waiting: 1 << 20) }
        let events = try (1...5).map { try event($0, "match/\($0)") }
        #expect(node.submit(together: events).sorted() == (1...5).map { "1/\($0) ack" })
    }

    /// Unanswered requests still count against the session's credit.
    @Test func aSecondHelloKeepsTheSession() {
        let node = LoneNode()
        _ = node.submit(hello(), scores)
        let first = node.gateway.sessions.serials
        #expect(node.submit(hello(2), scores) == ["1/2 ready, credit 1000"])
        #expect(node.gateway.sessions.serials == first && first.count == 1)
    }

    @Test func whoIsGoneHearsNothing() throws {
        let node = LoneNode()
        #expect(node.submit(hello()).isEmpty && node.gateway.sessionCount == 0)
        _ = node.submit(hello(), scores)
        node.change { $0.ended(1) }
        #expect(node.submit(try event(2), scores) == ["1/2 hello-required"])
    }

    @Test func everybodyUsesHisOwnNamesAndCommands() throws {
        let node = LoneNode()
        _ = node.submit(hello(), scores)
        _ = node.submit(hello(), from: 2, ops)
        #expect(node.submit(try event(2, "order/1")) == ["1/2 not-allowed"])
        #expect(node.submit(try event(3, "order/1"), from: 2) == ["2/3 ack"])
        #expect(node.submit(.reload(Reload(sequence: 4, isTrial: false))) == ["1/4 not-allowed"])
        #expect(node.commands == ["scores not-allowed"], "the audit log hears of it")
    }

    /// Removing a certificate does not end the connections that it opened.
    @Test func aWithdrawnCertificateCountsNoMore() throws {
        let node = LoneNode()
        _ = node.submit(hello(), scores)
        node.change { $0.judgeAgain { $0 == "scores#key" ? nil : .admin } }
        #expect(node.submit(try event(2), scores) == ["1/2 not-allowed"])
        #expect(node.submit(try event(3), scores) == ["1/3 hello-required"])
        #expect(node.gateway.counters.revoked == 1)
    }

    @Test func eachRequestOfABatchIsAnsweredByItself() throws {
        let node = LoneNode()
        _ = node.submit(hello(), scores)
        let batch = Batch(sequence: 0, items: [try event(2), try event(3, "order/1"), try event(4)])
        #expect(Set(node.submit(.batch(batch))) == ["1/2 ack", "1/3 not-allowed", "1/4 ack"])
    }

    @Test func itemsThatCannotBeReadCountAsRequests() {
        let node = LoneNode {
            $0.limits["scores"] = CallerLimits(
                sessions: 1, requestsPerSecond: 5, names: 9, deviceTokens: 0, updateTokens: 9, channels: 9)
        }
        _ = node.submit(hello(), scores)
        var batch = Batch(sequence: 0, items: [])
        for number in 2...20 { batch.items.append(.failure(WireFault(.badField, sequence: Int64(number)))) }
        let responses = node.submit(decoded: batch)
        #expect(responses.first == "1/2 bad-field" && responses.last == "1/20 producer-limit")
    }

    @Test func tooManyRequestsAreTurnedAwayByName() throws {
        let node = LoneNode {
            $0.limits["scores"] = CallerLimits(
                sessions: 1, requestsPerSecond: 3, names: 9, deviceTokens: 0, updateTokens: 9, channels: 9)
        }
        _ = node.submit(hello(), scores)
        #expect(node.submit(hello(2), from: 2, scores) == ["2/2 producer-limit"], "one session is open")
        let responses = try [3, 4].map { node.submit(try event($0)).first ?? "" }
        #expect(responses == ["1/3 ack", "1/4 ack"], "time has passed")
        node.change { gateway in
            for _ in 0..<3 { _ = gateway.allowance(of: "scores").charge(now: BootTime(milliseconds: 1 << 40)) }
            #expect(!gateway.allowance(of: "scores").charge(now: BootTime(milliseconds: 1 << 40)))
        }
    }

    /// The role comes from the credential shown with each request, not from the session.
    @Test func whoeverIsMadeLessIsLessAtOnce() throws {
        let node = LoneNode()
        #expect(node.greet(ops) == [])
        #expect(node.submit(try event(2)) == ["1/2 ack"])
        var reader = ops
        reader.role = .reader
        #expect(node.greet(reader) == [])
        #expect(node.submit(try event(3)) == ["1/3 not-allowed"])
    }

    /// A start rings on a phone: the right to a name is none to its owner.
    @Test func activitiesStartOnlyForUsersThatAreTheProducers() throws {
        let node = LoneNode()
        _ = node.submit(hello(), scores)
        func start(_ sequence: Int64, _ user: String, device: String = "") throws -> ProducerMessage {
            let payload = #"""
                {"aps":{"event":"start","attributes-type":"Ride","attributes":{},"content-state":{"n":1},\#
                "alert":{"title":"t","body":"b"}}}
                """#
            return .publish(
                Publish(
                    sequence: sequence, target: try #require(Target(app: "shop", kind: .activity, name: "match/1")),
                    id: try #require(EventID("s\(sequence)")), payload: Array(payload.utf8), event: .start,
                    user: user, device: device))
        }
        #expect(node.submit(try start(2, "alice")) == ["1/2 not-allowed"])
        #expect(node.submit(try start(3, "", device: "phone")) == ["1/3 not-allowed"])
        #expect(node.submit(try start(4, "fan-7")) == ["1/4 ack"])
    }

    /// Anybody who holds a node's key can claim to forward an admin's request.
    @Test func whatAnotherNodeSaysOfAnAdminIsInTheAuditLog() throws {
        let node = LoneNode()
        let target = try #require(Target(app: "shop", kind: .activity, name: "match/1"))
        node.hand(.forget(Forget(sequence: 1, target: target)), of: "ops")
        node.hand(.remove(MemberRemoval(sequence: 2, node: "n2", acceptsLoss: true)), of: "scores")
        #expect(node.commands == ["ops ok", "scores not-allowed"])
        #expect(node.ways == ["n1", "n1"], "the node that said it")
    }

    /// One request is enough for a newcomer. A producer that has not opted in gets an error for a mistyped name.
    @Test func eventsMakeTheirChannelsWhereThatIsAllowed() throws {
        let node = LoneNode {
            let scores = AccessControl.Grant(
                apps: ["shop"], prefixes: ["match/"], devices: [], starts: [], makesChannels: true)
            let other = AccessControl.Grant(apps: ["shop"], prefixes: [""], devices: [], starts: [])
            $0.access = AccessControl(producers: ["scores": scores, "other": other], admins: [:], insecure: false)
        }
        _ = node.submit(hello(), scores)
        _ = node.submit(hello(), from: 2, Principal(user: "other", credential: "other#key", role: .producer))
        #expect(node.submit(try event(2, kind: .channel), from: 2) == ["2/2 unknown-channel"])
        // They all wait for it, and none passes another.
        let items = try (2...4).map { try event($0, kind: .channel) }
        var responses = node.submit(.batch(Batch(sequence: 0, items: items)))
        for _ in 0..<20 where responses.count < 3 { responses += node.responses() }
        #expect(responses == ["1/2 ack", "1/3 ack", "1/4 ack"] && node.gateway.requestCount == 0)
        #expect(node.submit(try event(5, kind: .channel)) == ["1/5 ack"])
        #expect(node.submit(try event(6, "order/1", kind: .channel)) == ["1/6 not-allowed"])
        #expect(node.commands == ["scores ok"], "the audit log has one channel")
    }

    /// A node on which `scores` and `other` make channels with their events, and APNs never answers.
    private func nodeThatWaitsForChannels(requestsPerSecond: Int = .max) -> LoneNode {
        let node = LoneNode {
            let grant = AccessControl.Grant(
                apps: ["shop"], prefixes: ["match/"], devices: [], starts: [], makesChannels: true)
            $0.access = AccessControl(producers: ["scores": grant, "other": grant], admins: [:], insecure: false)
            $0.otherLimits.requestsPerSecond = requestsPerSecond
            $0.credit = 3_000
        }
        node.makesChannels = false
        _ = node.submit(hello(), scores)
        return node
    }

    @Test func anEventForANewChannelIsNotOvertakenOnItsActivity() throws {
        let node = nodeThatWaitsForChannels()
        node.makesChannels = true
        guard case .publish(var both) = try event(2, kind: .channel), case .publish(let later) = try event(3)
        else {
            Issue.record("unexpected case")
            return
        }
        both.activity = later.target
        var responses = node.submit(together: [.publish(both), .publish(later)])
        for _ in 0..<20 where responses.count < 2 { responses += node.responses() }
        #expect(responses.sorted() == ["1/2 ack", "1/3 ack"])
        #expect(node.newestEventID(of: later.target.name) == "event-3")
    }

    @Test(arguments: [true, false])
    func anEventThatWaitedLongForItsChannelGoesOnOnlyIfNothingCanOvertakeIt(hasPeer: Bool) throws {
        let node = nodeThatWaitsForChannels()
        node.hasPeer = hasPeer
        guard case .publish(var numbered) = try event(3, "match/2", kind: .channel) else {
            Issue.record("unexpected case")
            return
        }
        numbered.revision = 1
        #expect(node.submit(together: [try event(2, kind: .channel), .publish(numbered)]).isEmpty)
        for _ in 0..<Gateway.waitMillisecondsMax / 50 { node.turn() }
        #expect(node.submit(try event(4, kind: .channel)).isEmpty)
        node.makeChannelsLate()
        var responses: [String] = []
        for _ in 0..<20 where responses.count < 3 { responses += node.responses() }
        #expect(responses.sorted() == [hasPeer ? "1/2 overloaded" : "1/2 ack", "1/3 ack", "1/4 ack"])
    }

    @Test func aChangeThatWaitedLongInItsListenerIsRefusedUnlessTheNodeIsAlone() throws {
        let node = LoneNode()
        _ = node.greet(scores)
        #expect(node.submit(try event(1), afterMilliseconds: 4_000) == ["1/1 ack"])
        node.hasPeer = true
        #expect(node.submit(try event(2), afterMilliseconds: 4_000) == ["1/2 overloaded"])
        #expect(node.submit(.ping(sequence: 3), afterMilliseconds: 4_000) == ["1/3 pong"])
        #expect(node.submit(try event(4), afterMilliseconds: 2_000) == ["1/4 ack"])
    }

    @Test func theWaitsInAListenerAndForAChannelAddUp() throws {
        let node = nodeThatWaitsForChannels()
        node.hasPeer = true
        #expect(node.submit(try event(2, kind: .channel), afterMilliseconds: 2_000).isEmpty)
        for _ in 0..<20 { node.turn() }
        node.makeChannelsLate()
        var responses: [String] = []
        for _ in 0..<20 where responses.isEmpty { responses += node.responses() }
        #expect(responses == ["1/2 overloaded"])
    }

    @Test func anEventForTwoKeysOnADetourIsNotOvertakenOnItsActivity() throws {
        let node = LoneNode()
        _ = node.submit(hello(), scores)
        guard case .publish(var both) = try event(2, kind: .channel), case .publish(let later) = try event(3)
        else {
            Issue.record("unexpected case")
            return
        }
        both.activity = later.target
        node.sendOnDetour(both)
        #expect(node.submit(.publish(later)) == ["1/3 shard-moves"])
        #expect(node.submit(.publish(later)) == ["1/3 ack"], "the detour was given up")
        #expect(!node.gateway.forwards.hasDetours)
    }

    @Test func auditedCommandsAreLimitedAndEventsAreNot() throws {
        let node = nodeThatWaitsForChannels(requestsPerSecond: 10_000_000)
        let delete = ChannelRequest(sequence: 2, action: .delete, app: "shop", channel: "match/9")
        let commands = [ProducerMessage](repeating: .channel(delete), count: Allowance.commandsAtOnce + 1)
        let events = [try event(3, "match/3", kind: .channel), try event(4)]
        let responses = node.submit(decoded: Batch(sequence: 0, items: commands + events))
        #expect(responses.filter { $0.hasSuffix("producer-limit") } == ["1/2 producer-limit", "1/3 producer-limit"])
    }

    @Test func aProducerWithALowRateCanAskAboutChannels() {
        let node = nodeThatWaitsForChannels(requestsPerSecond: 100)
        let show = ChannelRequest(sequence: 2, action: .show, app: "shop", channel: "match/1")
        #expect(node.submit(.channel(show)) == ["1/2 unknown-channel"])
    }

    @Test func oneProducerDoesNotFillTheQueueForNewChannels() throws {
        let node = nodeThatWaitsForChannels()
        let items = [ProducerMessage](repeating: try event(2, kind: .channel), count: NewChannels.userEventsMax + 1)
        #expect(node.submit(decoded: Batch(sequence: 0, items: items)) == ["1/2 overloaded"])
        _ = node.submit(hello(), from: 2, Principal(user: "other", credential: "other#key", role: .producer))
        #expect(node.submit(try event(2, "match/2", kind: .channel), from: 2) == [], "it waits and is not refused")
    }

    @Test func aForwardedStartNeedsAnActivityAndAnAudience() throws {
        let node = LoneNode()
        let payload = Array(#"{"aps":{"event":"update","content-state":{"n":1}}}"#.utf8)
        let linter = PayloadLinter(inspector: PayloadInspector())
        let report = linter.lint(payload.span, as: .device, nowMilliseconds: 1_789_000_000_000)
        let layout = try #require(report.layout)
        let id = try #require(EventID("start"))
        for (kind, user) in [(Key.Kind.channel, "alice"), (Key.Kind.activity, "")] {
            let target = try #require(Target(app: "shop", kind: kind, name: "match/1"))
            let start = Publish(sequence: 1, target: target, id: id, payload: payload, event: .start, user: user)
            node.hand(content: .event(start, Inspection(event: .start, layout: layout)), of: "ops")
        }
        #expect(node.gateway.counters.forwardsNotAllowed == 2)
    }

    @Test func whoeverWaitsInVainForANewChannelIsTold() throws {
        let node = LoneNode {
            let scores = AccessControl.Grant(
                apps: ["shop"], prefixes: ["match/"], devices: [], starts: [], makesChannels: true)
            $0.access = AccessControl(producers: ["scores": scores], admins: [:], insecure: false)
        }
        node.makesChannels = false
        _ = node.submit(hello(), scores)
        #expect(node.submit(try event(2, kind: .channel)) == [])
        node.turn(milliseconds: NewChannels.timeoutMilliseconds)
        #expect(node.responses() == ["1/2 channel-failed"])
    }

    @Test func eventsForNewChannelsAreAnsweredInTheOrderOfTheirArrival() throws {
        let node = nodeThatWaitsForChannels()
        for number in 2...20 { _ = node.submit(try event(Int64(number), "match/\(number)", kind: .channel)) }
        node.turn(milliseconds: NewChannels.timeoutMilliseconds)
        #expect(node.responses() == (2...20).map { "1/\($0) channel-failed" })
    }

    /// The holder of a node's key cannot answer requests that were not forwarded to that node.
    @Test func anotherNodeRespondsToWhatItWasAsked() throws {
        let node = LoneNode()
        _ = node.submit(hello(), scores)
        let target = try #require(Target(app: "shop", kind: .activity, name: "match/1"))
        let question = ProducerMessage.get(Get(sequence: 7, target: target))
        let response = { (sequence: Int64) in GatewayMessage.nodeStatus(sequence: sequence, document: []) }
        #expect(node.handOn(question, response: response(7)).map { $0.prefix(14) } == ["1/7 nodeStatus"])
        #expect(node.handOn(question, response: response(8)) == ["1/7 no-answer"])
        #expect(node.handOn(question, response: .pong(sequence: 7, nowMilliseconds: 1)) == ["1/7 no-answer"])
        #expect(node.handOn(question, response: response(7), unasked: [response(9), .credit(0)]).count == 1)
        #expect(node.gateway.counters.forwardsMisanswered == 4)
    }

    @Test func byeIsAnsweredAfterEverythingBeforeIt() throws {
        let node = LoneNode()
        _ = node.submit(hello(), scores)
        let responses = node.submit(together: [try event(2), .bye(sequence: 3), .bye(sequence: 4)])
        #expect(
            responses.count == 3 && responses.first == "1/4 overloaded" && responses.last == "1/3 bye", "\(responses)")
        #expect(node.gateway.sessionCount == 0)
    }

    @Test func aNodeThatStopsTakesNoNewEvents() throws {
        let node = LoneNode()
        _ = node.submit(hello(), scores)
        node.change { $0.refuseEvents() }
        #expect(node.submit(try event(2)) == ["1/2 draining"])
        #expect(node.submit(.bye(sequence: 3)) == ["1/3 bye"] && node.gateway.sessionCount == 0)
    }
}
