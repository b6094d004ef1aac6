import CarillonClockLiterals
import LiveActivity
import Testing
import Wire

@testable import CarillonGateway

/// Starts with topics, several recipients and translated alerts: permissions, lint and size.
@Suite struct StartAudienceTests {
    private let linters = AppLinters([
        [AppLinters.Rule(linter: PayloadLinter(inspector: PayloadInspector()))]
    ])
    private static let fields: String = #""event":"start","attributes-type":"T","attributes":{},"alert":{"title":"a"}"#

    private func event(
        _ aps: String = fields, _ audience: Audience? = Audience(topics: ["team.red"]), kind: Key.Kind = .activity
    ) throws -> Publish {
        Publish(
            sequence: 2, target: try #require(Target(app: "shop", kind: kind, name: "match/1")),
            id: try #require(EventID("e")), payload: Array(#"{"aps":{\#(aps),"content-state":{}}}"#.utf8),
            audience: audience)
    }

    private func review(_ publish: Publish) -> EventReview {
        EventReview(publish, app: 0, linters: linters, nowMilliseconds: 1_790_000_000_000)
    }

    private func nack(_ publish: Publish) -> Nack? {
        if case .refused(let nack) = review(publish).verdict { nack } else { nil }
    }

    @Test func everyUserAndTopicNeedsPermissionAlsoWhenForwarded() throws {
        let node: LoneNode = LoneNode {
            let grant = AccessControl.Grant(
                apps: ["shop"], prefixes: [""], devices: [], starts: ["fan-"], topics: ["team."])
            $0.access = AccessControl(producers: ["scores": grant], admins: [:], insecure: false)
        }
        let scores = Principal(user: "scores", credential: "scores#key", role: .producer)
        _ = node.submit(.hello(Hello(sequence: 1, client: "test")), scores)
        let forbidden: [Audience] = [
            Audience(topics: ["team.red", "staff"]), Audience(topics: ["team.red"], users: ["fan-1", "boss"]),
            Audience(users: ["fan-1"], devices: [Audience.Device(device: "d")]),
        ]
        for audience in forbidden {
            let start: Publish = try event(Self.fields, audience)
            #expect(node.submit(.publish(start)) == ["1/2 not-allowed"])
            #expect(!node.gateway.allowsStart(start, "scores"))
        }
        let allowed: Publish = try event(Self.fields, Audience(topics: ["team.red"], users: ["fan-1", "fan-2"]))
        #expect(node.submit(.publish(allowed)) == ["1/2 ack"])
        #expect(node.gateway.allowsStart(allowed, "scores"))
        #expect(node.gateway.counters.warnings == ["no-devices": 1])
    }

    @Test func onlyAStartOfAnActivityHasAnAudience() throws {
        #expect(nack(try event(#""event":"update""#))?.field == "topics")
        #expect(nack(try event(#""event":"end""#, Audience(users: ["a"])))?.field == "users")
        #expect(nack(try event(kind: .channel))?.field == "topics")
        let unstored = Audience(topics: ["t"], channelStorage: StoragePolicy.none)
        #expect(nack(try event(Self.fields + #","input-push-token":1"#, unstored))?.field == "channel_storage")
    }

    @Test(arguments: [true, false]) func translationsAreRemovedAndDoNotCountTowardTheSize(isFirst: Bool) throws {
        let body = String(repeating: "語", count: 200)
        let entries: [String] = (1...40).map { #""l\#($0)":{"body":"\#(body)"}"# }
        let alerts: String = #""localized-alerts":{\#(entries.joined(separator: ","))}"#
        let review = review(try event(isFirst ? "\(alerts), \(Self.fields)" : "\(Self.fields) ,\(alerts)"))
        let inspection: Inspection? = if case .accepted(let found) = review.verdict { found } else { nil }
        #expect(inspection?.alerts.count == 40 && inspection?.attributesType == Array("T".utf8))
        #expect(review.routed.payload == (try event()).payload)
        #expect(review.warnings { _ in true }.isEmpty)
    }

    @Test func eachTranslationIsLinted() throws {
        let cases: [(alerts: String, path: String)] = [
            ("[]", ""), (#"{"de":"Tor"}"#, ".de"), (#"{"de":{"loc-key":"k"}}"#, ".de.loc-key"),
            (#"{"pt-BR":{},"pt_br":{}}"#, ".pt_br"), (#"{"":{}}"#, "."),
        ]
        for (alerts, path) in cases {
            let found: Nack? = nack(try event(Self.fields + #","localized-alerts":\#(alerts)"#))
            #expect(found?.findings.map(\.path) == ["aps.localized-alerts" + path])
        }
    }

    @Test func everyVariantMustHaveRoomForTheChannel() throws {
        let alert: String = #"{"title":"\#(String(repeating: "x", count: 3_940))"}"#
        let translated: String = Self.fields + #","localized-alerts":{"fr":{},"de":\#(alert)}"#
        #expect(nack(try event(translated))?.slug == "too-large")
        #expect(nack(try event(translated, Audience(users: ["a"]))) == nil, "input-push-token is shorter")
    }
}
