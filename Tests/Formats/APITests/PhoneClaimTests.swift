import Codes
import Testing
import Wire

@testable import CarillonAPI

@Suite struct PhoneClaimTests {
    private func message(_ line: String, _ body: String = "", claims: String) throws -> ProducerMessage {
        let parts = [#"{"alg":"HS256"}"#, #"{"app":"a","sub":"anna","device":"d","exp":60,\#(claims)}"#, "signature"]
        let jwt = parts.map { Base64.encodeURLSafe(Array($0.utf8)) }.joined(separator: ".")
        let words = line.split(separator: " ")
        let call = try PhoneRequest(HTTPRequest(method: String(words[0]), target: "/v1/apps/a/\(words[1])"))
        return try PhoneChain(call, body: Array(body.utf8))
            .message(PhoneToken(jwt).claims(for: "a", nowMilliseconds: 0), sequence: 1)
    }

    /// The body of the 403; nil if the request is permitted.
    private func refusal(_ line: String, _ body: String = "", claims: String) throws -> String? {
        do {
            _ = try message(line, body, claims: claims)
            return nil
        } catch let refused as APIRequest.Refused {
            #expect(refused.response.status == 403)
            return String(decoding: refused.response.body, as: UTF8.self)
        }
    }

    private func update(_ body: String, topics: String) throws -> DeviceLine {
        guard case .devices(let request) = try message("POST devices", body, claims: #""topics":\#(topics)"#) else {
            throw Fault(.internalTrouble)
        }
        return try DeviceLine(try #require(request.lines?[0]))
    }

    private func texts(_ names: [[UInt8]]?) -> [String]? { names?.map { String(decoding: $0, as: UTF8.self) } }

    @Test(arguments: [
        ("taxi/anna", "taxi/anna", true), ("taxi/anna", "taxi/anna/7", true), ("taxi/anna", "taxi/annabel", false),
        ("taxi/anna", "taxi/anna.b", false), ("taxi/anna", "taxi", false), ("taxi/", "taxi/annabel", true),
        ("taxi/", "taxi", false), ("team.", "team.red", true), ("team:", "team:red", true), ("", "any", true),
        ("match-", "match-7", false), ("match*", "match-7", true), ("match*", "match", true), ("match*", "mat", false),
        ("*", "any", true), ("a*b", "axb", false),
    ])
    func anEntryIsAPrefixOnlyIfItEndsLikeOne(entry: String, name: String, isPermitted: Bool) throws {
        let claims = #""activities":["\#(entry)"],"topics":["\#(entry)"]"#
        let segment = name.split(separator: "/").joined(separator: "%2F")
        var requests = [
            ("GET channels/\(segment)", ""), ("POST activities/\(segment)/cards/check", #"{"generation":0}"#),
            ("POST activities/\(segment)/cards/restart", ""),
        ]
        for list in ["topics", "add_topics", "remove_topics", "end_topics", "mute_topics", "unmute_topics"] {
            requests.append(("POST devices", #"{"\#(list)":["\#(name)"]}"#))
        }
        for (line, body) in requests {
            #expect((try refusal(line, body, claims: claims) == nil) == isPermitted, "\(line) \(body)")
        }
    }

    @Test(arguments: [("tokens", #"{"token":"a1"}"#), ("tokens/remove", #"{"token":"a1"}"#), ("tokens/remove", "")])
    func theOwnerIsToldOfATokenOutsideTheClaim(route: String, body: String) throws {
        for (name, isOutside) in [("anna", false), ("annabel", true)] {
            let sent = try message("POST activities/\(name)/\(route)", body, claims: #""activities":["anna"]"#)
            switch try ProducerMessage.decode(sent.frames()).get() {
            case .register(let request), .unregister(let request): #expect(request.isOutsideClaim == isOutside)
            case .devices(let request): #expect(request.isOutsideClaim == isOutside)
            default: Issue.record("the request is not about a token")
            }
        }
    }

    @Test func aRefusalSaysHowToWriteAPrefix() throws {
        let claims = #""activities":["match"]"#
        #expect(try refusal("GET channels/match-7", claims: claims)?.contains("sign 'match*'") == true)
        #expect(try refusal("GET channels/staff", claims: claims)?.contains("*") == false)
    }

    @Test func topicsReplacesOnlyWhatTheClaimCovers() throws {
        let claim = #"["anna","red","blue","team.","cup*"]"#
        let line = try update(#"{"topics":["red"],"add_topics":["blue"],"remove_topics":["cup1"]}"#, topics: claim)
        #expect(texts(line.topicPrefixes) == ["anna/", "red/", "blue/", "team.", "cup"])
        #expect(texts(line.removedTopics) == ["cup1", "anna"])
        #expect(try update(#"{"add_topics":["red"]}"#, topics: claim).removedTopics.isEmpty)
        #expect(try update(#"{"topics":[],"topic_prefixes":["anna/"]}"#, topics: claim).removedTopics.isEmpty)
        #expect(try refusal("POST devices", #"{"topic_prefixes":["anna"]}"#, claims: #""topics":["anna"]"#) != nil)
    }

    @Test func aTopicOfTheGreatestLengthCanBeClaimed() throws {
        let topic = String(repeating: "t", count: DeviceRequest.topicBytesMax)
        #expect(texts(try update(#"{"topics":[]}"#, topics: #"["\#(topic)"]"#).removedTopics) == [topic])
    }
}
