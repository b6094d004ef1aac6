internal import Codes
internal import LiveActivity
internal import Wire

/// Converts `put` and `end` to requests of the producer protocol, whose last frame is the same JSON body.
extension APIRequest {
    /// The fields of a batch's item that hold a call's body.
    static let putCommands: [String] = ["put", "end"]

    func put(_ command: String, body: [UInt8], activity: [UInt8]? = nil, sequence: Int64) -> Item {
        var json: JSONWriter = JSONWriter()
        json.beginObject()
        json.member("command", command)
        json.member("seq", sequence)
        for (name, value) in members { json.member(name, value) }
        if let activity {
            json.name("activity")
            json.raw(activity)
        }
        json.endObject()
        return read([ProducerProtocol.tag, json.bytes, body])
    }

    /// Converts an item of a batch such as `{"activity":"bus/14","put":{"state":…}}`.
    func put(_ command: String, line: [UInt8], sequence: Int64) -> Item {
        let fields: RawObject? = RawObject(line, limits: JSONLimits(bytesMax: PutCall.bodyBytesMax, depthMax: 33))
        if let other = fields?.names.first(where: { $0 != "activity" && $0 != command }) {
            let name: String = String(other.prefix(64))
            let text: String = "An item with `\(command)` can have only `activity` beside it, not '\(name)'"
            return .failure(Refused(HTTPResponse(refusing: .badField, text, field: name)))
        }
        return put(command, body: fields?[command] ?? [], activity: fields?["activity"], sequence: sequence)
    }
}
