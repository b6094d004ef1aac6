import Codes
import Testing
import Wire

@testable import CarillonGateway

/// The rights and the feature level that cards, schedules and the list of activities need.
@Suite struct ActivityRequestTests {
    private let node = LoneNode()

    private func signIn(_ user: String, _ role: Role) {
        node.change { $0.ended(1) }
        _ = node.greet(Principal(user: user, credential: user, role: role))
    }

    private func request(_ fields: String, body: String? = nil) throws -> ProducerMessage {
        let texts: [String] = ["CRL1", #"{"seq":1,"app":"shop","command":\#(fields)}"#] + (body.map { [$0] } ?? [])
        return try ProducerMessage.decode(texts.map { Array($0.utf8) }).get()
    }

    @Test func aProducerListsOnlyItsOwnActivities() throws {
        signIn("ops", .admin)
        for name in ["match/1", "order/1"] {
            let update: String = #"{"aps":{"event":"update","content-state":{"a":1}}}"#
            _ = node.submit(try request(#""publish","activity":"\#(name)","id":"e""#, body: update))
        }
        let list: ProducerMessage = try request(#""activities","from_admin":true"#)
        #expect(node.submit(list).joined().contains("order/1"))
        signIn("scores", .producer)
        let page: String = node.submit(list).joined()
        #expect(page.contains("match/1") && !page.contains("order/1"))
    }

    @Test(arguments: [
        (#""cards","action":"restart","activity":"match/1","user":"fan-1""#, true),
        (#""cards","action":"restart","activity":"match/1","user":"anna""#, false),
        (#""cards","action":"end","activity":"match/1","user":"anna""#, true),
        (#""cards","action":"end","activity":"order/1","user":"fan-1""#, false),
        (#""cards","action":"check","activity":"order/1","device":"d","generation":1"#, false),
        (#""schedule","action":"cancel","activity":"order/1""#, false),
    ])
    func bothNodesCheckTheRights(fields: String, isAllowed: Bool) throws {
        signIn("scores", .producer)
        #expect(try node.submit(request(fields)).contains("1/1 not-allowed") != isAllowed)
        node.hand(try request(fields), of: "scores")
        #expect(node.gateway.counters.forwardsNotAllowed == (isAllowed ? 0 : 1))
    }

    @Test(arguments: [#""topics":["secret"]"#, #""users":["secret"]"#, #""users":["fan-secret"]"#])
    func aStartIsShownAndMovedOnlyWithTheRightToMakeIt(audience: String) throws {
        let (isAllowed, time): (Bool, Int64) = (audience.contains("fan-"), node.wallMilliseconds + 3_600_000)
        let start: String =
            #"{"aps":{"event":"start","content-state":{},"attributes-type":"T","attributes":{},"#
            + #""alert":{"title":"a","body":"b"}}}"#
        signIn("ops", .admin)
        _ = node.submit(
            try request(#""publish","activity":"match/1","id":"e",\#(audience),"not_before_ms":\#(time)"#, body: start))
        #expect(try node.submit(request(#""activities""#)).joined().contains("secret"))
        signIn("scores", .producer)
        let page: String = try node.submit(request(#""activities""#)).joined()
        #expect(page.contains(#""scheduled_count":1"#) && page.contains("secret") == isAllowed)
        #expect(try node.submit(request(#""activity","activity":"match/1""#)).joined().contains("secret") == isAllowed)
        let move = try request(#""schedule","action":"move","activity":"match/1","not_before_ms":\#(time + 1)"#)
        #expect(node.submit(move).contains(isAllowed ? #"1/1 {"starts":1}"# : "1/1 not-allowed"))
    }

    @Test func aSignOutThatFindsOnlyUpdateTokensHasChangedSomething() throws {
        signIn("ops", .admin)
        _ = node.submit(try request(#""register","activity":"match/1","token":"aa01","user":"ann","device":"d""#))
        for changed in [true, false] {
            let response: [String] = node.submit(try request(#""devices","action":"remove","user":"ann","end":true"#))
            #expect(response == [#"1/1 {"devices":0,"tokens_removed":0,"changed":\#(changed)}"#])
        }
    }

    @Test func anUpdateThatDropsAScheduledOneGetsAWarning() throws {
        signIn("ops", .admin)
        let update: String = #"{"aps":{"event":"update","content-state":{"a":1}}}"#
        let later: String = #""not_before_ms":\#(node.wallMilliseconds + 60_000)"#
        _ = node.submit(try request(#""publish","activity":"m","id":"1",\#(later)"#, body: update))
        let response: [String] = node.submit(try request(#""publish","activity":"m","id":"2""#, body: update))
        #expect(
            response.contains("1/1 ack schedule-dropped") && node.gateway.counters.warnings["schedule-dropped"] == 1)
    }

    @Test(arguments: ["end_topics", "mute_topics", "unmute_topics"])
    func topicRightsCoverEveryList(field: String) throws {
        let rights = DeviceRights(caller: "teams", users: [[]], topics: [Array("team.".utf8)])
        let line = try DeviceLine(Array(#"{"device":"d","\#(field)":["team.red","staff"]}"#.utf8))
        #expect(rights.refusal(of: line)?.place == field)
    }

    @Test(arguments: [
        (#""cards","action":"end","activity":"m""#, "user"),
        (#""cards","action":"end","activity":"m","user":"u","device":"""#, "device"),
        (#""schedule","action":"cancel","activity":"m","user":"u""#, "user"),
        (#""schedule","action":"cancel","activity":"m","id":"""#, "id"),
        (#""schedule","action":"move","activity":"m","not_before_ms":1800000000"#, "not_before_ms"),
        (#""activities","cursor":"4096.""#, "cursor"),
    ])
    func aMistakeNeverWidensARequest(fields: String, field: String) {
        let fault = #expect(throws: WireFault.self) { try request(fields) }
        #expect(fault?.field == field)
    }

    @Test func aListingWaitsForAShardThatIsNotServedForAMoment() throws {
        signIn("ops", .admin)
        node.expireLease()
        var responses: [String] = node.submit(try request(#""activities""#))
        for _ in 0..<50 { node.turn() }
        responses += node.responses()
        #expect(responses.joined().contains(#""activities":[]"#))
    }

    @Test func aPageEndsAtAShardThatNobodyHasRead() throws {
        var part = ActivityListPart()
        part.shards = (0..<Shard.count).filter { $0 != 7 }
        part.items = [3, 9].map {
            .init(shard: $0, ActivityList.Entry(activity: "a\($0)", instance: 1, status: "live"))
        }
        let page = try #require(ActivityListPart.merge([part, part], for: ActivityListing()))
        #expect(page.activities.map(\.activity) == ["a3"] && page.next == "7.")
        #expect(ActivityListPart.merge([part], for: ActivityListing(cursor: .init(shard: 7))) == nil)
    }
}
