/// What the subscribers that have lacked a state longest are waiting for, once it is in their lanes.
package enum AwaitedService: String, Sendable {
    case apns, fcm
    /// Carillon holds the message back, to keep an Android device below FCM's limits.
    case androidPacing = "android-pacing"
}
