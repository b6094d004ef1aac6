/// The mesh encoding of forwarded requests and their responses.
extension Forward {
    /// Longest name of a caller in bytes.
    public static let userBytesMax = 255
    /// The maximum number of frames in a request or response.
    public static let framesMax = ProducerProtocol.batchFramesMax
    /// Longest frame in bytes.
    public static let frameBytesMax: Int = ProducerProtocol.statusBytesMax

    /// Returns a blank `Forward` for the decoder to fill in. The caller chooses the case of `content` from the
    /// `MeshKind`, because the message's body does not encode it.
    static func blank(_ content: Content, part: UInt16? = nil) -> Self {
        var blank = Self(request: 0, hops: 0, user: [], session: 0, content: content)
        blank.part = part
        return blank
    }

    mutating func code(_ coder: inout Coder) {
        coder.field(&request)
        coder.field(&hops)
        coder.bytes(&user, limit: Self.userBytesMax)
        coder.field(&session)
        switch content {
        case .event(var publish, var inspection):
            publish.code(&coder, with: &inspection)
            if coder.isReading { content = .event(publish, inspection) }
        case .frames(var frames):
            coder.frames(&frames)
            if coder.isReading { content = .frames(frames) }
            guard var shard = part else { break }
            coder.shard(&shard)
            part = shard
        }
        coder.field(&heldMilliseconds)
        coder.optional(&routedAtIndex, blank: 0) { $1.scaled(&$0) }
    }
}

extension Forward.Content {
    /// A blank `.event` for the decoder to fill in. It is shared, because creating this case allocates on the heap.
    static let blankEvent = event(.blank, .blank)
}

extension Forwarded: MeshCoded {
    static var blank: Self { Self(request: 0, session: 0, isResponse: false, frames: []) }

    mutating func code(_ coder: inout Coder) {
        coder.field(&request)
        coder.field(&session)
        coder.field(&isResponse)
        coder.frames(&frames)
    }
}

extension Coder {
    mutating func frames(_ frames: inout [[UInt8]]) {
        list(&frames, limit: Forward.framesMax, smallest: 4, blank: []) { frame, coder in
            coder.bytes(&frame, limit: Forward.frameBytesMax, prefix: .fourBytes)
        }
    }
}
