import CLinux
import Loops
import Testing

@testable import CarillonWeb

/// A caller with a token gains nothing by keeping a request unfinished.
@Suite struct UnfinishedRequestTests {
    private static let chunked = ["Transfer-Encoding: chunked", "Expect: 100-continue"]

    /// Makes a token, waits until the server knows it, and returns its header field.
    private func authorization(_ world: WebServiceTests.World) throws -> String {
        let token = try AccessToken.make(name: "scores", directory: world.directory, expiresAtMilliseconds: .max)
        let field = "Authorization: Bearer \(token.text)"
        try lintNothing(world, field, until: 400)
        return field
    }

    /// Repeats a request that gets 400 with a good token and 401 with a bad one.
    private func lintNothing(_ world: WebServiceTests.World, _ field: String, until wanted: Int) throws {
        let deadline = Clock.bootMilliseconds() + 20_000
        var status = 0
        while status != wanted, Clock.bootMilliseconds() < deadline {
            let client = try world.client()
            client.request("POST", "/v1/lint", [field])
            status = try client.response().status
            if status != wanted { poll(nil, 0, 5) }
        }
        #expect(status == wanted)
    }

    /// Sends a header, and waits until the server has accepted it and asks for the body.
    private func begin(_ world: WebServiceTests.World, _ target: String, _ field: String) throws -> RawHTTP {
        let client = try world.client()
        client.request("GET", target, [field] + Self.chunked)
        #expect(client.read { $0.hasSuffix("100 Continue\r\n\r\n") })
        client.forget()
        return client
    }

    @Test(arguments: ["/v1/apps/cricket/channels", "/console/cluster"])
    func aTokenWithdrawnBeforeTheBodyEndsIsRefused(target: String) throws {
        let world = try WebServiceTests.World(hasTokens: true)
        defer { world.end() }
        let field = try authorization(world)
        let client = try begin(world, target, field)
        unlink(world.directory + "/scores.token")
        try lintNothing(world, field, until: 401)
        client.send("0\r\n\r\n")
        let response = try client.response()
        #expect(response.status == 401 && response.header.contains("Connection: close"))
    }

    @Test func requestsThatCountAgainstNoLimitKeepNobodyOut() throws {
        let world = try WebServiceTests.World(hasTokens: true, places: 4)
        defer { world.end() }
        let field = try authorization(world)
        let charged = try begin(world, "/v1/receipts", field)
        let others = try (0..<3).map { _ in try begin(world, "/console/cluster", field) }
        try lintNothing(world, field, until: 400)
        charged.send("0\r\n\r\n")
        #expect(charged.read { $0.contains(": receipts") }, "a request within its limit keeps its connection")
        for client in others { client.hangUp() }
    }
}
