import CarillonDelivery
import Testing

@testable import CarillonAPNs

/// A large fan-out keeps few responses, and its rejections are not crowded out.
@Suite struct ResponseSamplerTests {
    @Test func fanOutIsSampledAndLateRejectionIsKept() {
        var sampler = ResponseSampler()
        func kept(_ count: Int, sequence: UInt64, isAccepted: Bool) -> Int {
            let subject = PushSubject(
                keyHandle: 7, sequence: sequence, to: Destination(kind: .token, app: 0, address: []))
            return (0..<count).count { _ in sampler.keeps(subject, isAccepted: isAccepted) }
        }
        #expect(kept(1_000, sequence: 1, isAccepted: true) == ResponseSampler.limit)
        #expect(kept(1, sequence: 1, isAccepted: false) == 1)
        #expect(kept(2, sequence: 2, isAccepted: true) == 2)
    }
}
