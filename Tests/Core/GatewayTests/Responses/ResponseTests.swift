import CarillonDelivery
import Codes
import LiveActivity
import Testing
import Wire

@testable import CarillonActivityTypes
@testable import CarillonGateway

/// What the core answers, in the words of the producer protocol.
@Suite struct ResponseTests {
    private func pending(_ kind: PendingRequest.Kind) -> PendingRequest {
        PendingRequest(sequence: 42, kind: kind, takenAtNanoseconds: 0)
    }

    private let key = Key(app: "cricket", kind: .channel, name: "match/1")

    @Test func anAcknowledgmentSaysVersionAndRepetition() {
        let ack = Acknowledgment(
            eventID: [1], version: Version(epoch: 3, sequence: 9), instance: 2, replicaCount: 1, isRepeated: true,
            outcome: .accepted)
        let message = GatewayMessage(.acknowledged(ack), to: pending(.publish))
        #expect(message == .ack(Ack(sequence: 42, instance: 2, epoch: 3, version: 9, copies: 1, repeated: true)))
    }

    @Test func aRefusalKeepsCodeDetailPlaceAndRetryTime() throws {
        let fault = Fault(.overloaded, "too many", at: "event")
        guard case .nack(let nack) = GatewayMessage(.refused(fault, retryMilliseconds: 70), to: pending(.publish))
        else {
            Issue.record("no nack")
            return
        }
        #expect(nack.known == .overloaded && nack.sequence == 42 && nack.retryMilliseconds == 70)
        #expect(nack.field == "event" && nack.text.contains("too many"))
    }

    @Test func outcomesHaveTheirWireNames() {
        let pairs: [(EventOutcome, Outcome)] = [
            (.accepted, .accepted), (.deferred, .deferred), (.apnsAccepted, .apnsAccepted),
            (.superseded, .superseded), (.expired, .expired), (.failed(reason: "x"), .failed), (.unknown, .unknown),
        ]
        for (own, wire) in pairs { #expect(Outcome(own) == wire) }
    }

    private func summary(_ name: String, _ state: ChannelState = .live) -> ChannelSummary {
        ChannelSummary(
            name: name, channelID: Array("id-\(name)".utf8), policy: .mostRecent, state: state, replacements: 0)
    }

    @Test func aDeletionSaysWhetherThereWasAnything() {
        func deleted(_ action: ChannelRequest.Action, _ wasKnown: Bool) -> [ChannelDescription]? {
            let request = ChannelRequest(
                action: action, app: "cricket", channel: action == .delete ? "match/1" : "",
                channelID: action == .delete ? "" : "aWQ=")
            let message = GatewayMessage(.channelDeleted(wasKnown: wasKnown), to: pending(.channel(request)))
            guard case .success(.channel(let response)) = GatewayMessage.decode(message.frames()) else { return nil }
            return response.channels
        }
        #expect(deleted(.delete, true)?.map(\.channel) == ["match/1"] && deleted(.delete, false) == [])
        #expect(deleted(.discard, true)?.map(\.channelID) == ["aWQ="] && deleted(.discard, false) == [])
    }

    @Test func channelsAreListedInPages() {
        func page(_ names: [String]) -> ([String], Bool) {
            let all = names.map { summary($0) }
            let request = ChannelRequest(action: .list, app: "cricket", limit: 2)
            guard case .channel(let response) = GatewayMessage(.channels(all), to: pending(.channel(request))) else {
                return ([], false)
            }
            return (response.channels.map(\.channel), response.more)
        }
        #expect(page(["a", "b", "c"]) == (["a", "b"], true))
        #expect(page(["c", "d"]) == (["c", "d"], false))
        #expect(page([]) == ([], false))
    }

    @Test func differencesAreListedInPages() {
        let unknown = (0..<10_000).map { ChannelComparison.Difference(channelID: Array("u\(10_000 + $0)".utf8)) }
        let missing = ChannelComparison.Difference(channelID: Array("id-a".utf8), known: summary("a"))
        let all = ChannelComparison(differences: [missing] + unknown, unansweredCreates: 1)
        var found: [ChannelDescription] = []
        var pages = 0
        var more = true
        while more, pages < 100 {
            let request = ChannelRequest(action: .reconcile, app: "cricket", after: found.last?.channelID ?? "")
            guard case .channel(let response) = GatewayMessage(.compared(all), to: pending(.channel(request))) else {
                break
            }
            #expect(response.unansweredCreates == 1)
            found += response.channels
            more = response.more
            pages += 1
        }
        #expect(found.count == 10_001 && pages == 21)
        #expect(found[0].state == .missing && found[0].channel == "a")
        #expect(found.dropFirst().allSatisfy { $0.state == .unknown && $0.channel.isEmpty })
    }

    @Test func oneChannelIsShownOrUnknown() {
        let all = [summary("a"), summary("b", .failed)]
        let show = ChannelRequest(action: .show, app: "cricket", channel: "b")
        guard case .channel(let response) = GatewayMessage(.channels(all), to: pending(.channel(show))) else {
            Issue.record("no answer")
            return
        }
        #expect(response.channels.map(\.channelID) == ["id-b"] && response.channels[0].state == .failed)
        let other = ChannelRequest(action: .show, app: "cricket", channel: "z")
        guard case .nack(let nack) = GatewayMessage(.channels(all), to: pending(.channel(other))) else {
            Issue.record("no refusal")
            return
        }
        #expect(nack.known == .unknownChannel)
    }
}
