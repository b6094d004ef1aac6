internal import CarillonAPI
internal import Codes
internal import LiveActivity

/// A control command that a script posts to the Phones page, because it cannot reach the simulator's socket.
enum PhoneScript {
    private static let commands: [String] = [
        "add-phone", "phones", "set-phone", "use-phone", "device", "start-activity", "node",
    ]

    /// It needs no form secret, because a browser never adds a bearer token to another site's request.
    static func isSent(_ request: HTTPRequest) -> Bool {
        request.body.first == UInt8(ascii: "{") && AccessTokens.token(in: request) != nil
    }

    /// Refuses the simulator's other commands, and a `url`, which would make it call any address.
    static func command(_ body: [UInt8]) -> Result<JSONValue, Fault> {
        guard let json = try? JSONValue(parsing: body.span) else {
            return .failure(Fault(.malformed, "The body is not valid JSON"))
        }
        guard commands.contains(json["command"]?.string ?? ""), json["url"] == nil else {
            let known: String = commands.joined(separator: ", ")
            return .failure(Fault(.simulatorCommand, "over HTTP, the commands are \(known), without `url`"))
        }
        return .success(json)
    }

    /// Answers `node` itself, and passes the other commands to the simulator.
    static func run(
        _ command: JSONValue, reach: SimulatorAccess.Reach, control: (JSONValue) -> Result<JSONValue, Fault>
    ) -> Result<JSONValue, Fault> {
        guard command["command"]?.string == "node" else { return control(command) }
        let apps: [JSONValue] = reach.apps.map { ["app": .string($0.name), "bundle_id": .string($0.bundleID)] }
        return .success(["ok": true, "reaches_real_phones": .bool(reach.hasRealPhones), "apps": .array(apps)])
    }

    static func response(_ result: Result<JSONValue, Fault>) -> HTTPResponse {
        switch result {
        case .success(let json): HTTPResponse(200, Array(json.line.utf8))
        case .failure(let fault): HTTPResponse(refusing: fault.code, fault.detail, field: fault.place)
        }
    }
}
