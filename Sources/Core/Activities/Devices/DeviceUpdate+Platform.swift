import CarillonActivityTypes
import CarillonDelivery
import CarillonPrimitives
import CarillonRows
import Codes
import Wire

/// Keeps an FCM token from turning an iPhone into an Android device. iOS apps that use Firebase have an FCM token too,
/// and backends forward it.
extension DeviceUpdate {
    /// Removes an FCM token that would replace APNs tokens although the update does not name Android, and returns why.
    mutating func keepPlatform(in table: DeviceTable) -> Fault? {
        guard let fcmToken else { return nil }
        // A device that has the token now would be merged into this one.
        let affected: [DeviceName] = [name, table.owner(of: fcmToken) ?? name]
        guard affected.contains(where: { table.tokens(of: $0).contains { $0.destination.provider == .apns } }) else {
            return nil
        }
        guard !namesAndroid else {
            // The stored version is that of iOS.
            traits.osVersion = traits.osVersion ?? []
            return nil
        }
        (tokens, environment) = ([], nil)
        let detail: String =
            "`fcm_token` was not stored, because the device has APNs tokens; if it is an Android device now, "
            + "set `os_version` to Android as well"
        return Fault(.badField, detail, at: "fcm_token")
    }
}
