/// One signed provider token, shared by everything that sends with the same signing key.
final class ProviderToken: Sendable {
    /// The token's number in its `ProviderTokenSource`, from 1. A source that replaces another continues its numbering.
    let serial: UInt32
    /// Value of the `authorization` header: `bearer ` and the token. Never logged.
    let headerValue: [UInt8]

    init(serial: UInt32, token: [UInt8]) {
        self.serial = serial
        headerValue = Array("bearer ".utf8) + token
    }
}
