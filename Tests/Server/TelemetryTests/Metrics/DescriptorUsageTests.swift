import Testing

@testable import CarillonTelemetry

@Suite struct DescriptorUsageTests {
    @Test func thisProcessHasSomeOpen() {
        let usage = DescriptorUsage.current()
        #expect(usage.open >= 3 && usage.open <= usage.limit)
    }

    @Test(arguments: [0, 200, 5_000, 100_000, 1_000_000]) func theEstimateIsCloseAndCheap(open: Int) {
        var questions = 0
        let estimate = DescriptorUsage.estimate(below: 1_000_000) { number in
            questions += 1
            return number < open
        }
        #expect(estimate >= open && estimate <= min(open + open / 256, 1_000_000))
        #expect(questions < 2_500)
    }
}
