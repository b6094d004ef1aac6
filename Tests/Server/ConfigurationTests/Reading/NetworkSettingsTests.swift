import Codes
import Loops
import Testing

@testable import CarillonConfiguration

/// Which proxy a host gets, and which client a forwarded request has. Nothing here opens a connection.
struct NetworkSettingsTests {
    private let remote: String = base + "[environment.simulator]\nsend_host = 'api.push.test'\n[network]\n"
    private let disabled: String = "proxy_from_environment = false\n"

    private func proxy(
        _ lines: String, _ variables: [String: String] = [:], host: String = "api.push.test"
    ) throws -> ProxyURL? {
        try load(remote + lines, variables).settings.network.proxy(host: host, port: 443)
    }

    @Test(arguments: [
        ("http://proxy.test:3128/", "http://proxy.test:3128", ""), ("my_proxy:8080", "http://my_proxy:8080", ""),
        (" HTTP://proxy.test ", "http://proxy.test:80", ""), ("http://token@[::1]:81", "http://[::1]:81", "token:"),
        ("http://corp%5Cann:p%40%C3%A4@p:1", "http://p:1", "corp\\ann:p@ä"), ("a:b@/:5%@p:1", "http://p:1", "a:b@/:5%"),
        ("http://u1:q7Zk2LpW9xTb4RmC@10.0.0.1:3128", "http://10.0.0.1:3128", "u1:q7Zk2LpW9xTb4RmC"),
    ])
    func readsProxyURLs(text: String, shown: String, credentials: String) throws {
        let url: ProxyURL = try #require(try proxy("proxy = '\(text)'\n"))
        #expect(url.description == shown)
        #expect(url.credentials?.bytes ?? [] == Array(credentials.utf8))
    }

    @Test(arguments: [
        "https://a:hunter2@p", "socks5://a:hunter2@p", "http://a:hunter2", "a:hunter2@", "a:hunter2@p:0",
        "a:hunter2@p:65536", "a:hunter2@p/path",
    ])
    func rejectsBadURLsWithoutQuotingThem(text: String) {
        for found in [faults(remote + "proxy = '\(text)'\n"), faults(remote, ["HTTPS_PROXY": text])] {
            #expect(found.map(\.code) == [.badValue] && !found.description.contains("hunter2"))
        }
        #expect(faults(base + "[network]\n", ["HTTPS_PROXY": text]).isEmpty, "no app would use it")
    }

    @Test func credentialsStaySecretAndNeedARestart() throws {
        let text: String = remote + "proxy = 'a:hunter2@p:1'\n"
        let old: Settings = try load(text).settings
        #expect(!String(reflecting: old).contains("hunter2"))
        let new: Settings = try load(text, ["CARILLON_NETWORK_PROXY_CREDENTIALS": "b:%41"]).settings
        #expect(new.network.proxy?.credentials?.bytes == Array("b:%41".utf8))
        #expect(SettingsChange(from: old, to: new, node: "n1").waiting == ["network.proxy"])
        #expect(faults(text, ["CARILLON_NETWORK_PROXY_CREDENTIALS": "word"]).map(\.code) == [.badValue])
    }

    @Test func variablesApplyUnlessDisabled() throws {
        let variables: [String: String] = ["HTTPS_PROXY": "upper:1"]
        #expect(try proxy(disabled, variables) == nil)
        #expect(try load(remote + disabled, variables).settings.network.ignoredVariable == "HTTPS_PROXY")
        #expect(try proxy("", variables)?.host == "upper")
        #expect(try proxy("", ["HTTPS_PROXY": "upper:1", "https_proxy": "lower:1"])?.host == "lower")
        #expect(try proxy("proxy = 'file:1'\n", ["HTTPS_PROXY": "upper:1", "NO_PROXY": "*"])?.host == "file")
        #expect(try proxy("proxy = 'file:1'\nno_proxy = ['*.push.test']\n") == nil)
        for host in ["localhost", "127.0.0.2", "::1", "[::1]"] {
            #expect(try proxy("", variables, host: host) == nil)
            #expect(try proxy("proxy = 'file:1'\n", host: host) != nil)
        }
    }

    @Test(arguments: [
        ("*", true), ("push.test", true), ("a, .PUSH.test", true), ("*.push.test", true), ("api.push.test:443", true),
        ("api.push.test:444", false), ("ush.test", false), (",.,", false), ("0.0.0.0/0", false),
    ])
    func honorsNoProxy(list: String, isDirect: Bool) throws {
        #expect((try proxy("", ["HTTPS_PROXY": "p:1", "NO_PROXY": list]) == nil) == isDirect)
    }

    @Test(arguments: [
        ("192.0.2.1", "192.0.2.1"), ("192.0.2.9, 192.0.2.1,10.1.2.3 ", "192.0.2.1"), ("192.0.2.1:555", "192.0.2.1"),
        ("[2001:DB8:0::1]:555, fd00::5", "2001:db8::1"), ("::ffff:192.0.2.1", "192.0.2.1"),
        ("10.0.0.1, 10.0.0.2", "10.0.0.1"), ("192.0.2.9, unknown", ""), ("", ""), ("[", ""),
    ])
    func findsTheForwardedClient(header: String, client: String) throws {
        let settings: Settings = try load(remote + "trusted_proxies = ['10.0.0.0/9', 'fd00::5']\n").settings
        let proxies: TrustedProxies = try #require(TrustedProxies(settings.network.trustedProxies))
        #expect(proxies.client(forwardedFor: header) ?? "" == client)
        #expect(proxies.trusts("10.127.255.255") && !proxies.trusts("10.128.0.0") && !proxies.trusts("fd00::4"))
    }

    @Test(arguments: ["10.0.0.0/33", "::/129", "10.0.0/8", "10.0.0.0/", "proxy.test", ""])
    func rejectsBadRanges(text: String) {
        #expect(faults(remote + "trusted_proxies = ['\(text)']\n").map(\.code) == [.badValue])
    }
}
