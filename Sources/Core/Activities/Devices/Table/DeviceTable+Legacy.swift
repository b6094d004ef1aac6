package import CarillonActivityTypes

/// Release 0.4 placed a backend's update token with a guest's only if their device ID was long. Tokens never move by
/// themselves, so a split activity of that time may still have them in that part.
extension DeviceTable {
    /// Like `home(of:token:)`, but as release 0.4 computed it for a backend's request.
    package func legacyHome(of name: DeviceName, token: [UInt8] = []) -> UInt32 {
        home(of: name, token: token, followsGuest: name.device.count >= Self.uniqueIDBytesMin)
    }
}
