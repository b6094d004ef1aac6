import Codes

/// The mesh encoding of the frame header.
extension MeshHeader {
    /// The first bytes of every mesh frame.
    static let magic: [UInt8] = Array("CRM".utf8)

    /// The size of the encoded header in bytes, including the magic, the version numbers and the length prefix.
    var encodedByteCount: Int { Coder.size { write(to: &$0) } }

    /// Decodes a frame's header, and returns it with a coder positioned at the first message. If the sender's minor
    /// version is higher than `spoken`, this node's own, that coder skips fields that it does not know.
    static func read(_ bytes: UnsafeRawBufferPointer, as spoken: UInt8) throws(WireFault) -> (MeshHeader, Coder) {
        guard bytes.count >= 5, bytes.prefix(magic.count).elementsEqual(magic) else {
            throw WireFault(.malformed, "no mesh frame", field: "header")
        }
        guard bytes[3] != 1 else { throw WireFault(.peerTooOld, "Carillon 0.1", field: "header") }
        guard bytes[3] == major else {
            throw WireFault(.unsupportedVersion, "another major version", field: "header")
        }
        var header = MeshHeader(minor: bytes[4], cluster: .none, sender: .none, generation: 0)
        var coder = Coder(
            reading: UnsafeRawBufferPointer(rebasing: bytes[5...]), skipsRest: header.minor > spoken || header.isTooOld)
        coder.meshMinor = min(header.minor, spoken)
        header.release = nil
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
        // The header of a refused frame is read as far as it names the sender and its release, which 2.0 lacks.
        guard minor >= 1 else { return }
        var program = release ?? ProgramVersion(0, 0, 0)
        coder.field(&program.major)
        coder.field(&program.minor)
        coder.field(&program.patch)
        release = program
        guard !isTooOld else { return }
        coder.field(&roomMebibytes)
        coder.field(&outlineDigest)
    }
}
