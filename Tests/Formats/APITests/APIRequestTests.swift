import CarillonRandomness
import Codes
import LiveActivity
import Testing
import Wire

@testable import CarillonAPI

@Suite struct APIRequestTests {
    private func order(
        _ method: String, _ target: String, key: String? = nil, _ body: String = ""
    ) throws -> Result<APIRequest.Order, APIRequest.Refused> {
        let request = HTTPRequest(
            method: method, target: target, header: key.map { ["idempotency-key": $0] } ?? [:], body: Array(body.utf8))
        return try APIRequest.find(method: method, target: target).get().order(request, first: 7, nowMilliseconds: 0)
    }

    private func message(
        _ method: String, _ target: String, key: String? = nil, _ body: String = ""
    ) throws -> ProducerMessage {
        guard case .ask(let items) = try order(method, target, key: key, body).get(), items.count == 1 else {
            throw Fault(.internalTrouble, "no single request")
        }
        return try items[0].get()
    }

    private func refusal(
        _ method: String, _ target: String, key: String? = nil, _ body: String = ""
    ) throws -> JSONValue {
        guard case .failure(let refused) = try order(method, target, key: key, body) else {
            throw Fault(.internalTrouble, "it was taken")
        }
        return try JSONValue(parsing: refused.response.body.span)
    }

    private let channel = "/v1/apps/cricket/channels/match%2F7"

    @Test func adminsHaveTheirCommands() throws {
        let recovery = try message("POST", "/v1/shards/recover?shard=3&accept_loss=true")
        #expect(recovery.frames() == ProducerMessage.recover(ShardRecovery(sequence: 7, shard: 3)).frames())
        #expect(try refusal("POST", "/v1/shards/recover")["field"]?.string == "accept_loss")
        let removal = try message("POST", "/v1/members/n2/remove")
        #expect(removal.frames() == ProducerMessage.remove(MemberRemoval(sequence: 7, node: "n2")).frames())
        let reload = try message("POST", "/v1/reload?trial=true")
        #expect(reload.frames() == ProducerMessage.reload(Reload(sequence: 7, isTrial: true)).frames())
        let body = #"{"channel_id":"a+/b"}"#
        let found = [
            try message("GET", "/v1/apps/cricket/reconcile"), try message("POST", "/v1/apps/cricket/discard", body),
            try message("POST", channel + "/restore", body),
        ]
        var actions: [ChannelRequest.Action] = []
        for case .channel(let request) in found { actions.append(request.action) }
        #expect(actions == [.reconcile, .discard, .restore])
    }

    @Test func anEventIsThePublishOfTheProducerProtocol() throws {
        let payload = #"{ "aps":{"event":"update","content-state":{"home":1.0,"away":0}}}"#
        let found = try message(
            "POST", channel + "/events?priority=10&important=true&revision=-3", key: "goal-1", payload)
        guard case .publish(let publish) = found else { throw Fault(.internalTrouble, "\(found)") }
        #expect(publish.target.name.description == "cricket/channel/match/7#1")
        #expect(publish.sequence == 7 && publish.id.description == "goal-1")
        #expect(publish.priority == 10 && publish.important && publish.revision == -3)
        #expect(publish.payload == Array(payload.utf8), "every byte stays")
    }

    @Test func aQuotedKeyIsTheSameKey() throws {
        guard case .publish(let publish) = try message("POST", channel + "/events", key: "\"a\"", "{}") else {
            Issue.record("unexpected case")
            return
        }
        #expect(publish.id.description == "a")
    }

    @Test(arguments: [
        ("GET", "/channels", "channel"), ("PUT", "/channels/a", "channel"), ("DELETE", "/channels/a", "channel"),
        ("GET", "/channels/a/state", "get"), ("DELETE", "/activities/a/state", "forget"),
        ("GET", "/activities/a", "activity"), ("GET", "/activities/a/events/e1?instance=2", "status"),
    ])
    func eachPathIsACommand(method: String, path: String, command: String) throws {
        let header = try message(method, "/v1/apps/cricket" + path).frames()[1]
        #expect(String(decoding: header, as: UTF8.self).hasPrefix(#"{"command":"\#(command)","seq":7"#))
    }

