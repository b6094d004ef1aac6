import CarillonKit
import SwiftUI
import UIKit

/// The app's one connection to Carillon's phone listener. The closure fetches its JWT.
@MainActor let carillon = Carillon(url: Backend.url(port: 7771), app: "cricket") { device in
    let jwt = try await Backend.post("jwt", ["user": Backend.user, "device": device])
    return String(decoding: jwt, as: UTF8.self)
}

/// Launches the kit. A push can launch the app in the background, where no view appears.
final class AppDelegate: NSObject, UIApplicationDelegate {
    func application(
        _ application: UIApplication, didFinishLaunchingWithOptions options: [UIApplication.LaunchOptionsKey: Any]?
    ) -> Bool {
        carillon.launch(MatchAttributes.self)
        if UserDefaults.standard.bool(forKey: "isSignedIn") { carillon.signIn(user: Backend.user) }
        application.registerForRemoteNotifications()
        return true
    }

    func application(_: UIApplication, didRegisterForRemoteNotificationsWithDeviceToken token: Data) {
        carillon.setNotificationToken(token)
    }
}

@main struct SampleApp: App {
    @UIApplicationDelegateAdaptor(AppDelegate.self) private var delegate: AppDelegate

    var body: some Scene {
        WindowGroup { FanView() }
    }
}
