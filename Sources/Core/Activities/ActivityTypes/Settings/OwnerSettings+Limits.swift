package import Codes

extension OwnerSettings {
    package func followsMemory(_ capacity: Capacity, of producer: [UInt8] = []) -> Bool {
        followingMemory.contains(capacity) || quotas[producer]?.followingMemory.contains(capacity) == true
    }

    /// `fixed` names a setting and its value, which are neither cause nor remedy where the limit grows with memory.
    package func refusal(at capacity: Capacity, of producer: [UInt8] = [], fixed: Fault) -> Fault {
        guard followsMemory(capacity, of: producer) else { return fixed }
        let cause: String = "the app's \(capacity.things) have filled its share of this node's memory"
        return Fault(fixed.code, "\(cause); \(Capacity.memoryRemedy)", at: fixed.place)
    }
}
