/// What libFuzzer calls with every input; CARILLON_DECODER says which decoder it is for.
@_cdecl("LLVMFuzzerTestOneInput")
public func testOneInput(_ data: UnsafePointer<UInt8>?, _ size: Int) -> Int32 {
    if let complaint = chosen.complaint(Array(UnsafeBufferPointer(start: data, count: size))) { fatalError(complaint) }
    return 0
}
