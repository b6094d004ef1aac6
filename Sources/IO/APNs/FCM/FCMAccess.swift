internal import CarillonDelivery
internal import CarillonHTTP2
internal import Codes
internal import LiveActivity
internal import Loops

/// An app's Google service account and TLS settings, for fetching access tokens and building FCM requests. Calls that
/// use the network block.
struct FCMAccess: Sendable {
    struct Token: Sendable {
        /// The OAuth access token. Never log it.
        let text: String
        let lifetimeMilliseconds: Int64
    }

    let app: FCMApp
    let account: ServiceAccount
    let tls: TLSClientContext

    init(_ app: FCMApp) throws(Fault) {
        self.app = app
        account = try ServiceAccount(app)
        tls = try TLSClientContext(TLSClientSettings(authorities: app.caFile.map { .file($0) }))
    }

    func connect(to endpoint: APNsEndpoint, timeoutMilliseconds: Int64) throws(Fault) -> BlockingConnection {
        try BlockingConnection.connect(
            endpoint, addresses: try BlockingConnection.resolve(endpoint, timeoutMilliseconds: timeoutMilliseconds),
            tls: tls, serverName: app.serverName ?? endpoint.host, timeoutMilliseconds: timeoutMilliseconds)
    }

    func fetchToken(timeoutMilliseconds: Int64) throws(Fault) -> Token {
        let assertion: String = try account.assertion(nowSeconds: Clock.wallMilliseconds() / 1_000)
        let template = RequestTemplate(
            method: "POST", authority: app.tokens.authority,
            fields: [.fixed("content-type", "application/x-www-form-urlencoded")])
        let form: String = "grant_type=urn%3Aietf%3Aparams%3Aoauth%3Agrant-type%3Ajwt-bearer&assertion=" + assertion
        let response: ClientResponse = try connect(to: app.tokens, timeoutMilliseconds: timeoutMilliseconds).send(
            ClientRequest(template: template, path: Array("/token".utf8), body: Array(form.utf8)))
        let json: JSONValue? = try? JSONValue(parsing: response.body.span)
        // The token goes into a header, so accept only printable ASCII of a bounded length.
        if response.status == 200, let text = json?["access_token"]?.string, (1...3_500).contains(text.utf8.count),
            text.utf8.allSatisfy({ (0x21...0x7E).contains($0) })
        {
            return Token(
                text: text, lifetimeMilliseconds: min(max(json?["expires_in"]?.integer ?? 3_600, 1), 3_600) * 1_000)
        }
        let error: String = Reason(json?["error"]?.string ?? "HTTP \(response.status)").text
        guard error == "invalid_grant" else {
            throw Fault(.fcmUnavailable, "no access token: \(error)", at: app.tokens.authority)
        }
        let detail: String = "Google refuses the key (invalid_grant): it was revoked, or this machine's clock is wrong"
        throw Fault(.fcmKeyInvalid, detail, at: app.keyPlace)
    }

    /// A request to send a message, without its body.
    func request(with token: Token) -> ClientRequest {
        let fields: [RequestTemplate.Field] = [
            .fixed("authorization", "Bearer " + token.text), .fixed("content-type", "application/json"),
        ]
        return ClientRequest(
            template: RequestTemplate(method: "POST", authority: app.send.authority, fields: fields),
            path: Array("/v1/projects/\(account.project)/messages:send".utf8))
    }

    /// Converts FCM's HTTP response to a `ProviderResponse`. `Retry-After` may be a number of seconds or a date.
    static func read(_ response: ClientResponse, nowMilliseconds: Int64) -> ProviderResponse {
        let wait: Int64? = response.headers["retry-after"].flatMap { text in
            ResponseReader.seconds(text).map { $0 * 1_000 }
                ?? HTTPDate.seconds(text).map { max(0, $0 * 1_000 - nowMilliseconds) }
        }
        return FCMClassifier.read(
            status: UInt16(clamping: response.status), body: response.body, retryAfterMilliseconds: wait)
    }
}
