import CarillonAPI
import Codes
import Testing
import Wire

/// The owner of a name may run a newer version than the node that answers the caller.
@Suite struct NewerRefusalTests {
    @Test func anUnknownCodeIsJudgedByItsRetryTime() {
        var nack = Nack(.badField, sequence: 1)
        (nack.code, nack.slug) = ("CRL-P999", "something-new")
        #expect(HTTPResponse(refusing: nack).status == 400 && !nack.fault.code.retryable)
        nack.retryMilliseconds = 1500
        let response = HTTPResponse(refusing: nack)
        #expect(response.status == 503 && response.header == [HTTPResponse.Field("Retry-After", "2")])
        #expect(nack.fault.code.retryable)
    }
}
