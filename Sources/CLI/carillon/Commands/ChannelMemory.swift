internal import CarillonAPNsSimulator
internal import CarillonSimulatedAPNs
internal import CarillonTerminal
internal import Codes
internal import LiveActivity

/// Saves the channels of a simulator that stops with its node, so that they survive a restart as they would at Apple.
/// Each line holds channel ID, bundle ID and storage policy.
struct ChannelMemory {
    private static let bytesMax = 4 << 20

    private let path: String

    init(directory: String) { path = directory + "/channels" }

    /// The channels saved at the last shutdown; empty at the first start.
    func read() -> [KnownChannel] {
        guard case .success(let bytes) = CommandFiles.read(path, bytesMax: Self.bytesMax) else { return [] }
        return String(decoding: bytes, as: UTF8.self).split(separator: "\n").compactMap { line in
            let words = line.split(separator: " ").map(String.init)
            guard words.count == 3, let policy = UInt8(words[2]).flatMap({ StoragePolicy(rawValue: $0) }) else {
                return nil
            }
            return KnownChannel(id: words[0], bundleID: words[1], policy: policy)
        }
    }

    func write(_ state: SimulatorState) {
        let text = state.channels.map { "\($0.id) \($0.app) \($0.policy)\n" }.joined()
        // A failure is harmless: without the file, phones follow again a few seconds after the next event.
        _ = CommandFiles.write(Array(text.utf8), to: path, permissions: 0o600, replace: true)
    }
}
