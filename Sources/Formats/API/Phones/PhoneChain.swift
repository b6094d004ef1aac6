import Codes
import LiveActivity
package import Wire

/// A phone's request and the further ones in its `then`. They are served one after the other, as if the phone had sent
/// them singly, until one fails.
package struct PhoneChain {
    package typealias Refused = APIRequest.Refused

    private struct Part {
        let call: PhoneRequest
        let body: JSONValue
    }

    private static let field: String = "then"
    private static let followersMax: Int = 16

    private let parts: [Part]
    private var responses: [HTTPResponse] = []

    /// Throws if the body is no JSON, or if `then` is not a list of requests that the phone listener serves.
    package init(_ first: PhoneRequest, body: [UInt8]) throws(Refused) {
        var json: JSONValue = .object([])
        do throws(JSONFault) {
            if !body.isEmpty { json = try JSONValue(parsing: body.span) }
        } catch {
            throw Refused(HTTPResponse(invalidJSON: error, in: body))
        }
        var parts: [Part] = [Part(call: first, body: json)]
        if let list = json[Self.field], let fields = json.object {
            parts = [Part(call: first, body: .object(fields.filter { $0.name != Self.field }))]
            guard let entries = list == .null ? [] : list.array, entries.count <= Self.followersMax else {
                throw Self.refusal("must be a list of at most \(Self.followersMax) requests")
            }
            for entry in entries { parts.append(try Self.follower(entry, of: first)) }
        }
        self.parts = parts
    }

    /// The request whose turn it is.
    package var call: PhoneRequest { parts[responses.count].call }

    /// The message for `call`. Throws if its body is invalid, or the JWT's `claims` do not allow it.
    package func message(_ claims: PhoneClaims, sequence: Int64) throws(Refused) -> ProducerMessage {
        try call.message(body: parts[responses.count].body, claims, sequence: sequence)
    }

    /// Takes the response to `call`. Returns the response for the phone, or nil if it is now the next request's turn.
    package mutating func finish(with response: HTTPResponse) -> HTTPResponse? {
        if response.status == 200, responses.count + 1 < parts.count {
            responses.append(response)
            return nil
        }
        guard var whole = responses.first else { return response }
        var json = JSONWriter()
        json.beginObject()
        for member in (try? JSONValue(parsing: whole.body.span))?.object ?? [] {
            json.name(member.name)
            json.value(member.value)
        }
        json.name(Self.field)
        json.beginArray()
        for result in responses.dropFirst() + [response] {
            json.beginObject()
            json.member("status", Int64(result.status))
            json.name("body")
            json.raw(result.body)
            json.endObject()
        }
        json.endArray()
        json.endObject()
        whole.body = json.bytes
        return whole
    }

    private static func follower(_ entry: JSONValue, of first: PhoneRequest) throws(Refused) -> Part {
        guard let path = entry["path"]?.string, let body = entry["body"], entry.object?.count == 2 else {
            throw refusal("needs `path` and `body`, and nothing else, in each request")
        }
        guard let call = first.sibling(path: path) else {
            throw refusal("has the path '\(HTTPTarget.shownPath(of: path))', which is no POST route for phones")
        }
        return Part(call: call, body: body)
    }

    private static func refusal(_ problem: String) -> Refused {
        Refused(HTTPResponse(refusing: .badField, "`\(field)` \(problem)", field: field))
    }
}
