import Testing

@testable import CarillonActivityTypes
@testable import CarillonKeys
@testable import CarillonReplication

/// A node holds these objects once for each name or token. The allocator rounds their sizes up to its size classes, so
/// one byte more than these limits costs 16 to 64.
@Suite struct InstanceSizeTests {
    /// What the runtime allocates for an object. Without Objective-C, the metadata of a class has that number behind
    /// its kind, its superclass, its flags and its address point.
    private func size(of type: AnyClass) -> Int {
        let offset = 2 * MemoryLayout<Int>.size + 2 * MemoryLayout<UInt32>.size
        return Int(unsafeBitCast(type, to: UnsafeRawPointer.self).load(fromByteOffset: offset, as: UInt32.self))
    }

    @Test func theObjectsOfKeysAndTokensStayInTheirSizeClasses() {
        #expect((193...224).contains(size(of: KeyState.self)))
        #expect((97...112).contains(size(of: StoredEvent.self)))
        #expect((81...96).contains(size(of: TokenEntry.self)))
        #expect(MemoryLayout<ShardTable.Row>.stride == 32)
    }
}
