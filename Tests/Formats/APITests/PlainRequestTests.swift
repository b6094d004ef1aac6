import LiveActivity
import Testing
import Wire

@testable import CarillonAPI

/// Requests that skip the protocol's header must come out as if they had not.
@Suite struct PlainRequestTests {
    private static let names: [String] = [
        "a", "a/\"b\\ c", "ü", "a\n", "a\u{7F}", String(repeating: "a", count: 200), String(repeating: "a", count: 201),
        String(repeating: "a", count: 256),
    ]

    @Test(arguments: [("channels", "channel"), ("activities", "activity")])
    func anEventIsTheDecodersEvent(segment: String, field: String) throws {
        let most: Int = ProducerProtocol.payloadBytesMax
        for (name, id) in Self.names.flatMap({ [($0, "e"), ("a", $0)] }) {
            for size in [0, most, most + 1] {
                let request = HTTPRequest(
                    method: "POST", target: "/v1/apps/app/\(segment)/\(escaped(name))/events",
                    header: ["idempotency-key": id], body: [UInt8](repeating: 0x61, count: size))
                try compare(request, with: "publish", [field: name, "id": id])
            }
        }
    }

    @Test(arguments: [("PUT", "", "put"), ("POST", "/end", "end")])
    func aPutIsTheDecodersPut(method: String, suffix: String, command: String) throws {
        for name in Self.names {
            for body in [#"{"state":{"n":1}}"#, #"{"stat":{}}"#, "{", ""] {
                let request = HTTPRequest(
                    method: method, target: "/v1/apps/app/activities/\(escaped(name))\(suffix)", body: Array(body.utf8))
                try compare(request, with: command, ["activity": name])
            }
        }
    }

    private func escaped(_ name: String) -> String {
        name.utf8.map { ($0 < 16 ? "%0" : "%") + String($0, radix: 16) }.joined()
    }

    private func compare(_ request: HTTPRequest, with command: String, _ fields: [String: String]) throws {
        let call: APIRequest = try APIRequest.find(method: request.method, target: request.target).get()
        var header: JSONWriter = APIRequest.beginHeader(command, sequence: 7)
        header.member("app", "app")
        for (name, value) in fields { header.member(name, value) }
        header.endObject()
        let decoded: APIRequest.Item = call.read([ProducerProtocol.tag, header.bytes, request.body])
        switch (call.order(request, first: 7, nowMilliseconds: 0), decoded) {
        case (.success(.ask(let items)), .success(let message)): #expect(try items.map { try $0.get() } == [message])
        case (.failure(let own), .failure(let other)): #expect(own.response == other.response)
        default: Issue.record("only one of them refuses \(fields)")
        }
    }
}
