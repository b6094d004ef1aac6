import CarillonPrimitives
import LiveActivity
import Testing

@testable import CarillonDelivery

func fcmItem(_ payload: String, start: String = "", event: EventKind = .update, isFleeting: Bool = false) -> PushItem {
    var item = PushItem(
        keyHandle: 1, sequence: 1, timestampSeconds: 1_000, event: event, important: false, quiet: false, priority: 5,
        expirationSeconds: 4_600, expiresAtMilliseconds: nil, payload: Array(payload.utf8),
        layout: PayloadLayout(stampOffset: 0, stampLength: 0, stampInsertion: .alone))
    var content = CardEnvelope.Content(activity: Array("match/\"7\"".utf8), instance: 2, generation: 3, floor: 0)
    (content.start, content.isFleeting) = (Array(start.utf8), isFleeting)
    item.envelope = CardEnvelope(content)
    return item
}

@Suite struct FCMMessageTests {
    private let start = #"{"aps":{"attributes-type":"Match","attributes":{"home":"Köln"}}}"#

    private func message(_ item: PushItem, to address: String) -> JSONValue? {
        var bodies = FCMBodies()
        let token = Destination(kind: .startToken, app: 0, address: Array(address.utf8))
        let card = CardAddress(start: .max - 1, generation: 3, floor: 2)
        #expect(CardAddress(card.subscriber(of: token)) == card && card.subscriber(of: token).deviceToken == token)
        guard let body = bodies.body(of: item, to: card.subscriber(of: token), nowSeconds: 1_000) else { return nil }
        return (try? JSONValue(parsing: body.span))?["message"]
    }

