import Codes
import Testing
import Wire

/// Clients log refusals, so a refusal must not quote a token that was sent in the wrong place.
struct NackSecretTests {
    @Test func aQuotedTokenIsRedacted() {
        let token: String = "crl_" + String(repeating: "5e", count: 30)
        let nack = Nack(.badField, sequence: nil, detail: "Unknown field '\(token)'", field: token)
        #expect(nack.text.hasPrefix("Unknown field '[redacted]'") && nack.field == "[redacted]")
    }
}
