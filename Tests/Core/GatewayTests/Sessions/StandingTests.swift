import CarillonGateway
import Testing

@Suite struct StandingTests {
    @Test func everybodyIsAnAdminOnlyWithoutCertificates() {
        #expect(Standing.unchecked.role == .admin)
        for role in Role.allCases { #expect(Standing.listed(role).role == role) }
        #expect(Standing.listed(nil).role == nil)
        #expect(Standing.unlisted.role == nil)
    }

    @Test func onlyAWithdrawnCertificateEndsAConnection() {
        #expect(!Standing.unlisted.keepsConnection)
        for standing in [Standing.unchecked, .listed(.producer), .listed(nil)] { #expect(standing.keepsConnection) }
    }
}
