import CarillonGateway
import Testing

@Suite struct CertificateStatusTests {
    @Test func everybodyIsAnAdminOnlyWithoutCertificates() {
        #expect(CertificateStatus.unchecked.role == .admin)
        for role in Role.allCases { #expect(CertificateStatus.listed(role).role == role) }
        #expect(CertificateStatus.listed(nil).role == nil)
        #expect(CertificateStatus.unlisted.role == nil)
    }

    @Test func onlyAWithdrawnCertificateEndsAConnection() {
        #expect(!CertificateStatus.unlisted.keepsConnection)
        for status in [CertificateStatus.unchecked, .listed(.producer), .listed(nil)] {
            #expect(status.keepsConnection)
        }
    }
}
