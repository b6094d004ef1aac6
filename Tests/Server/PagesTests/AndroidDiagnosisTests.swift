import CarillonAPI
import CarillonOverview
import LiveActivity
import Testing
import Wire

@testable import CarillonPages

/// `why` speaks of FCM for an Android phone, and blames neither platform for the other's problems.
@Suite struct AndroidDiagnosisTests {
    private static let iOSWords: [String] = ["APNs", "iOS", "Allow ", "update token", "8 hours", "environment"]

    private func document(
        _ reason: String, platform: JSONValue = "android", key: JSONValue = [:], more: JSONValue = [:]
    ) -> JSONValue {
        let base: JSONValue = ["name": "match", "app": "a", "event": "update", "outcome": "apns_accepted"]
        let name: JSONValue = .object((base.object ?? []).filter { key[$0.name] == nil } + (key.object ?? []))
        let row: JSONValue = [
            "app": "a", "name": name, "card": ["user": "ann", "device": "d", "reason": .string(reason)],
        ]
        let device: JSONValue = ["app": "a", "user": "ann", "device": "d", "platform": platform, "os_version": "16"]
        return ["is_whole": true, "devices": [device], "found": [.object((row.object ?? []) + (more.object ?? []))]]
    }

    private func why(_ document: JSONValue, _ text: String = "ann") -> (isWell: Bool, text: String, json: JSONValue) {
        PlainAnswer.why(text, [NodeResponse(name: "n1", result: .success(document))], isWide: true)
    }

    private func token(_ quarantine: String) -> JSONValue {
        ["token": ["kind": "fcm", "token": "dQw4…et", "user": "ann", "device": "d", "quarantine": .string(quarantine)]]
    }

    @Test(arguments: [
        ("shown", "FCM accepted"), ("starting", "to FCM"), ("awaiting-phone", "sent to FCM"),
        ("start-lost", "repeats it"), ("token-lost", "uninstalled"), ("no-update-token", "FCM token"),
        ("no-start-token", "no valid FCM token"), ("refused", "FCM rejected"), ("limited", "hourly"),
        ("activities-off", "notifications are turned off"), ("dismissed", "dismissed"),
    ])
    func noAdviceIsForIOS(reason: String, words: String) {
        let text: String = why(document(reason, key: ["priority_10_count": 90])).text
        #expect(text.contains(words) && text.contains("Android 16"), "\(text)")
        #expect(!Self.iOSWords.contains { text.contains($0) }, "\(text)")
    }

    @Test func deadAndForeignTokensAreExplained() {
        for (reason, words) in [("UNREGISTERED", "uninstalled"), ("SENDER_ID_MISMATCH", "google-services.json")] {
            let start: JSONValue = ["start": ["state": "refused", "reason": .string(reason)]]
            let found = why(document("refused", platform: "", more: start))
            #expect(!found.isWell && found.text.contains(words) && found.text.contains("Android 16"), "\(found.text)")
        }
        let joined: JSONValue = ["start": ["state": "joined"]]
        #expect(why(document("refused", more: joined)).text.contains("gets no updates"))
        #expect(why(document("token-lost", more: token("wrong-topic"))).text.contains("another Firebase project"))
    }

    @Test func aDeviceWithoutATokenIsNotTakenForIOS() {
        let text: String = why(document("no-start-token", platform: "")).text
        #expect(text.contains("push-to-start or FCM") && !text.contains("iOS 16"), "\(text)")
    }

    @Test func aProblemConcernsOnlyItsPlatform() {
        let failed: JSONValue = ["outcome": "failed", "reason": "too-large-for-fcm", "is_partial": true]
        let cases: [(key: JSONValue, isOfAndroid: Bool)] = [
            (failed, true), (["unsent_ms": 20_000, "deferral": "PERMISSION_DENIED"], true),
            (["unsent_ms": 20_000, "deferral": "InvalidProviderToken"], false),
        ]
        for (key, isOfAndroid) in cases {
            #expect(why(document("shown", key: key)).isWell == !isOfAndroid, "\(key.line)")
            #expect(why(document("shown", platform: "ios", key: key)).isWell == isOfAndroid, "\(key.line)")
        }
    }

    @Test func theConsoleShowsThePlatformAndNeverTheToken() throws {
        let secret: String = "dQw4w9WgXcQ_APA9secret"
        let page: Page = try #require(Page("/console/devices?phone=" + secret))
        let empty: JSONValue = ["is_whole": true]
        for (answer, words) in [(document("shown", more: token("")), "<dd>Android</dd>"), (empty, "this FCM token")] {
            let data = PageData(
                own: "n1", nodes: [NodeResponse(name: "n1", result: .success(["node": "n1"]))],
                responses: [Question(.phone(secret), of: "n1"): .success(answer)], earlier: [:], now: 0)
            let html = String(decoding: page.response(data).body, as: UTF8.self)
            #expect(html.contains(words) && !html.contains(secret))
        }
    }
}
