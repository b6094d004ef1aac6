import CarillonAPNs
import CarillonConfiguration
import CarillonDelivery
import Testing

@testable import CarillonNode

/// Responses that the simulator does not give to a correct request.
@Suite struct ResponseDiagnoserTests {
    private let diagnoser = ResponseDiagnoser(app: AppSettings())

    @Test(arguments: [Int64(-300), -2, 0, 45])
    func theClockIsComparedWithTheDateHeader(ahead: Int64) {
        var response = ProbeResponse(response: ProviderResponse(status: 400, reason: Reason("BadDeviceToken")))
        response.clockAheadSeconds = ahead
        #expect(diagnoser.clock(response).status == (abs(ahead) > 2 ? .failed : .ok))
        #expect(diagnoser.clock(response).detail.contains(ahead < 0 ? "behind" : "ahead"))
    }

    @Test func aNewTokenThatHasExpiredBlamesTheClock() {
        let response = ProbeResponse(response: ProviderResponse(status: 403, reason: Reason("ExpiredProviderToken")))
        #expect(diagnoser.clock(response).status == .failed)
    }

    @Test(arguments: [UInt16(200), 400, 404, 410, 502])
    func anotherWebServerProvesNothing(status: UInt16) {
        let response = ProbeResponse(response: ProviderResponse(status: status))
        #expect(diagnoser.credentials(response).status == .failed)
        #expect(diagnoser.broadcast(response).status == .failed)
        #expect(diagnoser.clock(response).status == .skipped)
    }
}
