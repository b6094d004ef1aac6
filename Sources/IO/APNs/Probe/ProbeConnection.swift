internal import CarillonHTTP2
package import Codes
internal import LiveActivity
internal import Loops

/// A connection of `APNsProbe`. It sends one request at a time, and each only once.
package final class ProbeConnection {
    /// The negotiated version, such as `TLSv1.3`.
    package var tlsVersion: String { connection.tlsVersion }
    private let connection: BlockingConnection
    private let app: APNsApp
    private let token: ProviderToken
    private var identifiers = RequestIdentifiers()

    init(_ connection: BlockingConnection, app: APNsApp, token: ProviderToken) {
        self.connection = connection
        self.app = app
        self.token = token
    }

    /// Sends a Live Activity push at priority 10 that APNs does not store. `deviceToken` is in hex digits.
    package func push(_ payload: [UInt8], to deviceToken: [UInt8]) throws(Fault) -> ProbeResponse {
        let form = PushForm(device: app, bearer: String(decoding: token.headerValue, as: UTF8.self), priority: 10)
        return try send(form.unstored(to: deviceToken, identifier: nextIdentifier(), body: payload))
    }

    /// Lists the app's broadcast channels.
    package func listChannels() throws(Fault) -> ProbeResponse {
        try send(ManagementRequests(app: app, token: token).request(.list, identifier: nextIdentifier()))
    }

    private func nextIdentifier() -> [UInt8] { RequestIdentifiers.text(identifiers.nextHalves()) }

    private func send(_ request: ClientRequest) throws(Fault) -> ProbeResponse {
        ProbeResponse(try connection.send(request))
    }
}
