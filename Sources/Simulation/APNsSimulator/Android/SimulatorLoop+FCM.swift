internal import CarillonHTTP2
internal import CarillonHTTP2Server
internal import CarillonSimulatedAPNs
internal import CarillonSimulatedFCM
internal import Loops

/// Serves Google's endpoints on the send port.
extension SimulatorLoop {
    private static let fcmStreams: Int = 100

    static func isForGoogle(_ request: ServerRequest) -> Bool {
        request.path.starts(with: "/v1/projects/".utf8) || isForToken(request)
    }

    private static func isForToken(_ request: ServerRequest) -> Bool {
        request.path.elementsEqual("/token".utf8) && request.method.elementsEqual("POST".utf8)
    }

    func handleFCM(_ request: ServerRequest, _ number: UInt64) {
        if connections[number]?.provider == nil {
            // APNs forgets the connection, so that its stream limits and idle timeout do not apply.
            connections[number]?.provider = .fcm
            world.close(connection: number)
            connections[number]?.http.setMaxConcurrentStreams(Self.fcmStreams)
        }
        let response: FCMResponse = fcmResponse(to: request)
        var fields: [SimulatedResponse.Field] = [.init("content-type", "application/json; charset=UTF-8")]
        if let seconds: Int = response.retryAfterSeconds { fields.append(.init("retry-after", String(seconds))) }
        let id = RequestID(connection: number, stream: request.stream)
        let whole = SimulatedResponse(status: response.status, fields: fields, body: response.body)
        guard response.delayMilliseconds > 0 else { return respond(whole, to: id) }
        connections[number]?.pending += 1
        responses.add(.response(id, whole), due: Clock.bootMilliseconds() + Int64(response.delayMilliseconds))
    }

    private func fcmResponse(to request: ServerRequest) -> FCMResponse {
        let now: Int64 = Clock.wallMilliseconds()
        if Self.isForToken(request) {
            return fcm.exchange(form: request.body, at: now) { serviceAccount.verify($0, $1) }
        }
        fcm.rules.acceptsUnknownTokens = world.rules.acceptsUnknownTokens
        return fcm.send(
            method: String(decoding: request.method, as: UTF8.self),
            path: String(decoding: request.path, as: UTF8.self),
            authorization: request.headers.text("authorization"), body: request.body, at: now)
    }
}
