internal import CarillonTerminal
internal import Codes
internal import Loops

/// A container whose node is still setting up an empty volume, as when `docker exec` follows the first `docker run`.
enum StartingContainer {
    private static let pauseMilliseconds: Int32 = 20
    private static let waitMillisecondsMax: Int32 = 10_000

    /// Returns once the container's node has written its configuration, and at once outside such a container.
    /// Until then, a command would find no configuration.
    static func awaitConfiguration(for invocation: Invocation) {
        let file = VolumeFile(ContainerVolume.configPath)
        guard invocation.command != "node", invocation.origin("config") == .fallback, !file.exists, runsNode else {
            return
        }
        for _ in 0..<waitMillisecondsMax / pauseMilliseconds {
            Waiting.pause(milliseconds: pauseMilliseconds)
            if file.exists { return }
        }
    }

    /// Whether process 1 is the image's default command, or runs it as `INIT -- COMMAND`. An entrypoint script does not
    /// count, because it starts the node only after its own commands have ended.
    private static var runsNode: Bool {
        guard let line = try? FileContents("/proc/1/cmdline", bytesMax: 4096, code: .inputUnreadable) else {
            return false
        }
        let words: [String] = line.bytes.split(separator: 0).map { String(decoding: $0, as: UTF8.self) }
        let command: ArraySlice<String> = words.dropFirst(words.dropFirst().first == "--" ? 2 : 0)
        let program: Substring? = command.first?.split(separator: "/").last
        return program == "carillon" && command.dropFirst() == ["node", "--container"]
    }
}
