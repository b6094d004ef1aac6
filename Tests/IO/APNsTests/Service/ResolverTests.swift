import CarillonHTTP2
import Codes
import Loops
import Testing

@testable import CarillonAPNs

@Suite struct ResolverTests {
    private let first = APNsEndpoint(host: "first.test", port: 443)
    private let second = APNsEndpoint(host: "second.test", port: 443)

    /// Answers of a resolver in which the first look-up of `first.test` waits for `mayRespond`.
    private final class Bench: Sendable {
        let mayRespond = Wakeup()
        let asked = Lock<[String]>([])
        let names = AsyncStream<String>.makeStream()
        private let resolver = Lock<Resolver?>(nil)

        init() {
            resolver.withLock { $0 = Resolver { [self] in lookUp($0) } }
        }

        private func lookUp(_ endpoint: APNsEndpoint) -> Result<[SocketAddress], Fault> {
            let isFirst = asked.withLock { asked in
                asked.append(endpoint.host)
                return asked.count { $0 == "first.test" } == 1
            }
            if isFirst, endpoint.host == "first.test" {
                let poller = Poller()
                poller.add(mayRespond.descriptor, tag: 0)
                poller.wait(milliseconds: 10_000) { _ in }
            }
            return Resolver.ask(APNsEndpoint(host: "127.0.0.1", port: endpoint.port))
        }

        func ask(_ endpoint: APNsEndpoint, _ name: String) -> Bool {
            let names = names.continuation
            return resolver.withLock { $0 }?.resolve(endpoint) { _ in names.yield(name) } ?? false
        }

        func next(_ count: Int) async -> [String] {
            var found: [String] = []
            for await name in names.stream {
                found.append(name)
                if found.count == count { break }
            }
            return found
        }

        func stop() { resolver.withLock { $0 }?.stop() }
    }

    /// A look-up that takes longer than anybody waits must not be followed by another one for each who has given up.
    @Test func aResponseGoesToAllWhoWaitForIt() async {
        let bench = Bench()
        let areAsked = ["one", "two", "three"].map { bench.ask(first, $0) }
        #expect(areAsked == [true, true, true])
        bench.mayRespond.signal()
        #expect(await bench.next(3) == ["one", "two", "three"])
        #expect(bench.asked.withLock { $0 } == ["first.test"])
        bench.stop()
        #expect(!bench.ask(first, "late"))
    }

    @Test func aHostOfWhichNothingIsHeardHoldsUpNoOther() async {
        let bench = Bench()
        let areAsked = [bench.ask(first, "first"), bench.ask(second, "second")]
        #expect(areAsked == [true, true])
        #expect(await bench.next(1) == ["second"])
        bench.mayRespond.signal()
        #expect(await bench.next(1) == ["first"])
        #expect(Set(bench.asked.withLock { $0 }) == ["first.test", "second.test"])
        bench.stop()
    }

    private func address(_ host: String) -> Result<[SocketAddress], Fault> {
        Resolver.ask(APNsEndpoint(host: host, port: 443))
    }

    private func resolve(_ resolver: Resolver) async -> Result<[SocketAddress], Fault>? {
        await withCheckedContinuation { continuation in
            if !resolver.resolve(first, { continuation.resume(returning: $0) }) { continuation.resume(returning: nil) }
        }
    }

    @Test func theLastGoodAnswerStandsInForFailedLookUps() async {
        let failure = Result<[SocketAddress], Fault>.failure(Fault(.resolveFailed))
        let (old, new) = (address("127.0.0.1"), address("127.0.0.2"))
        let script = Lock([failure, old, failure, failure, new, failure])
        let warnings = Lock<[Code]>([])
        let fallback = Resolver.Fallback(timeoutMilliseconds: 600_000) { fault in
            warnings.withLock { $0.append(fault.code) }
        }
        let resolver = Resolver(fallback: fallback) { _ in script.withLock { $0.removeFirst() } }
        for expected in [failure, old, old, old, new, new] { #expect(await resolve(resolver) == expected) }
        #expect(warnings.withLock { $0 } == [.resolveFailed, .resolveFailed], "one for each outage")
        resolver.stop()
    }

    @Test func aLateResultReplacesTheKnownAddresses() async {
        let (old, new, release) = (address("127.0.0.1"), address("127.0.0.2"), Wakeup())
        let script = Lock([new, old])
        let resolver = Resolver(fallback: Resolver.Fallback(timeoutMilliseconds: 0)) { _ in
            let result = script.withLock { $0.popLast() }
            if result == new { release.wait(milliseconds: 60_000) }
            return result ?? .failure(Fault(.resolveFailed))
        }
        for _ in 0..<2 { #expect(await resolve(resolver) == old) }
        release.signal()
        let deadline = Clock.bootMilliseconds() + 10_000
        while await resolve(resolver) == old, Clock.bootMilliseconds() < deadline {}
        #expect(await resolve(resolver) == new)
        resolver.stop()
    }

    @Test func theLastGoodAnswerStandsInForALookUpThatHangs() async {
        let (known, release, count) = (address("127.0.0.1"), Wakeup(), Lock(0))
        let resolver = Resolver(fallback: Resolver.Fallback(timeoutMilliseconds: 0)) { _ in
            count.withLock { $0 += 1 }
            guard count.withLock({ $0 }) > 1 else { return known }
            release.wait(milliseconds: 60_000)
            return .success([])
        }
        for _ in 0..<3 { #expect(await resolve(resolver) == known) }
        #expect(count.withLock { $0 } <= 2)
        resolver.stop()
        release.signal()
    }
}
