internal import CarillonHTTP2
internal import LiveActivity

/// Builds channel operations of one app with one provider token (Docs/APNs.md 3.3).
struct ManagementRequests {
    /// The serial of the provider token that these requests carry.
    let serial: UInt32
    private let app: APNsApp
    private let bearer: String

    init(app: APNsApp, token: ProviderToken) {
        serial = token.serial
        self.app = app
        bearer = String(decoding: token.headerValue, as: UTF8.self)
    }

    /// Builds the request for `operation`. These requests are rare, so their templates are not cached.
    func request(_ operation: ChannelOperation, identifier: [UInt8]) -> ClientRequest {
        switch operation {
        case .create(let policy):
            let body = #"{"message-storage-policy":\#(policy.rawValue),"push-type":"LiveActivity"}"#
            return request("POST", "channels", nil, identifier, body: Array(body.utf8))
        case .read(let channelID): return request("GET", "channels", channelID, identifier)
        case .delete(let channelID): return request("DELETE", "channels", channelID, identifier)
        case .list: return request("GET", "all-channels", nil, identifier)
        }
    }

    private func request(
        _ method: String, _ resource: String, _ channelID: [UInt8]?, _ identifier: [UInt8], body: [UInt8] = []
    ) -> ClientRequest {
        var fields: [RequestTemplate.Field] = [.fixed("authorization", bearer, indexing: .never)]
        if let channelID {
            fields.append(.fixed("apns-channel-id", String(decoding: channelID, as: UTF8.self), indexing: .nameOnly))
        }
        fields.append(.variable("apns-request-id"))
        let template = RequestTemplate(method: method, authority: app.manage.authority, fields: fields)
        var request = ClientRequest(
            template: template, path: Array("/1/apps/\(app.bundleID)/\(resource)".utf8), body: body)
        request[0] = identifier
        return request
    }
}
