import Wire

/// What producers send: read, written again, and given to the gateway of a node that owns every name.
extension Decoder {
    static let producer = Decoder("producer") { bytes in
        let node = SmallCluster.alone.twin(of: "n1")
        for message in Parts.split(bytes, at: Parts.betweenMessages, most: 8) {
            let frames = Parts.split(message, at: Parts.betweenFrames, most: 64)
            if let complaint = complaint(aboutResponse: frames) { return complaint }
            let decoded = ProducerMessage.decode(frames)
            node.ingest(decoded: decoded)
            guard case .success(let request) = decoded else { continue }
            if isWhole(request), ProducerMessage.decode(request.frames()) != .success(request) {
                return "another request when read again"
            }
        }
        node.live()
        return nil
    }

    static let key = Decoder("key") { bytes in
        guard let key = Key(bytes: bytes) else { return nil }
        let again = Key(
            app: key.app, kind: key.kind, name: key.name, instance: key.instance, partition: key.partition)
        return again == key ? nil : "another key when made of its parts"
    }

    /// Producers read what nodes answer.
    private static func complaint(aboutResponse frames: [[UInt8]]) -> String? {
        guard case .success(let response) = GatewayMessage.decode(frames) else { return nil }
        return GatewayMessage.decode(response.frames()) == .success(response) ? nil : "another answer when read again"
    }

    /// An item of a batch that cannot be read is not written again.
    private static func isWhole(_ request: ProducerMessage) -> Bool {
        guard case .batch(let batch) = request else { return true }
        return batch.items.allSatisfy { if case .success = $0 { true } else { false } }
    }
}
