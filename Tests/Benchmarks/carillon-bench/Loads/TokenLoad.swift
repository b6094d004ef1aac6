import CarillonClient
import CarillonLocalCluster
import CarillonRandomness
import Codes
import Wire

/// Registers made-up update tokens, which only the neutral server accepts.
enum TokenLoad {
    /// A client has at most 32 requests under way, so several clients are needed to keep a node busy.
    private static let clients = 16
    private static let lanes = clients * 32

    /// The activities that an `AckLoad` with so many keys publishes for.
    static func activities(_ count: Int) -> [Target] {
        (0..<count).compactMap { Target(app: LocalCluster.app, kind: .activity, name: "match/\($0)") }
    }

    /// A token that looks random and is different for each number.
    static func token(_ number: Int, digits: Int = 64) -> PushToken {
        var generator = SplitMix64(seed: UInt64(number))
        var text = ""
        for _ in 0..<digits / 16 {
            text += String(generator.next() | 1 << 63, radix: 16)
        }
        guard let token = PushToken(text) else { preconditionFailure("hexadecimal digits are a token") }
        return token
    }

    /// Registers the tokens of these numbers, for the targets in turn. Lifelike ones are longer and name their phone.
    static func register(
        _ numbers: Range<Int>, for targets: [Target], _ settings: ProducerSettings, isLifelike: Bool = false
    ) throws(Fault) {
        let producers = try (0..<clients).map { _ throws(Fault) in try CarillonProducer(settings) }
        try NodeBench.wait { () async throws(Refusal) in
            let failure = await withTaskGroup(of: Refusal?.self) { group in
                for lane in 0..<lanes {
                    group.addTask {
                        do throws(Refusal) {
                            for number in stride(from: numbers.lowerBound + lane, to: numbers.upperBound, by: lanes) {
                                var registration = Registration(
                                    target: targets[number % targets.count],
                                    token: token(number, digits: isLifelike ? 160 : 64))
                                if isLifelike {
                                    (registration.user, registration.device) = (
                                        "user-\(number)", "phone-of-user-\(number)"
                                    )
                                }
                                try await producers[lane % clients].register(registration)
                            }
                            return nil
                        } catch {
                            return error
                        }
                    }
                }
                return await group.reduce(nil) { $0 ?? $1 }
            }
            for producer in producers { await producer.close() }
            if let failure { throw failure }
        }
    }
}
