import Testing
import Wire

/// The budget fields of leases, which a node of mesh protocol 2.1 skips.
@Suite struct BudgetShareTests {
    private func messages(_ shares: [BudgetShare]) -> [ControlMessage] {
        let demand = BudgetDemand(appliedRequest: UInt64(shares.count), held: shares, wanted: shares.reversed())
        let messages: [CoordinationMessage] = [
            .leaseRequest(request: 3, MeshSamples.member, wallMilliseconds: 1, isProven: true, demand: demand),
            .lease(request: 3, term: 1, milliseconds: 1_500, index: 9, shares: shares),
        ]
        return messages.map { .coordination($0) }
    }

    @Test(arguments: [1, 2] as [UInt8]) func theyAreReadFromMinorVersionTwo(minor: UInt8) throws {
        let shares = [BudgetShare(app: "a", parts: 7), BudgetShare(app: "b", parts: BudgetShare.whole)]
        let frames = messages(shares).map { MeshFrame.encode($0, MeshSamples.header) }
        let read = try frames.map { try MeshFrame.decodeControl($0, as: minor).get().1 }
        #expect(read == messages(minor == 2 ? shares : []))
    }
}
