import Testing

@testable import CarillonActivityTypes
@testable import CarillonKeys

@Suite struct KeyHandlesTests {
    @Test func aKeyOutlivesTheWrapOfTheSerial() {
        func keyHandle(_ serial: UInt64) -> UInt64 { serial << 32 | 7 }
        var keyHandles = KeyHandles(first: keyHandle(0xffff_fffe))
        keyHandles.renew(keyHandle(0x1_0000_0002))
        #expect(keyHandles.all.allSatisfy(keyHandles.covers))
        #expect(!keyHandles.covers(keyHandle(0xffff_fffd)) && !keyHandles.covers(keyHandle(3)))
    }
}
