import CarillonActivityTypes
import CarillonDelivery
import CarillonPrimitives
import CarillonRows
import Codes
import Wire

/// Keeps an FCM token from turning an iPhone into an Android device. iOS apps that use Firebase have an FCM token too,
/// and backends forward it.
extension DeviceUpdate {
    /// Removes the update's FCM token if it would replace APNs tokens and the caller did not say that the device is
    /// Android. Returns the fault to report in that case, and otherwise nil.
    mutating func keepPlatform(in table: DeviceTable) -> Fault? {
        guard let fcmToken else { return nil }
        // Check the token's current holder too, because that device would be merged into this one.
        let affected: [DeviceName] = [name, table.owner(of: fcmToken) ?? name]
        guard affected.contains(where: { table.tokens(of: $0).contains { $0.destination.provider == .apns } }) else {
            return nil
        }
        guard !namesAndroid else {
            // The device becomes Android, so clear its stored iOS version unless the update gives a new one.
            traits.osVersion = traits.osVersion ?? []
            return nil
        }
        tokens = []
        environment = nil
        let detail: String =
            "`fcm_token` was not stored, because the device has APNs tokens; if it is an Android device now, "
            + "set `os_version` to Android as well"
        return Fault(.badField, detail, at: "fcm_token")
    }
}
