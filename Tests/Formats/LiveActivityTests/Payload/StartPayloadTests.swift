import Testing

@testable import LiveActivity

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

    /// The device's tag, the translations, and the one that it gets.
    private static let languages: [(String, String, String?)] = [
        ("DE_at", "de-DE de", "de"), ("de-AT", "de de-AT", "de-AT"), ("de-AT", "en de-DE de-CH", "de-DE"),
        ("pt", "pt-BR", "pt-BR"), ("den", "de", nil), ("", "de", nil), ("en-Latn-US", "en-GB en-US", "en-US"),
        ("zh-Hant-TW", "zh zh-TW", "zh-TW"), ("zh-Hant-HK", "zh zh-TW", "zh-TW"), ("zh-Hant", "zh-CN zh", "zh"),
        ("zh_CN", "zh-Hant zh zh-Hans", "zh-Hans"), ("zh-Hans-HK", "zh-HK", nil), ("zh_TW", "zh-Hans", nil),
        ("sr-RS", "sr-Latn sr-Cyrl", "sr-Cyrl"), ("nb-NO", "no", "no"), ("nb", "no nb", "nb"), ("he-IL", "iw", "iw"),
        ("es-MX", "es es-419", "es-419"), ("es-ES", "es-419 es", "es"), ("ca-ES", "ca-ES-valencia ca", "ca"),
        ("ca-ES-valencia", "ca-ES ca-ES-valencia", "ca-ES-valencia"), ("en-US", "en-GB", "en-GB"),
        ("en-US", "en-GB en", "en"),
    ]

    @Test(arguments: languages) func languageAndScriptComeBeforeRegion(device: String, tags: String, best: String?) {
        let offers: [String] = tags.split(separator: " ").map(String.init)
        let index = LanguageTag(Array(device.utf8)).bestMatch(among: offers.map { LanguageTag(Array($0.utf8)) })
        #expect(index.map { offers[$0] } == best)
    }

    @Test func matchesAndMissesAreCached() {
        var chooser = TranslationChooser(languages: [Array("fr".utf8), Array("de".utf8)])
        let found: [Int?] = ["de-AT", "ja", "fr", "de-AT", "ja"].map { chooser.index(for: Array($0.utf8)) }
        #expect(found == [1, nil, 0, 1, nil] && chooser.choices.count == 3)
    }
}
