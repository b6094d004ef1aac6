import CarillonClockLiterals
import CarillonPrimitives
import Testing
import Wire

@testable import CarillonActivityTypes
@testable import CarillonOperations

/// The pure rules of split activities: where partitions and devices lie, and how outcomes add up.
@Suite struct PartitionRuleTests {
    @Test(arguments: [(2, 12), (3, 12), (5, 15), (6, 12), (16, 16), (40, 30)])
    func everyOwnerGetsEquallyManyPartitions(ownerCount: Int, expected: Int) {
        let owners: [[UInt16]] = (0..<ownerCount).map { owner in
            (0..<Shard.count).filter { Int($0) % ownerCount == owner }
        }
        let shards: [UInt16] = SplitPlanner.choose(from: owners, atLeast: 12, seed: 4_711)
        #expect(Set(shards).count == expected)
        #expect(Set(Dictionary(grouping: shards) { Int($0) % ownerCount }.values.map(\.count)).count == 1)
    }

    @Test func eachDeviceIsInOnePartAndThePartitionsAreEven() {
        let homes: [UInt32] = (0..<12_000).map { AudienceSplit.home(user: Array("user-\($0)".utf8)[...], device: [1]) }
        let split = AudienceSplit(id: 1, shards: Array(0..<12), residents: Set(homes.prefix(100)))
        #expect(
            homes.allSatisfy { home in split.parts.filter { split.includes(home, in: $0) } == [split.part(of: home)] })
        for (part, members) in Dictionary(grouping: homes, by: split.part) {
            #expect(part == nil ? members.count == 100 : (880...1_100).contains(members.count))
        }
    }

    @Test func anOutcomeIsFinalOnlyOnceAllPartsAre() {
        func sum(_ outcomes: EventOutcome...) -> EventOutcome {
            EventResult(sumOf: [EventResult(.absent)] + outcomes.map { EventResult(.active, $0) }).outcome
        }
        #expect(sum() == .accepted && sum(.apnsAccepted, .accepted) == .accepted)
        #expect(sum(.apnsAccepted, .deferred) == .deferred)
        #expect(sum(.superseded, .apnsAccepted, .unknown) == .apnsAccepted)
        #expect(sum(.superseded, .unknown) == .unknown)
        #expect(sum(.superseded, .expired) == .superseded)
        #expect(EventResult(sumOf: [EventResult(.idle), EventResult(.active, .superseded)]).outcome == .accepted)
        #expect(sum(.failed(reason: "no-follower"), .failed(reason: "BadTopic")) == .failed(reason: "BadTopic"))
    }

    @Test func aMessageIsReadBackOrRefused() throws {
        let key: Key = try #require(Key(app: "shop", kind: .activity, name: "match")).with(partitionShard: 4_095)
        var (feed, report) = (PartitionMessage.Feed(), PartitionMessage.Report())
        (feed.split, feed.questions) = (
            AudienceSplit(id: 5, shards: [4_095], residents: [9]), [EventReference(mark: 7)]
        )
        feed.changes = [ActivityChange(ScheduleInput(origin: 0, .cancel, key: key, eventID: nil))]
        feed.hasPendingEntry = true
        (report.position, report.totals.tokenFaults) = (.zero, ["wrong-topic": 2])
        report.results = [EventReference(mark: 7): EventResult(.active, .deferred)]
        let message = PartitionMessage(for: key, splitID: 5, feed: feed, report: report)
        #expect(PartitionMessage(message.bytes) == message)
        #expect(message.bytes.indices.allSatisfy { PartitionMessage(Array(message.bytes[..<$0])) == nil })
        #expect(PartitionMessage(PartitionMessage(for: key.whole, splitID: 5).bytes) == nil)
    }

    @Test func aSilentPartitionIsAlsoAskedThroughAThirdNode() {
        var link = PartitionLink(shard: 1, isNew: true, PartitionSettings())
        let relays: [Bool] = (0..<6).map { link.noteSent(PartitionMessage.Feed(), now: BootTime(milliseconds: $0)) }
        #expect(relays == [false, false, false, true, false, true])
    }

    @Test func changingCountsArePolledLessOftenThanChangingOutcomes() {
        var link = PartitionLink(shard: 1, isNew: false, PartitionSettings())
        var report = PartitionMessage.Report()
        report.position = .zero
        func pause(after change: (inout PartitionMessage.Report) -> Void) -> BootTime {
            change(&report)
            _ = link.apply(report, isRelayed: false, last: .zero, now: 0)
            return link.sendAt
        }
        let event = EventReference(mark: 1, instance: 1)
        #expect(pause { $0.results[event] = EventResult(.active, .accepted) } == 50)
        #expect([1, 2, 3].map { count in pause { $0.totals.tokenCount = count } } == [1_000, 1_000, 1_000])
        #expect(pause { $0.results[event] = EventResult(.active, .apnsAccepted) } == 50)
    }
}
