import Codes

/// The mesh encoding of the frame header.
extension MeshHeader {
    /// The first bytes of every mesh frame.
    static let magic: [UInt8] = Array("CRM".utf8)
    /// Bytes of the header with magic, versions and length.
    static let encodedByteCount = 3 + 1 + 1 + 2 + 3 * NodeID.byteCount + 2 * 8

    /// Reads the beginning of a frame; the coder that it gives skips what a higher minor version appends.
    static func read(_ bytes: UnsafeRawBufferPointer) throws(WireFault) -> (MeshHeader, Coder) {
        guard bytes.count >= 5, bytes.prefix(magic.count).elementsEqual(magic) else {
            throw WireFault(.malformed, "no mesh frame", field: "header")
        }
        guard bytes[3] == major else {
            throw WireFault(.unsupportedVersion, "another major version", field: "header")
        }
        var header = MeshHeader(minor: bytes[4], cluster: .none, sender: .none, generation: 0)
        var coder = Coder(reading: UnsafeRawBufferPointer(rebasing: bytes[5...]), skipsRest: header.minor > minor)
        coder.nested { header.code(&$0) }
        if let problem = coder.problem { throw problem.fault(in: "header") }
        return (header, coder)
    }

    func write(to coder: inout Coder) {
        for byte in Self.magic { coder.write(byte) }
        coder.write(Self.major)
        coder.write(minor)
        var header = self
        coder.nested { header.code(&$0) }
    }

    private mutating func code(_ coder: inout Coder) {
        cluster.code(&coder)
        sender.code(&coder)
        coder.field(&generation)
        target.code(&coder)
        coder.field(&targetGeneration)
    }
}
