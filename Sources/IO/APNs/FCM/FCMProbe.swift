package import CarillonDelivery
internal import CarillonHTTP2
package import Codes
internal import Loops

/// Checks an app's access to FCM step by step, without delivering anything. Every call blocks.
package struct FCMProbe {
    /// A `validate_only` request for a token that no phone has. It tests the account and the project, because Google
    /// checks them before the token.
    private static let message: String =
        #"{"validate_only":true,"message":{"token":"carillon-doctor:unused-token","data":{"check":"doctor"}}}"#

    private let access: FCMAccess
    private let timeoutMilliseconds: Int64

    /// Loads the service account. The timeout applies to each later step.
    package init(_ app: FCMApp, timeoutMilliseconds: Int64) throws(Fault) {
        access = try FCMAccess(app)
        self.timeoutMilliseconds = timeoutMilliseconds
    }

    package var project: String { access.account.project }
    package var warning: Fault? { access.account.exposure }

    /// Gets an access token, and has FCM validate a message for a token that no phone has.
    package func validate() throws(Fault) -> ProviderResponse {
        var request: ClientRequest = access.request(
            with: try access.fetchToken(timeoutMilliseconds: timeoutMilliseconds))
        request.body = Array(Self.message.utf8)
        let response: ClientResponse = try access.connect(to: access.app.send, timeoutMilliseconds: timeoutMilliseconds)
            .send(request)
        return FCMAccess.read(response, nowMilliseconds: Clock.wallMilliseconds())
    }
}
