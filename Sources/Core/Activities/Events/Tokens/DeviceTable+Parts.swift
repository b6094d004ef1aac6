package import CarillonActivityTypes
package import CarillonDevices
package import CarillonKeys

extension DeviceTable {
    /// Whether the key serves the device. It always does unless it is a part of a split activity.
    package func isServed(_ device: DeviceName, by keyState: KeyState) -> Bool {
        keyState.share?.includes(home(of: device)) ?? true
    }
}
