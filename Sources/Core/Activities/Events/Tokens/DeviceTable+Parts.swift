package import CarillonActivityTypes
package import CarillonDevices
package import CarillonKeys

extension DeviceTable {
    /// Whether the device belongs to the share of the audience that the key sends to. Always true unless the key is a
    /// part of a split activity.
    package func isServed(_ device: DeviceName, by keyState: KeyState) -> Bool {
        keyState.share?.includes(home(of: device)) ?? true
    }
}
