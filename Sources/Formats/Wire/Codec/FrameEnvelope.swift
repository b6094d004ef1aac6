/// The frames of one protocol message as an HTTP body: a 2-byte count, then each frame prefixed with its 4-byte length.
package enum FrameEnvelope {
    package static let path: String = "/v1/requests"
    package static let contentType: String = "application/octet-stream"
    package static let bytesMax: Int = 4 << 20

    package static func encode(_ frames: [[UInt8]]) -> [UInt8] {
        var frames = frames
        return Coder.encode { $0.frames(&frames) }
    }

    /// Returns nil if the body is malformed.
    package static func decode(_ body: [UInt8]) -> [[UInt8]]? {
        var frames: [[UInt8]] = []
        return Coder.decode(body) { $0.frames(&frames) } ? frames : nil
    }
}
