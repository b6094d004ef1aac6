import CarillonTerminal
import Testing

/// Bytes come back in order, from memory and from the temporary file.
@Suite struct SpoolTests {
    @Test(arguments: [0, 7, 1_000]) func keepsTheOrder(memoryBytes: Int) throws {
        let spool = Spool(memoryBytes: memoryBytes)
        for byte in UInt8(0)..<20 { try spool.append([byte]) }
        #expect(try spool.next() + spool.next() == Array(UInt8(0)..<20))
        #expect(try spool.next().isEmpty)
    }
}
