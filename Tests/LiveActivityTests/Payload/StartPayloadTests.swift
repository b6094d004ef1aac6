import LiveActivity
import Testing

/// The push that is built for a device from a start, the newest update and a translated alert.
struct StartPayloadTests {
    private static let start: String =
        #"{"id":12345678901234567890,"aps":{"event":"start","content-state":{"n":0},"stale-date":5,"alert":{}}}"#

    private func sent(
        _ start: String = start, update: String? = nil, alert: String? = nil, _ subscription: StartPayload.Subscription
    ) -> String? {
        let payload = StartPayload(
            start: Array(start.utf8), update: update.map { Array($0.utf8) }, alert: alert.map { Array($0.utf8) },
            subscription: subscription)
        var output: [UInt8] = []
        guard let payload,
            payload.layout.render(payload.bytes.span, stampSeconds: 1_790_000_000, quiet: false, into: &output)
        else { return nil }
        return String(decoding: output, as: UTF8.self)
    }

    @Test func stateAlertAndChannelAreReplacedAndOtherValuesKeepTheirBytes() {
        let update = #"{"aps":{"event":"update","content-state":{"n": 1.50},"relevance-score":9,"alert":{"a":1}}}"#
        let expected: String =
            #"{"id":12345678901234567890,"aps":{"timestamp":1790000000,"event":"start","content-state":{"n": 1.50},"#
            + #""alert":{"title":"Tor"},"relevance-score":9,"input-push-channel":"ab/+"}}"#
        #expect(sent(update: update, alert: #"{"title":"Tor"}"#, .channel(Array("ab/+".utf8))) == expected)
        #expect(sent(#"{ "aps": { "timestamp": 1 } }"#, .unchanged) == #"{ "aps": { "timestamp": 1790000000 } }"#)
    }

    @Test func theLimitCountsTheTimestampAndWhatIsAdded() throws {
        func start(_ count: Int) -> String { #"{"aps":{"a":"\#(String(repeating: "x", count: count))"}}"# }
        let room: Int = 4096 - (try #require(sent(start(0), .token))).utf8.count
        #expect(sent(start(room), .token)?.hasSuffix(#","input-push-token":1}}"#) == true)
        #expect(sent(start(room + 1), .token) == nil)
        #expect(sent(start(room + 1), .unchanged) != nil)
        #expect(sent("[]", .unchanged) == nil)
        #expect(sent(alert: "{", .token) == nil)
    }

    @Test func onlyKeysOfApsChooseASubscription() {
        #expect(StartPayload.choosesSubscription(Array(#"{"aps":{"input\u002dpush-token":1}}"#.utf8)))
        #expect(!StartPayload.choosesSubscription(Array(#"{"aps":{},"input-push-token":1}"#.utf8)))
    }

    @Test func theMostSpecificLanguageWins() {
        let languages: [[UInt8]] = ["de", "zh-Hant", "zh", "pt-BR"].map { Array($0.utf8) }
        let found: [Int?] = ["DE_at", "zh-hant-TW", "zh-Hans", "pt", "den", ""].map {
            StartPayload.bestLanguage(for: Array($0.utf8), among: languages)
        }
        #expect(found == [0, 1, 2, nil, nil, nil])
    }
}
