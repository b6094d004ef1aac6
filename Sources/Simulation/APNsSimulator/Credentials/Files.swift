internal import CLinux
internal import Codes
internal import Loops

private let bytesMax = 4 << 20
private let files = DurableFiles(failingWith: .simulatorCredentials)

/// The whole of a file of at most 4 MiB.
func readFile(_ path: String) throws(Fault) -> [UInt8] {
    let file = try FileContents(path, bytesMax: bytesMax, code: .simulatorCredentials)
    guard !file.isTruncated else { throw Fault(.simulatorCredentials, "larger than \(bytesMax) bytes", at: path) }
    return file.bytes
}

/// Creates or replaces a file with these permissions. The file appears only when complete, because nodes are waiting to
/// read it.
func writeFile(_ path: String, _ contents: [UInt8], mode: mode_t) throws(Fault) {
    try files.replace(contents, at: path, mode: mode)
}

func removeFile(_ path: String) throws(Fault) { try files.remove(path) }

func fileExists(_ path: String) -> Bool { access(path, R_OK) == 0 }

/// Makes a directory that only its owner may enter, and those above it, unless they exist.
func makePrivateDirectory(_ path: String) throws(Fault) { try files.makeDirectory(path, mode: 0o700) }
