import CarillonSimulatedFCM
import LiveActivity

/// A simulated project with a clock, an access token and one phone.
final class Project {
    var fcm: SimulatedFCM
    var now: Int64 = 1_000_000_000
    var accessToken: String
    let token: String

    init(seed: UInt64 = 1) throws {
        fcm = SimulatedFCM(account: FCMAccount(project: "p", email: "a@p.invalid", keyID: "k"), seed: seed)
        accessToken = fcm.issueAccessToken(at: now)
        token = try fcm.addPhones(1)[0]
    }

    /// Sends a body in which `TOKEN` stands for the phone's token.
    func post(_ body: String, path: String = "/v1/projects/p/messages:send") -> FCMResponse {
        fcm.send(
            path: path, authorization: "Bearer " + accessToken, body: Array(body.replacing("TOKEN", with: token).utf8),
            at: now)
    }

    @discardableResult
    func send(_ number: Int = 0, to target: String = "TOKEN", ttl: Int = 60) -> FCMResponse {
        post(#"{"message":{"token":"\#(target)","android":{"ttl":"\#(ttl)s"},"data":{"n":"\#(number)"}}}"#)
    }

    /// The numbers of the messages delivered since the last call, with -1 for the marker of deleted messages.
    func delivered() throws -> [Int] {
        try fcm.takeDeliveries(token).map { delivery in
            guard case .message(let message) = delivery else { return -1 }
            return Int(message.data["n"] ?? "") ?? -2
        }
    }
}

extension FCMResponse {
    var json: JSONValue {
        let bytes: [UInt8] = body
        return (try? JSONValue(parsing: bytes.span)) ?? .null
    }

    var errorCode: String? { detail("firebase.fcm.v1.FcmError")?["errorCode"]?.string }
    var field: String? { detail("rpc.BadRequest")?["fieldViolations"]?[0]?["field"]?.string }
    var reason: String? { detail("rpc.ErrorInfo")?["reason"]?.string }
    var subject: String? { detail("rpc.QuotaFailure")?["violations"]?[0]?["subject"]?.string }

    private func detail(_ type: String) -> JSONValue? {
        json["error"]?["details"]?.array?.first { $0["@type"]?.string == "type.googleapis.com/google." + type }
    }
}