    @Test(arguments: [
        (#"{"title":"","body":""}"#, false), (#"{"title":" ","sound":""}"#, false), ("{}", false), ("\"\"", false),
        (#"{"title":{"loc-key":"","loc-args":["a"]}}"#, false), (#"{"title":"","sound":"default"}"#, true),
        (#"{"title":{"loc-key":"GOAL"}}"#, true), (#"{"title":"","body":"Goal"}"#, true), (#""Goal""#, true),
    ]) func anAlertRingsOnlyWithTextOrSound(alert: String, rings: Bool) {
        let message = FCMMessage(fcmItem(#"{"aps":{"alert":\#(alert)}}"#), nowSeconds: 1_000)
        #expect(message?.data.contains { $0.key == "alert" } == rings && message?.isHighPriority == rings)
    }

    @Test func anUpdateCarriesTheWholeCard() {
        let item = fcmItem(#"{"aps":{"content-state":{"note":"a\n\"b"},"stale-date":2000}}"#, start: start)
        let data: JSONValue = [
            "carillon": "update", "activity": "match/\"7\"", "instance": "2", "generation": "3", "timestamp": "1000",
            "state": .string(#"{"note":"a\n\"b"}"#), "stale_date": "2000", "type": "Match",
            "attributes": .string(#"{"home":"Köln"}"#),
        ]
        let expected: JSONValue = [
            "token": "abc:def", "android": ["priority": "normal", "ttl": "3600s"], "data": data,
        ]
        #expect(message(item, to: "@abc:def") == expected)
        let fleeting = message(fcmItem(#"{"aps":{"alert":"Goal"}}"#, isFleeting: true), to: "@cAbcdefghijklmnopqrs_-")
        #expect(
            fleeting?["fid"] == "cAbcdefghijklmnopqrs_-" && fleeting?["android"] == ["priority": "high", "ttl": "60s"])
    }

    @Test func attributesGiveWayBeforeAStateIsTooLarge() {
        var shapes: [Int] = []
        for size in 3_900...4_096 {
            let payload = #"{"aps":{"content-state":"\#(String(repeating: "x", count: size))"}}"#
            let data = FCMMessage(fcmItem(payload, start: start), nowSeconds: 0)?.data ?? []
            #expect(data.reduce(0) { $0 + $1.key.utf8.count + $1.value.utf8.count } <= FCMMessage.bytesMax)
            #expect(
                data.first?.value == "update"
                    || !FCMMessage.fits(Array(payload.utf8), activity: Array("match/\"7\"".utf8), event: .update))
            if shapes.last != data.count { shapes.append(data.count) }
        }
        #expect(shapes == [8, 6, 5])
    }

    @Test func aStaleDateGivesWayBeforeAStateIsTooLarge() {
        var shapes: [Int] = []
        for size in 3_900...4_096 {
            let payload = #"{"aps":{"content-state":"\#(String(repeating: "x", count: size))","stale-date":2000}}"#
            let count: Int = FCMMessage(fcmItem(payload), nowSeconds: 0)?.data.count ?? 0
            if shapes.last != count { shapes.append(count) }
        }
        #expect(shapes == [7, 6, 5])
    }

    @Test func anUpdateThatDoesNotFitAsksForACheckAndKeepsItsAlert() {
        let payload = #"{"aps":{"content-state":"\#(String(repeating: "x", count: 4_020))","alert":"Goal"}}"#
        let data = FCMMessage(fcmItem(payload), nowSeconds: 0)?.data ?? []
        #expect(data.map(\.key) == ["carillon", "activity", "instance", "generation", "timestamp", "alert"])
        #expect(data.first?.value == "check")
        #expect(FCMMessage(fcmItem(payload, event: .start), nowSeconds: 0)?.data.count == nil)
    }

    @Test func anEndAlwaysFitsAndOutlastsItsCard() {
        let payload = #"{"aps":{"content-state":"\#(String(repeating: "x", count: 4_060))"}}"#
        let end = FCMMessage(fcmItem(payload, event: .end), nowSeconds: 1_000)
        #expect(end?.data.map(\.key) == ["carillon", "activity", "instance", "generation", "timestamp"])
        #expect(end?.ttlSeconds == 172_800)
        #expect(!FCMMessage.fits(Array(payload.utf8), activity: [], event: .end))
    }

    @Test(
        arguments: [
            ("1790000600.75", "1790000600"), ("1.7900006E9", "1790000600"), ("1790000600.0", "1790000600"), ("-1", "0"),
            ("-0.0", "0"), ("-1e999", "0"), ("1e999", "253402300799"), ("1e-999", "0"), ("null", nil),
            (#""soon""#, nil),
        ] as [(String, String?)])
    func datesAreWholeSeconds(date: String, expected: String?) {
        let item = fcmItem(#"{"aps":{"content-state":{},"stale-date":\#(date),"dismissal-date":\#(date)}}"#)
        let data = message(item, to: "@abc:def")?["data"]
        #expect(data?["stale_date"]?.string == expected && data?["dismissal_date"]?.string == expected)
    }

    @Test(arguments: [(0, false, "1015"), (0, true, "0"), (2_000, false, "2000")])
    func anEndStaysLongEnoughToRing(date: Int, isQuiet: Bool, expected: String) {
        var item = fcmItem(#"{"aps":{"alert":"Full time","dismissal-date":\#(date)}}"#, event: .end)
        item.quiet = isQuiet
        #expect(message(item, to: "@abc:def")?["data"]?["dismissal_date"]?.string == expected)
    }

    @Test func anUpdateThatHasWaitedIsStoredForLong() {
        #expect(FCMMessage(fcmItem("{}", isFleeting: true), nowSeconds: 1_050)?.ttlSeconds == 3_550)
    }

    @Test func errorsAreReadByTheirDetails() {
        func verdict(_ status: UInt16, _ code: String?, _ more: String? = nil) -> Verdict {
            let own = code.map {
                #"{"@type":"type.googleapis.com/google.firebase.fcm.v1.FcmError","errorCode":"\#($0)"}"#
            }
            let body =
                #"{"error":{"status":"GENERAL","details":[\#([own, more].compactMap(\.self).joined(separator: ","))]}}"#
            return FCMClassifier.classify(
                FCMClassifier.read(status: status, body: Array(body.utf8), retryAfterMilliseconds: nil))
        }
        func field(_ name: String) -> String {
            #"{"@type":"x/google.rpc.BadRequest","fieldViolations":[{"field":"\#(name)"}]}"#
        }
        func quota(_ name: String) -> String {
            #"{"@type":"x/google.rpc.QuotaFailure","violations":[{"subject":"\#(name)"}]}"#
        }
        let drop = Reaction.dropToken(sinceMilliseconds: nil)
        #expect(verdict(404, "UNREGISTERED").reaction == drop && verdict(404, nil).reaction == .configuration(.topic))
        #expect(verdict(400, "INVALID_ARGUMENT", field("message.token")).reaction == drop)
        #expect(verdict(400, "INVALID_ARGUMENT", field("message.data")).reaction == .fix)
        #expect(
            verdict(403, "SENDER_ID_MISMATCH").reaction == drop && verdict(403, nil).reaction == .configuration(.topic))
        #expect(verdict(401, "THIRD_PARTY_AUTH_ERROR").reaction == drop && verdict(401, nil).reaction == .signAgain)
        #expect(verdict(429, "QUOTA_EXCEEDED").reaction == .later(milliseconds: 60_000))
        #expect(verdict(429, "QUOTA_EXCEEDED", quota("device:abc")).response.text == FCMClassifier.deviceQuota)
        #expect(
            verdict(429, "QUOTA_EXCEEDED", quota("project:my-device-app")).response.text == FCMClassifier.projectQuota)
        #expect(verdict(500, "INTERNAL").pace == .serverError && verdict(503, "UNSPECIFIED_ERROR").pace == .serverError)
        #expect(verdict(429, "QUOTA_EXCEEDED", quota("target")).response.text == "QUOTA_EXCEEDED")
    }

    /// The forms of Google's page on error codes, and of issue 719 in firebase/firebase-admin-go.
    @Test func errorsWithoutFCMsDetailsAreRead() {
        func reason(_ status: UInt16, _ message: String, _ type: String, _ fields: String) -> String {
            let detail = #"{"@type":"type.googleapis.com/google.\#(type)",\#(fields)}"#
            let body = #"{"error":{"code":\#(status),"message":"\#(message)","details":[\#(detail)]}}"#
            return FCMClassifier.read(status: status, body: Array(body.utf8), retryAfterMilliseconds: nil).text
        }
        let (own, invalid) = ("firebase.fcm.v1.FcmError", #""errorCode":"INVALID_ARGUMENT""#)
        let badToken = "The registration token is not a valid FCM registration token"
        #expect(reason(400, badToken, own, invalid) == FCMClassifier.invalidToken)
        #expect(reason(400, "Android message is too big", own, invalid) == "INVALID_ARGUMENT")
        let limit = #""reason":"RATE_LIMIT_EXCEEDED","metadata":{"quota_limit":"SendsPerMinutePerProject"}"#
        #expect(reason(429, "Quota exceeded", "rpc.ErrorInfo", limit) == FCMClassifier.projectQuota)
    }
}
