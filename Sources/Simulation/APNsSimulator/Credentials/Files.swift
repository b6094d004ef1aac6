internal import CLinux
internal import Codes
internal import Loops

private let bytesMax = 4 << 20

/// The whole of a file of at most 4 MiB.
func readFile(_ path: String) throws(Fault) -> [UInt8] {
    let file = try FileContents(path, bytesMax: bytesMax, code: .simulatorCredentials)
    guard !file.isTruncated else { throw Fault(.simulatorCredentials, "larger than \(bytesMax) bytes", at: path) }
    return file.bytes
}

/// Creates or replaces a file with these permissions. The file appears only when complete, because nodes are waiting to
/// read it.
func writeFile(_ path: String, _ contents: [UInt8], mode: mode_t) throws(Fault) {
    let temporary = path + ".new"
    unlink(temporary)
    let file = crl_open(temporary, O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, mode)
    guard file >= 0 else { throw fileFault(path) }
    defer { close(file) }
    var offset = 0
    while offset < contents.count {
        let count = contents[offset...].withUnsafeBytes { write(file, $0.baseAddress, $0.count) }
        guard count > 0 else { throw fileFault(path) }
        offset += count
    }
    unlink(path)
    guard link(temporary, path) == 0 else { throw fileFault(path) }
    unlink(temporary)
}

func fileExists(_ path: String) -> Bool { access(path, R_OK) == 0 }

/// Makes a directory that only its owner may enter, and those above it, unless they exist.
func makePrivateDirectory(_ path: String) throws(Fault) {
    if mkdir(path, 0o700) == 0 || crl_errno() == EEXIST { return }
    guard crl_errno() == ENOENT, let slash = path.lastIndex(of: "/"), slash > path.startIndex else {
        throw fileFault(path)
    }
    try makePrivateDirectory(String(path[..<slash]))
    guard mkdir(path, 0o700) == 0 || crl_errno() == EEXIST else { throw fileFault(path) }
}

private func fileFault(_ path: String) -> Fault {
    Fault(.simulatorCredentials, String(cString: strerror(crl_errno())), at: path)
}
