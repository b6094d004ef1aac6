internal import CarillonTerminal
internal import Codes
internal import Loops

/// A container whose node is still setting up an empty volume, as when `docker exec` follows the first `docker run`.
enum StartingContainer {
    /// How the arguments of process 1 end if it is the image's default command, or an init process that runs it.
    private static let nodeCommand: [UInt8] = Array("carillon\0node\0--container\0".utf8)
    private static let pauseMilliseconds: Int32 = 20
    private static let waitMillisecondsMax: Int32 = 30_000

    /// Returns once the container's node has written its configuration, and at once outside such a container.
    /// Until then, a command would find no configuration, or the image's example.
    static func awaitConfiguration(for invocation: Invocation) {
        guard invocation.command != "node", let file = sharedConfiguration(invocation), !file.exists, runsNode else {
            return
        }
        for _ in 0..<waitMillisecondsMax / pauseMilliseconds {
            Waiting.pause(milliseconds: pauseMilliseconds)
            if file.exists { return }
        }
    }

    /// The file that the node writes and the command reads. Nil if the command names its own, or reads none.
    private static func sharedConfiguration(_ invocation: Invocation) -> VolumeFile? {
        switch invocation.origin("config") {
        case .fallback: VolumeFile(ContainerVolume.configPath)
        case .environment: invocation.text("config").map { VolumeFile($0) }
        case .commandLine, .absent: nil
        }
    }

    private static var runsNode: Bool {
        let arguments: FileContents? = try? FileContents("/proc/1/cmdline", bytesMax: 4096, code: .inputUnreadable)
        return arguments?.bytes.suffix(nodeCommand.count).elementsEqual(nodeCommand) ?? false
    }
}
