import Testing
import Wire

/// The byte with a member's flags and disk state.
@Suite struct MemberMarksTests {
    /// Bits 2 to 4 hold one of five disk states, and bit 7 is unused.
    @Test(
        arguments: [(0, true), (0b0111_0011, true), (5 << 2, false), (7 << 2, false), (128, false)] as [(UInt8, Bool)])
    func onlyKnownMarksAreRead(byte: UInt8, isKnown: Bool) {
        var member = Member.blank
        let isRead = Coder.decode([byte]) { member.codeMarks(&$0) }
        #expect(isRead == isKnown)
        if isKnown { #expect(member.marks == byte) }
    }
}
