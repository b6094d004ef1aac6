import CarillonCoreTypes
import CarillonStorage
import Codes
import Testing

@testable import CarillonNode

/// The rows are those of single nodes of the release build, with the memory that they allocated during a start.
@Suite struct MemoryFitTests {
    private static let measured: [(rows: [StoredKind: [Int]], mebibytes: Int)] = [
        ([.deviceToken: [200_000, 40_755_560], .deviceProfile: [100_000, 9_557_780]], 112),
        ([.token: [100_000, 25_278_890]], 71),
        ([.record: [50_000, 15_588_890]], 75),
        ([.record: [15_000, 48_177_140]], 93),
        (
            [
                .record: [20_000, 4_547_800], .deviceToken: [20_000, 2_848_890], .start: [20_000, 1_496_690],
                .startTimes: [20_000, 1_188_890], .startPlan: [20_000, 7_405_580], .runs: [20_000, 2_747_800],
            ], 148
        ),
    ]

    private func shortage(_ rows: [StoredKind: [Int]], mebibytes: Int, voters: [String] = ["n1"]) -> Fault? {
        let kinds = rows.map { ($0.key.rawValue, StoreCensus.Tally(rows: $0.value[0], bytes: $0.value[1])) }
        return MemoryFit(node: "n1", voters: voters, limit: mebibytes << 20)
            .shortage(for: StoreCensus(kinds: Dictionary(uniqueKeysWithValues: kinds)))
    }

    /// Ten times the data shows the cost of a row, which the empty node's 22 MiB would otherwise hide.
    @Test(arguments: measured.indices, [1, 10]) func onlyANodeNearItsLimitIsWarned(index: Int, times: Int) {
        let rows = Self.measured[index].rows.mapValues { $0.map { $0 * times } }
        let used: Int = 22 + (Self.measured[index].mebibytes - 22) * times
        #expect(shortage(rows, mebibytes: used)?.code == .dataExceedsMemory)
        #expect(shortage(rows, mebibytes: used * 3 / 2) == nil)
    }

    @Test func theMessageHasTheNeedTheLimitAndALimitThatWorks() throws {
        let fault = try #require(shortage(Self.measured[0].rows, mebibytes: 96))
        #expect(fault.detail.hasPrefix("n1 needs about 140 MiB for its data, and its memory limit is 96 MiB"))
        #expect(fault.detail.hasSuffix("at least 320 MiB") && fault.description.contains("docker run --memory"))
        #expect(shortage(Self.measured[0].rows, mebibytes: 320) == nil)
    }

    @Test func aNodeOfThreeOwnsOnlyPartOfWhatItHolds() {
        let rows: [StoredKind: [Int]] = [.record: [1_000_000, 312_000_000]]
        #expect(shortage(rows, mebibytes: 1_100) != nil)
        #expect(shortage(rows, mebibytes: 1_100, voters: ["n1", "n2", "n3"]) == nil)
    }
}
