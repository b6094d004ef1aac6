import LiveActivity
import Testing
import Wire

@testable import CarillonAPI

/// How a query or a batch line names the audience of a start.
@Suite struct AudienceRequestTests {
    private static let start: String = #"{"aps":{"event":"start"}}"#

    private func publish(_ path: String, _ body: String = start) throws -> Publish? {
        let request = HTTPRequest(
            method: "POST", target: "/v1/apps/a" + path, header: ["idempotency-key": "1"], body: Array(body.utf8))
        let call = try APIRequest.find(method: "POST", target: request.target).get()
        guard case .ask(let items) = try call.order(request, first: 1, nowMilliseconds: 0).get(),
            case .publish(let publish) = try items[0].get()
        else { return nil }
        return publish
    }

    @Test func repeatedParametersBecomeLists() throws {
        let first = Audience.Device(user: "a", device: "1")
        let cases: [(String, Audience?)] = [
            ("topic=x&topic=y&user=a", Audience(topics: ["x", "y"], users: ["a"])),
            ("topic=x&channel_storage=none", Audience(topics: ["x"], channelStorage: StoragePolicy.none)),
            ("user=a&device=1&device=2", Audience(devices: [first, Audience.Device(user: "a", device: "2")])),
            ("user=a&device=1&user=b&device=2", Audience(devices: [first, Audience.Device(user: "b", device: "2")])),
            ("topic=x&device=1", Audience(topics: ["x"], devices: [Audience.Device(device: "1")])),
            ("user=a&device=1", nil),
        ]
        for (query, audience) in cases {
            let event: Publish = try #require(try publish("/activities/m/events?" + query))
            #expect(event.audience == audience)
            #expect(ProducerMessage.decode(ProducerMessage.publish(event).frames()) == .success(.publish(event)))
        }
    }

    @Test(arguments: [
        ("topic[]=x&topic[]=y&user[]=a", "topic=x&topic=y&user=a"),
        ("topic%5B0%5D=x&topic%5B1%5D=y", "topic=x&topic=y"), ("user[0]=a", "user=a"),
        ("user[10]=b&user[2]=a&device[2]=1&device[10]=2", "user=a&device=1&user=b&device=2"),
        ("user=a&begin=1&important=0", "user=a&begin=true&important=false"),
    ])
    func queriesOfPHPAndRubyMeanTheSame(theirs: String, ours: String) throws {
        let expected: Publish = try #require(try publish("/activities/m/events?" + ours))
        #expect(try publish("/activities/m/events?" + theirs) == expected)
    }

    @Test(arguments: ["topic[a]=x", "topic[-1]=x", "topic[0][0]=x", "topic]=x", "revision[0]=1", "begin=2", "begin="])
    func otherBracketsAndFlagsAreRefused(query: String) {
        #expect(throws: APIRequest.Refused.self) { try publish("/activities/m/events?" + query) }
    }

    @Test func emptyOrAmbiguousNamesAreRefused() {
        for query in ["topic=", "topic=x&user=", "topic=x&user=a&device=", "user=a&user=b&device=1", "topic=%0A"] {
            #expect(throws: APIRequest.Refused.self) { try publish("/activities/m/events?" + query) }
        }
        for fields in [#""users":[""]"#, #""devices":[{"user":"a"}]"#, #""user":"a","devices":[{"device":"1"}]"#] {
            #expect(throws: APIRequest.Refused.self) { try publish("/events", line(fields)) }
        }
        #expect(throws: APIRequest.Refused.self) { try publish("/channels/m/events?topic=x") }
    }

    @Test func aLineTakesAThousandUsersWithLongIDs() throws {
        func users(_ count: Int) -> String {
            let names: [JSONValue] = (0..<count).map { .string(String(repeating: "u", count: 50) + "\($0)") }
            return line(#""users":"# + JSONValue.array(names).line)
        }
        #expect(try publish("/events", users(1_000))?.audience?.users.count == 1_000)
        #expect(throws: APIRequest.Refused.self) { try publish("/events", users(1_001)) }
    }

    private func line(_ fields: String) -> String { #"{"activity":"m","id":"1",\#(fields),"payload":\#(Self.start)}"# }
}
