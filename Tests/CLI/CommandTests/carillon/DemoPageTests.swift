import CarillonConfiguration
import Testing

@testable import carillon

/// The address of the console that `carillon demo --existing` prints.
@Suite struct DemoPageTests {
    @Test func aBrowserCanOpenIt() {
        var node = NodeSettings()
        node.http = "tcp://*:7781"
        #expect(DemoCluster.page(of: node) == "http://127.0.0.1:7781/")
        node.advertiseHost = "n1.example.com"
        node.httpCertificateFile = "n1.pem"
        #expect(DemoCluster.page(of: node) == "https://n1.example.com:7781/")
    }
}
