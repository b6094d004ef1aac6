internal import Codes
internal import LiveActivity
internal import Wire

/// Converts `put` and `end` to requests of the producer protocol, whose last frame is the same JSON body.
extension APIRequest {
    /// The fields of a batch's item that hold a call's body.
    static let putCommands: [String] = ["put", "end"]
    private static let putLimits = JSONLimits(bytesMax: PutCall.bodyBytesMax, depthMax: 33)

    /// The request's body, with its `Idempotency-Key` as the `id` unless it has one.
    func putBody(of request: HTTPRequest) throws(Refused) -> [UInt8] {
        guard let id = try eventID(request),
            var fields = RawObject(PutBody.filled(request.body), limits: Self.putLimits),
            fields["id"] == nil
        else { return request.body }
        fields["id"] = Array(JSONValue.string(id).line.utf8)
        return fields.bytes
    }

    func put(_ command: String, body: [UInt8], activity: [UInt8]? = nil, sequence: Int64) -> Item {
        if let plain = plainPut(command, body: body, sequence: sequence) { return plain }
        var json: JSONWriter = Self.beginHeader(command, sequence: sequence)
        for (name, value) in members { json.member(name, value) }
        if let activity {
            json.name("activity")
            json.raw(activity)
        }
        json.endObject()
        return read([ProducerProtocol.tag, json.bytes, body])
    }

    /// Converts an item of a batch such as `{"activity":"bus/14","put":{"state":…}}`.
    func put(line: [UInt8], sequence: Int64) -> Item {
        let fields = RawObject(line, limits: Self.putLimits)
        // A generated client may write the other command as null, which must never end a run.
        let names: [String] = fields?.names.filter { fields?[$0]?.elementsEqual("null".utf8) == false } ?? []
        guard let command = names.last(where: Self.putCommands.contains) else {
            return .failure(Refused(HTTPResponse(refusing: .malformed, "An item needs an object in `put` or `end`")))
        }
        if let other = names.first(where: { $0 != "activity" && $0 != command }) {
            let name = String(other.prefix(64))
            let text: String = "An item with `\(command)` can have only `activity` beside it, not '\(name)'"
            return .failure(Refused(HTTPResponse(refusing: .badField, text, field: name)))
        }
        return put(command, body: fields?[command] ?? [], activity: fields?["activity"], sequence: sequence)
    }
}
