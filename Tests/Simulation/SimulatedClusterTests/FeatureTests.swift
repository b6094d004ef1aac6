import Testing

@testable import CarillonSimulatedCluster

/// Which features seeds draw, and how their meetings are counted.
@Suite struct FeatureTests {
    private let scenarios = (1...2_000).map { Scenario(seed: $0, nodes: 5, options: SimulationOptions()) }

    @Test func halfOfTheSeedsDrawFeaturesUnderEveryPlanOfFaults() {
        let drawn = scenarios.filter { $0.features != nil }
        #expect((900...1_100).contains(drawn.count))
        #expect(Set(drawn.map(\.plan)) == Set(NemesisPlan.ofFaults))
    }

    @Test func everyFeatureIsDrawnWithAndWithoutEveryOtherThatItDoesNotNeed() {
        let sets = scenarios.compactMap(\.features)
        var needs: [String] = []
        for first in Feature.allCases {
            let with = sets.filter { $0.contains(first) }
            for second in Feature.allCases where second != first {
                #expect(with.contains { $0.contains(second) }, "\(first) never meets \(second)")
                if with.allSatisfy({ $0.contains(second) }) { needs.append("\(first) \(second)") }
            }
        }
        #expect(
            needs == [
                "namedChannels put", "notifications put", "startTimes put", "minIntervals put", "renewal identifyCards",
                "android identifyCards", "kit identifyCards", "deadTokens identifyCards", "deadTokens kit",
            ])
    }

    @Test func aNamedPlanKeepsItsOwnWorkload() {
        var options = SimulationOptions()
        options.plan = .votes
        #expect((1...50).allSatisfy { Scenario(seed: $0, nodes: 5, options: options).features == nil })
    }

    @Test func aSetIsReadBackFromItsWords() {
        for set in scenarios.compactMap(\.features) { #expect(FeatureSet(words: set.words) == set) }
        #expect(FeatureSet(words: ["resets"])?.words == ["put", "resets", "ios17", "ios18"])
        #expect(FeatureSet(words: ["put", "reset"]) == nil)
    }

    @Test func pairsThatNeverMetAreListedToo() {
        let used: [Set<Feature>] = [[.put, .resets], [.put, .resets, .get], [.events]]
        let reports = used.map {
            var report = SimulationReport(seed: 1)
            report.usedFeatures = $0
            return report
        }
        let counts = FeaturePairs(reports).counts
        #expect(counts.count == Feature.allCases.count * (Feature.allCases.count - 1) / 2)
        #expect(
            counts.filter { $0.runs > 0 }.map { "\($0.pair) \($0.runs)" } == [
                "put+get 1", "put+resets 2", "get+resets 1",
            ])
    }
}
