import CarillonClockLiterals
import LiveActivity
import Testing
import Wire

@testable import CarillonGateway

/// Which events are accepted, and with which warnings.
@Suite struct EventReviewTests {
    private let node = LoneNode()
    private let start: String = #""event":"start","attributes-type":"T","attributes":{},"alert":{"title":"a"}"#

    init() {
        let scores = Principal(user: "scores", credential: "scores#key", role: .producer)
        _ = node.submit(.hello(Hello(sequence: 1, client: "test")), scores)
    }

    private func event(_ aps: String, user: String = "") throws -> Publish {
        Publish(
            sequence: 2, target: try #require(Target(app: "shop", kind: .activity, name: "match/1")),
            id: try #require(EventID("e")), payload: Array(#"{"aps":{"content-state":{},\#(aps)}}"#.utf8), user: user)
    }

    @Test func aDuplicateRepeatsItsWarningsButIsNotCounted() throws {
        let stale = try event(#""event":"update","stale-date":1"#)
        #expect(node.submit(.publish(stale)) == ["1/2 ack stale-in-past"])
        #expect(node.submit(.publish(stale)) == ["1/2 ack again stale-in-past"])
        #expect(node.gateway.counters.warnings == ["stale-in-past": 1])
    }

    @Test(arguments: [
        (#""event":"end","dismissal-date":null"#, ["date-null"]),
        (#""alert":null,"event":"update","stale-date":null"#, ["aps-null", "date-null"]),
        (#"START,"input-push-token":null,"localized-alerts":null"#, ["aps-null", "aps-null"]),
        (#"START,"sound":null,"localized-alerts":{"de":{"title":"b","body":null}}"#, ["aps-null", "aps-null"]),
    ])
    func nullFieldsAreNotRouted(aps: String, warnings: [String]) throws {
        let publish = try event(aps.replacing("START", with: start), user: aps.hasPrefix("START") ? "fan-1" : "")
        let review = EventReview(publish, app: 0, linters: node.gateway.settings.linters, nowMilliseconds: 0)
        guard case .accepted(let inspection) = review.verdict else {
            Issue.record("refused")
            return
        }
        #expect(review.warnings { _ in true }.map(\.rule) == warnings)
        for json in [review.routed.payload] + inspection.alerts.map(\.json) {
            #expect(!String(decoding: json, as: UTF8.self).contains("null"))
            #expect((try? JSONValue(parsing: json.span)) != nil)
        }
        #expect(inspection.layout.hasAlert == review.isStart)
    }

    @Test func thePayloadAloneDeclaresAStart() throws {
        #expect(node.submit(.publish(try event(start))) == ["1/2 bad-field"])
        #expect(node.submit(.publish(try event(start, user: "stranger"))) == ["1/2 not-allowed"])
        #expect(node.submit(.publish(try event(start, user: "fan-1"))) == ["1/2 ack"])
    }

    @Test(arguments: ["": true, #""url":null"#: true, #""url":" ""#: true, #""url":"shop://orders/9""#: false])
    func aStartWithoutItsLinkGetsAWarning(attributes: String, warns: Bool) throws {
        let plugin: LoneNode = LoneNode { $0.linkAttributes[0] = "url" }
        let scores = Principal(user: "scores", credential: "scores#key", role: .producer)
        _ = plugin.submit(.hello(Hello(sequence: 1, client: "test")), scores)
        let publish = try event(start.replacing("{}", with: "{\(attributes)}"), user: "fan-1")
        #expect(plugin.submit(.publish(publish)) == [warns ? "1/2 ack start-without-link" : "1/2 ack"])
    }

    @Test func aUserIsIgnoredOnAnUpdateAndRefusedOnAnEndOrAlert() throws {
        #expect(node.submit(.publish(try event(#""event":"end""#, user: "u"))) == ["1/2 bad-field"])
        let alert = try event(#""event":"update","alert":{"title":"a"}"#, user: "u")
        #expect(node.submit(.publish(alert)) == ["1/2 bad-field"])
        let update = ProducerMessage.publish(try event(#""event":"update""#, user: "u"))
        #expect(node.submit(update) == ["1/2 ack audience-ignored"])
        #expect(update.mayUndoLaterOne)
    }

    @Test func aWarningAboutAVeryLongKeyCanBeDecoded() throws {
        let key = "a" + String(repeating: "\u{301}", count: 400)
        let publish = try event(#""event":"update","\#(key)":1"#)
        var ack = Ack(sequence: 1, instance: 1, epoch: 1, version: 1, copies: 1)
        ack.warnings = EventReview(publish, app: 0, linters: node.gateway.settings.linters, nowMilliseconds: 0).warnings
        { _ in
            true
        }
        #expect(
            ack.warnings.count == 1 && GatewayMessage.decode(GatewayMessage.ack(ack).frames()) == .success(.ack(ack)))
    }
}
