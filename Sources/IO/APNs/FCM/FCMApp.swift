package import Codes

/// How one app reaches its Android devices.
package struct FCMApp: Sendable, Hashable {
    package static let host: String = "fcm.googleapis.com"
    package static let tokenHost: String = "oauth2.googleapis.com"

    /// The service account's file, unless `key` holds its content.
    package var keyFile: String
    package var key: Secret?
    package var send: APNsEndpoint
    /// The OAuth server that issues access tokens. The `token_uri` in the service account's key is ignored.
    package var tokens: APNsEndpoint
    /// A file of CA certificates to trust for FCM and its OAuth server; nil to use the system's roots.
    package var caFile: String?
    /// The name to expect in the servers' TLS certificates; nil to use each endpoint's host.
    package var serverName: String?
    /// The Firebase project's quota, in messages per minute.
    package var perMinute: Int = 600_000

    package init(keyFile: String, key: Secret? = nil, send: APNsEndpoint, tokens: APNsEndpoint) {
        self.keyFile = keyFile
        self.key = key
        self.send = send
        self.tokens = tokens
    }

    var keyPlace: String { key?.description ?? keyFile }

    /// The rate that stays within the quota. Dividing by 62 leaves one second of each minute for the budget's burst,
    /// and another for requests that arrive late.
    var perSecond: Double { Double(perMinute) / 62 }
}
