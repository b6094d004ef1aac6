internal import Loops

/// An entry of `advertise_as`, such as `control=17711` or `producers=push.example.com:7702`.
struct AdvertisedAddress {
    let listener: NodeSettings.Listener
    /// Nil if only the port differs.
    let host: String?
    let port: Int

    init?(_ text: String) {
        let parts: [Substring] = text.split(separator: "=", maxSplits: 1)
        guard parts.count == 2, let listener = NodeSettings.Listener(rawValue: String(parts[0])) else { return nil }
        self.listener = listener
        if let number = UInt16(parts[1]), number > 0 {
            host = nil
            port = Int(number)
        } else if let endpoint = Endpoint("tcp://" + parts[1].trimmingPrefix("tcp://")), endpoint.isDestination {
            host = endpoint.host
            port = endpoint.port
        } else {
            return nil
        }
    }
}
