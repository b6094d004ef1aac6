import CarillonConfiguration
import Loops
import Testing

@Suite struct EndpointURLTests {
    @Test(arguments: [
        ("http://a_b.test", "a_b.test:80"), ("HTTPS://A.test/x?y={z}", "a.test:443"),
        ("https://ann:p@ss@[::1]:8443/a,b", "[::1]:8443"),
    ])
    func theHostAndPortAreFound(url: String, authority: String) {
        #expect(Endpoint(httpURL: url)?.authority == authority)
    }

    @Test(arguments: [
        "", "a.test:80", "ftp://a.test", "http://", "http:/a", "http://a:0", "http://a:65536", "http://a:x",
        "http://a:99999999999999999999/",
    ])
    func otherTextIsRefused(url: String) {
        #expect(Endpoint(httpURL: url) == nil)
    }
}