    @Test func tokensComeInTheBody() throws {
        let update = try message(
            "POST", "/v1/apps/cricket/activities/ride%2F1/tokens", #"{"token":"abcd","device":"d\u0031"}"#)
        guard case .register(let registration) = update else { throw Fault(.internalTrouble, "\(update)") }
        #expect(registration.device == "d1" && registration.kind == .update)
        let start = try message(
            "POST", "/v1/apps/cricket/devices/tokens/remove",
            #"{"token":"abcd","device":"d1","kind":"start","attributes_type":"Ride"}"#)
        guard case .unregister(let gone) = start else { throw Fault(.internalTrouble, "\(start)") }
        #expect(gone.kind == .start && gone.attributesType == "Ride" && gone.target == nil)
    }

    @Test func aSlipInANameIsToldAndNotIgnored() throws {
        let query = try refusal("POST", channel + "/events?recepits=true", key: "a", "{}")
        #expect(query["field"]?.string == "recepits" && query["status"]?.integer == 400)
        #expect(query["detail"]?.string?.contains("did you mean 'receipts'? Correct") == true)
        let body = try refusal("POST", "/v1/apps/cricket/activities/a/tokens", #"{"tokn":"abcd"}"#)
        #expect(body["detail"]?.string?.contains("did you mean 'token'?") == true)
        #expect(try refusal("POST", channel + "/events", "{}")["field"]?.string == "Idempotency-Key")
        #expect(try refusal("POST", channel + "/events", key: "m\u{FFFD}ller", "{}")["status"] == 400)
        #expect(try refusal("POST", channel + "/events?begin=yes", key: "a", "{}")["field"]?.string == "begin")
        #expect(try refusal("GET", channel + "/state?instance=0")["field"]?.string == "instance")
        #expect(try refusal("GET", channel + "/state?instance=1&instance=2")["code"]?.string == "CRL-P100")
        let other = try refusal("POST", "/v1/apps/cricket/activities/a/tokens", #"{"token":"ab","app":"x"}"#)
        #expect(other["status"] == 400)
    }

    @Test(arguments: [
        ("GET", "/v2/apps", 404), ("GET", "/v1/apps/a/channels/", 200), ("PATCH", "/v1/apps/a/channels/b", 405),
        ("GET", "/v1/apps/a%2/channels", 404), ("GET", "/v1/apps/%ff/channels", 404), ("GET", "v1", 404),
    ])
    func onlyKnownPathsAreTaken(method: String, target: String, status: Int) {
        switch APIRequest.find(method: method, target: target) {
        case .success: #expect(status == 200)
        case .failure(let refused): #expect(refused.response.status == status)
        }
    }

    @Test func manyEventsAreOneALine() throws {
        let body = """
            {"channel":"match/7","id":"a","payload":{"aps":{"event":"update", "x":1}},"important":true}

            {"channel":"match/7","id":"b"}\r
            {"activity":"ride","id":"c","payload":{},"recepits":true}
            nonsense
            """
        guard case .ask(let items) = try order("POST", "/v1/apps/cricket/events", body).get() else {
            Issue.record("unexpected case")
            return
        }
        #expect(items.count == 4)
        guard case .publish(let first) = try items[0].get() else {
            Issue.record("unexpected case")
            return
        }
        #expect(first.payload == Array(#"{"aps":{"event":"update", "x":1}}"#.utf8) && first.important)
        #expect(first.sequence == 7)
        for item in items.dropFirst() { #expect(throws: APIRequest.Refused.self) { try item.get() } }
    }

    @Test func aPayloadIsLintedWithoutBeingSent() throws {
        let body = #"{"aps":{"event":"update"}}"#
        guard case .response(let response) = try order("POST", "/v1/lint?kind=device", body).get() else {
            Issue.record("unexpected case")
            return
        }
        let json = try JSONValue(parsing: response.body.span)
        #expect(json["verdict"] == "reject" && json["findings"]?[0]?["line"] == 1)
        #expect(try refusal("POST", "/v1/lint?kind=x", body)["field"] == "kind")
    }

    @Test func anyBytesAreAnswered() throws {
        var generator = SplitMix64(seed: 5)
        func next(_ most: Int) -> Int {
            return Int(generator.next() >> 33) % most
        }
        let pieces = [
            "/v1", "/apps", "/a", "%2F", "%", "/channels", "/events", "?", "&", "=", "instance", "1", "\u{0}",
        ]
        for _ in 0..<3000 {
            let target = (0..<next(9)).map { _ in pieces[next(pieces.count)] }.joined()
            let method = ["GET", "POST", "PUT", "DELETE"][next(4)]
            guard case .success(let call) = APIRequest.find(method: method, target: target) else { continue }
            let body = (0..<next(40)).map { _ in UInt8(next(256)) }
            _ = call.order(HTTPRequest(method: method, target: target, body: body), first: 1, nowMilliseconds: 0)
        }
    }
}
