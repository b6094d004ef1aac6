import CLinux

/// The decoder that this process is for.
let chosen: Decoder = {
    let name = getenv("CARILLON_DECODER").map { String(cString: $0) } ?? ""
    guard let decoder = Decoder.named(name) else {
        fatalError("CARILLON_DECODER must be one of \(Decoder.all.map(\.name).joined(separator: " "))")
    }
    return decoder
}()
