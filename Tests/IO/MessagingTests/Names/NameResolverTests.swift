import Codes
import Loops
import Testing

@testable import Messaging

@Suite struct NameResolverTests {
    private let release = Wakeup()
    private let asked = Lock<[String]>([])

    /// Returns a resolver in which every name but `well.test` hangs until `release` is signalled.
    private func makeResolver() -> NameResolver {
        NameResolver { [release, asked] host in
            asked.withLock { $0.append(host) }
            if host != "well.test" { release.wait() }
            return ["127.0.0.1"]
        }
    }

    private func collect(_ count: Int, from resolver: NameResolver) -> [NameResolver.Answer] {
        var all: [NameResolver.Answer] = []
        var batch: [NameResolver.Answer] = []
        _ = wait {
            resolver.take(into: &batch)
            all += batch
            return all.count >= count
        }
        return all
    }

    @Test func namesThatHangHoldUpNoOtherAndAreLookedUpOnce() throws {
        let resolver = makeResolver()
        for number in UInt16(1)...16 {
            #expect(resolver.ask(Endpoint(host: "gone\(number % 8).test", port: Int(number)), number: UInt64(number)))
        }
        #expect(resolver.ask(Endpoint(host: "well.test", port: 1), number: 0))
        #expect(collect(1, from: resolver).map(\.number) == [0])
        release.signal()
        let answers = collect(16, from: resolver)
        #expect(answers.count == 16 && asked.withLock { $0.count } == 9)
        for answer in answers {
            #expect(try answer.result.get().map(\.description) == ["tcp://127.0.0.1:\(answer.number)"])
        }
    }

    @Test func hostsBeyondTheLimitOfThreadsWaitForTheirTurn() {
        let resolver = makeResolver()
        let count = NameResolver.threadsMax + 2
        for number in 0..<count {
            #expect(resolver.ask(Endpoint(host: "gone\(number).test", port: 1), number: UInt64(number)))
        }
        #expect(wait { asked.withLock { $0.count } == NameResolver.threadsMax })
        release.signal()
        #expect(collect(count, from: resolver).count == count)
    }
}
