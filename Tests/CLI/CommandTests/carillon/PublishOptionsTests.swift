import CarillonTerminal
import Codes
import Foundation
import LiveActivity
import Loops
import Messaging
import Testing
import Wire

@testable import carillon

/// The event that `carillon publish` sends for its options.
@Suite(.timeLimit(.minutes(1))) struct PublishOptionsTests {
    private let folder: ScratchFolder

    init() throws { folder = try ScratchFolder() }

    /// The command blocks, so it stays off the threads that its client needs.
    private func sent(_ options: String) async throws -> Publish {
        try await withCheckedThrowingContinuation { continuation in
            Thread.detachNewThread { continuation.resume(with: Result { try receive(options) }) }
        }
    }

    private func receive(_ options: String) throws -> Publish {
        var limits = SocketOptions()
        limits.framesMax = ProducerProtocol.requestFramesMax
        let port = try ProducerPort(
            context: MessagingContext(), endpoint: "tcp://127.0.0.1:*", security: .insecure, options: limits)
        defer { port.close() }
        let (endpoint, outcome) = (port.endpoint, Lock<Result<Void, any Error>?>(nil))
        Thread.detachNewThread {
            let result = Result { try run("--endpoint \(endpoint) \(options)") }
            outcome.withLock { $0 = result }
        }
        var event: Publish?
        let (poll, deadline) = (SocketPoll(), Clock.bootMilliseconds() + 55_000)
        _ = poll.add(port.socket)
        while outcome.withLock({ $0 == nil }) {
            guard Clock.bootMilliseconds() < deadline else { throw Fault(.internalTrouble, "the command did not end") }
            poll.wait(milliseconds: 10)
            _ = port.receive(budget: 8) { message in
                guard let request = try? ProducerMessage.decode(message.frames).get() else { return }
                if case .publish(let publish) = request { event = publish }
                port.send(Self.response(to: request).frames(), to: message.identity)
            }
        }
        try outcome.withLock { $0 }?.get()
        guard let event else { throw Fault(.internalTrouble, "no event was sent") }
        return event
    }

    private static func response(to request: ProducerMessage) -> GatewayMessage {
        switch request {
        case .hello(let hello):
            var ready = Ready(sequence: hello.sequence, node: "n1", software: "test", credit: 8)
            ready.capabilities = [Publish.timelineCapability, Publish.replaceCapability, Audience.capability]
            return .ready(ready)
        case .publish(let event):
            return .ack(Ack(sequence: event.sequence, instance: 1, epoch: 1, version: 1, copies: 1))
        case .ping(let sequence): return .pong(sequence: sequence, nowMilliseconds: Clock.wallMilliseconds())
        case .bye(let sequence): return .bye(sequence: sequence)
        default: return .nack(Nack(.unknownKey, sequence: request.sequence))
        }
    }

    private func run(_ options: String) throws {
        let words: [String] =
            ["publish", try folder.file("event.json", #"{"aps":{}}"#)]
            + ["--config", try folder.file("cluster.toml", NewCluster().configuration)]
            + "--app cricket --activity match --timeout 50s \(options)".split(separator: " ").map(String.init)
        guard case .run(let invocation) = try Grammar.carillon.parse(words, environment: [:]).get() else {
            throw Fault(.internalTrouble)
        }
        let program = Program(environment: ["CARILLON_CLUSTER_INSECURE": "true"], invocation: invocation)
        _ = try PublishCommand.run(program, invocation)
    }

    @Test func theTimelineAndTheExpiryCountFromTheScheduledTime() async throws {
        let plan: String = try folder.file("plan.json", #"[{"in_s":60,"payload":{}}]"#)
        let event: Publish = try await sent("--not-before 4000000000 --expires-in 5s --timeline \(plan)")
        #expect(event.notBeforeMilliseconds == 4_000_000_000_000)
        #expect(event.expiresAtMilliseconds == 4_000_000_005_000)
        #expect(event.timeline?.map(\.atMilliseconds) == [4_000_000_060_000])
    }

    @Test func onlyAnEmptyArrayClearsTheTimeline() async throws {
        #expect(try await sent("--timeline " + folder.file("plan.json", "[]")).timeline == [])
        #expect(try await sent("").timeline == nil)
    }

    @Test func lifecycleOptionsAreRoundedUpToSeconds() async throws {
        let event: Publish = try await sent(
            "--stale-after 1001ms --stale-from-event --dismiss-after 4h --end-after-idle 0s --start-expiration 1m")
        var expected = LifecycleOptions(
            staleAfterSeconds: 2, dismissAfterSeconds: 14_400, endAfterIdleSeconds: 0, startExpirationSeconds: 60)
        expected.isStaleFromEvent = true
        #expect(event.lifecycle == expected)
    }

    @Test func aSingleDeviceNeedsNoAudience() async throws {
        let event: Publish = try await sent("--event start --user ann --device d --replace --revision 7")
        #expect(event.user == "ann" && event.device == "d" && event.audience == nil)
        #expect(event.replace && event.revision == 7)
    }

    @Test(arguments: [
        ("--topic red --channel-storage newest", Audience(topics: ["red"], channelStorage: .mostRecent)),
        ("--user ann --user bo", Audience(users: ["ann", "bo"])),
        ("--device a --device b", Audience(devices: [.init(device: "a"), .init(device: "b")])),
    ])
    func topicsAndListsBecomeAnAudience(options: String, audience: Audience) async throws {
        #expect(try await sent("--event start " + options).audience == audience)
    }

    @Test(arguments: [
        "--revision x", "--not-before 600", "--dismiss-after 241m", "--channel-storage none",
        "--device a --device b --device c --user ann --user bo",
    ])
    func aWrongOptionIsNamed(options: String) async {
        let fault: Fault? = await #expect(throws: Fault.self) { try await sent(options) }
        #expect(fault?.place == String(options.prefix { $0 != " " }))
    }
}
